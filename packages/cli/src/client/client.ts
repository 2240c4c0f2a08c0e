import type { ChannelCredentials, ServiceError } from '@grpc/grpc-js';
import type {
  OperationInput,
  OperationOutput,
  OperationsClient,
  StreamOperationName,
  UnaryOperationName,
} from '@shoal/common';
import {
  controllerChannelOptions,
  explainConnectionError,
  formatDuration,
  fromServiceError,
  isConnectionFailure,
  loadGrpc,
  onlyReads,
  ShoalError,
  services,
  version,
} from '@shoal/common';
import { answeringServer } from './answering-server.js';
import { type Context, loginEnded } from './contexts.js';
import { installedCredentialsFile } from './credentials.js';
import { type Connection, withFailover } from './failover.js';
import { waitWhileStarting } from './starting-controller.js';

/** A controller, and how to prove one's identity to it: by certificate and key, or by API token. */
export interface Target {
  /** host:port */
  readonly server: string;
  /** More addresses of the same controller. */
  readonly otherServers?: readonly string[];
  /** The addresses of each other controller of the cluster. Absent if there is only one. */
  readonly otherControllers?: readonly (readonly string[])[];
  readonly caPem: string;
  readonly certificatePem?: string;
  readonly keyPem?: string;
  readonly token?: string;
  /** Where the certificate was read from. */
  readonly file?: string;
  /** Set if the certificate is from `shoal login`. */
  readonly context?: Context;
}

/** Calls the controller's operations, with types. Failures are ShoalErrors. */
export interface ControllerClient {
  /** Whether it goes to another controller when one fails. */
  readonly hasFailover?: boolean;
  call<N extends UnaryOperationName>(operation: N, input: OperationInput<N>): Promise<OperationOutput<N>>;
  /** Ends when the controller ends it or `signal` aborts. */
  watch<N extends StreamOperationName>(
    operation: N,
    input: OperationInput<N>,
    signal: AbortSignal,
  ): AsyncIterable<OperationOutput<N>>;
  close(): void;
}

function toRequest(operation: string, input: unknown): { operation: string; inputJson: Buffer } {
  return { operation, inputJson: Buffer.from(JSON.stringify(input)) };
}

async function explain(error: unknown, { server, context, otherControllers }: Target): Promise<ShoalError> {
  const known = await explainConnectionError(fromServiceError(error), {
    address: server,
    otherCa: {
      message: `The server at ${server} has a certificate from another CA than these credentials`,
      hint: 'These credentials belong to another cluster, or the connection is being intercepted. Nothing was sent. Choose the right ones with --context, --credentials or SHOAL_CREDENTIALS.',
    },
  });
  if (known.reason === 'operation-unknown')
    return new ShoalError(
      known.reason,
      `The controller is too old for this command, which has version ${version}`,
      {
        hint: 'Upgrade the controller: shoal upgrade',
        cause: known,
      },
    );
  if (context !== undefined && known.reason === 'certificate-expired')
    return loginEnded(context, 'has expired');
  if (context !== undefined && known.reason === 'cli-login-ended') return loginEnded(context, 'was ended');
  const isLost =
    otherControllers === undefined
      ? known.code === 'unavailable'
      : isConnectionFailure(error) && known.code !== 'deadline_exceeded';
  if (isLost && known.hint === undefined) {
    return new ShoalError(
      'server-unreachable',
      `The controller at ${server} can't be reached: ${known.message}`,
      {
        hint: 'Check that it is running (`shoal controller run`, or `systemctl status shoal-controller`). On a node, `shoal status --local` and `shoal members --local` work without it.',
        cause: error,
      },
    );
  }
  return known;
}

/** The controller doesn't drop a request when its client stops waiting. */
function changeTimeout(timeoutMs: number, cause: ServiceError): ShoalError {
  return new ShoalError(
    'change-timeout',
    `The controller didn't answer within ${formatDuration(timeoutMs)}. The change may have been committed, or may still be`,
    {
      hint: 'Check before you repeat it. `shoal revision ls` lists changes of the spec, and `shoal events` others.',
      cause,
    },
  );
}

/** If the target is this host's controller, and systemd has just started it, waits until it answers. */
export async function waitForLocalController(to: Target): Promise<void> {
  if (to.file !== installedCredentialsFile) return;
  const servers = [to.server, ...(to.otherControllers?.flat() ?? [])];
  await waitWhileStarting(() => answeringServer(servers, to.caPem, 1000));
}

/** Runs `use` with a client that is closed afterwards. */
export async function withConnection<T>(
  to: Target,
  use: (client: ControllerClient) => Promise<T>,
  options?: { timeoutMs?: number },
): Promise<T> {
  await waitForLocalController(to);
  const client = connect(to, options);
  try {
    return await use(client);
  } finally {
    client.close();
  }
}

/**
 * Creates a gRPC client for the controller with an operator's credentials. It connects on the first call.
 * Calls time out after `timeoutMs` (default: 30 s).
 */
export function connect(to: Target, options: { timeoutMs?: number } = {}): ControllerClient {
  const { otherServers = [], otherControllers, caPem } = to;
  const { timeoutMs = 30_000 } = options;
  // Before the key is read, so that its code gets into the command's cache (scripts/package/code-cache.mjs).
  void services().Operations;
  const channel = channelCredentials(to);
  if (otherControllers === undefined) return connectToOne(to, channel, timeoutMs);
  return withFailover({
    controllers: [[to.server, ...otherServers], ...otherControllers],
    choose: (servers) => answeringServer(servers, caPem, Math.min(timeoutMs, 5000)),
    open: (server) => connectToOne({ ...to, server }, channel, timeoutMs),
  });
}

/** A controller that is frozen or without power is left within 7 s. */
const failoverOptions = {
  'grpc.keepalive_time_ms': 2000,
  'grpc.keepalive_timeout_ms': 5000,
  'grpc.use_local_subchannel_pool': 1,
} as const;

function channelCredentials({
  caPem,
  keyPem,
  certificatePem,
  file = 'the credentials',
}: Target): ChannelCredentials {
  const { credentials } = loadGrpc();
  try {
    return credentials.createSsl(
      Buffer.from(caPem),
      keyPem === undefined ? null : Buffer.from(keyPem),
      certificatePem === undefined ? null : Buffer.from(certificatePem),
    );
  } catch (cause) {
    throw new ShoalError('credentials-invalid', `The key or certificate in ${file} is damaged`, {
      hint: 'Copy the file again, or log in: shoal login URL',
      cause,
    });
  }
}

function connectToOne(to: Target, channel: ChannelCredentials, timeoutMs: number): Connection {
  const { connectivityState, Metadata, status } = loadGrpc();
  const client: OperationsClient = new (services().Operations)(to.server, channel, {
    ...controllerChannelOptions,
    ...(to.otherControllers && failoverOptions),
    'grpc.max_receive_message_length': 64 * 1024 * 1024,
    'grpc.max_send_message_length': 16 * 1024 * 1024,
  });
  const metadata = new Metadata();
  if (to.token !== undefined) metadata.set('authorization', `Bearer ${to.token}`);
  let wasAnswered = false;
  const isConnected = () => client.getChannel().getConnectivityState(false) === connectivityState.READY;
  return {
    isBroken: () => wasAnswered && !isConnected(),
    call: (operation, input) =>
      new Promise((resolve, reject) => {
        const deadline = new Date(Date.now() + timeoutMs);
        client.Call(toRequest(operation, input), metadata.clone(), { deadline }, (error, response) => {
          wasAnswered = true;
          // Without a connection, the request has only waited for one.
          const isUnanswered =
            error?.code === status.DEADLINE_EXCEEDED && isConnectionFailure(error) && isConnected();
          if (isUnanswered && !onlyReads(operation)) reject(changeTimeout(timeoutMs, error));
          else if (error !== null) explain(error, to).then(reject, reject);
          else resolve(JSON.parse((response?.outputJson ?? Buffer.from('null')).toString('utf8')));
        });
      }),
    async *watch(operation, input, signal) {
      const stream = client.Watch(toRequest(operation, input), metadata.clone());
      const cancel = (): void => stream.cancel();
      signal.addEventListener('abort', cancel, { once: true });
      try {
        for await (const response of stream as AsyncIterable<{ outputJson: Buffer }>) {
          yield JSON.parse(response.outputJson.toString('utf8'));
        }
      } catch (error) {
        if (!signal.aborted) throw await explain(error, to);
      } finally {
        signal.removeEventListener('abort', cancel);
        cancel();
      }
    },
    close: () => client.close(),
  };
}
