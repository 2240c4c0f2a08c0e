import {
  type handleUnaryCall,
  logVerbosity,
  Server,
  type ServerInterceptor,
  type ServiceDefinition,
  setLogVerbosity,
  type UntypedServiceImplementation,
} from '@grpc/grpc-js';
import { formatAddress, parseAddress, ShoalError, toServiceError } from '@shoal/common';
import { listenFailure } from '../../records/cluster/listen-failure.js';
import { AcceptedSockets } from './accepted-sockets.js';
import { decodeLogBatch } from './decode-log-batch.js';
import { showExpiredCertificates } from './expired-certificates.js';
import type { MutualTlsCredentials } from './mutual-tls.js';

/** Largest message that is received, in bytes. */
const messageLimit = 16 * 1024 * 1024;
/** Largest one that is sent. Lists of 10,000 nodes can be longer than anything that is received. */
const answerLimit = 64 * 1024 * 1024;

/** Peers that don't answer a ping are disconnected within 15 s. */
const channelOptions = {
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5000,
  'grpc.keepalive_permit_without_calls': 1,
  'grpc.max_receive_message_length': messageLimit,
  'grpc.max_send_message_length': answerLimit,
  'grpc.max_concurrent_streams': 1000,
  // Statistics of each connection and call, which nothing reads.
  'grpc.enable_channelz': 0,
} as const;

/** Time for calls to finish when the server stops, ms. */
const stopTimeoutMs = 2000;

/** A service with its handlers. */
export interface GrpcService {
  readonly definition: ServiceDefinition;
  readonly handlers: UntypedServiceImplementation;
}

/** The running gRPC server. */
export interface RunningGrpcServer {
  /** The address with the actual port, host:port. */
  readonly address: string;
  /** Stops gracefully. Calls still open after 2 s, and unresponsive peers, are cut off. */
  stop(): Promise<void>;
}

/** Creates a handler for a unary call from a function that throws ShoalErrors. */
export function unary<Q, A>(
  answer: (call: Parameters<handleUnaryCall<Q, A>>[0]) => Promise<A>,
): handleUnaryCall<Q, A> {
  return (call, callback) => {
    const run = async (): Promise<void> => {
      try {
        callback(null, await answer(call));
      } catch (error) {
        callback(toServiceError(error));
      }
    };
    void run();
  };
}

/**
 * Starts the server on `listen` (host:port).
 * @throws ShoalError `failed_precondition` if it can't listen there
 */
export async function startGrpcServer(options: {
  listen: string;
  credentials: MutualTlsCredentials;
  services: readonly GrpcService[];
  interceptors: ServerInterceptor[];
}): Promise<RunningGrpcServer> {
  const { listen, credentials, services, interceptors } = options;
  // grpc-js writes errors to stderr that are also thrown here. Setting its environment variable still enables
  // that.
  if (process.env['GRPC_VERBOSITY'] === undefined) setLogVerbosity(logVerbosity.NONE);
  const server = new Server({ ...channelOptions, interceptors: [showExpiredCertificates, ...interceptors] });
  for (const { definition, handlers } of services) server.addService(withOwnDecoders(definition), handlers);
  const { host } = parseAddress(listen);
  const port = await bind(server, listen, credentials);
  const sockets = new AcceptedSockets(port);
  return { address: formatAddress({ host, port }), stop: () => stop(server, sockets) };
}

function withOwnDecoders(definition: ServiceDefinition): ServiceDefinition {
  const { ShipLogs } = definition;
  return ShipLogs
    ? { ...definition, ShipLogs: { ...ShipLogs, requestDeserialize: decodeLogBatch } }
    : definition;
}

function bind(server: Server, listen: string, credentials: MutualTlsCredentials): Promise<number> {
  return new Promise((resolve, reject) => {
    server.bindAsync(listen, credentials, (error, port) => {
      if (error === null) resolve(port);
      else reject(bindFailure(listen, error));
    });
  });
}

function bindFailure(listen: string, cause: Error): ShoalError {
  const known = listenFailure('grpc.listen', listen, cause);
  if (known !== undefined) return known;
  return new ShoalError(
    'controller-listen-failed',
    `grpc.listen: can't listen on ${listen}: ${cause.message}`,
    {
      hint: 'Set grpc.listen to another address.',
      cause,
    },
  );
}

async function stop(server: Server, sockets: AcceptedSockets): Promise<void> {
  const timer = setTimeout(() => {
    server.forceShutdown();
    sockets.destroy();
  }, stopTimeoutMs);
  await new Promise<void>((resolve) => {
    server.tryShutdown(() => resolve());
  });
  clearTimeout(timer);
  sockets.destroy();
}
