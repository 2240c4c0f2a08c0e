import { credentials, type requestCallback } from '@grpc/grpc-js';
import {
  controllerChannelOptions,
  type EnrollmentClient,
  explainConnectionError,
  formatAddress,
  fromServiceError,
  type Identity__Output,
  type LinkClient,
  parseAddress,
  ShoalError,
  services,
} from '@shoal/common';
import type { NodeIdentity } from './stored-identity.js';

/**
 * Settings of all connections to the controller. Pings detect a lost connection within 15 s. Each client has
 * its own connection, so that our backoff applies and not that of the pool. Batches of logs may exceed gRPC's
 * usual 4 MiB.
 */
const channelOptions = {
  ...controllerChannelOptions,
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 5_000,
  'grpc.keepalive_permit_without_calls': 0,
  'grpc.use_local_subchannel_pool': 1,
  'grpc.max_receive_message_length': 16 * 1024 * 1024,
  'grpc.max_send_message_length': 16 * 1024 * 1024,
  'grpc.enable_retries': 0,
};

/** Port of the controller's gRPC server. */
export const defaultControllerPort = 9898;

/** A client for enrollment: it trusts this CA and has no identity. */
export function enrollmentClient(controller: string, caPem: string): EnrollmentClient {
  return new (services().Enrollment)(
    formatAddress(parseAddress(controller, defaultControllerPort)),
    credentials.createSsl(Buffer.from(caPem)),
    channelOptions,
  );
}

/** A client for renewing the certificate, which it uses to authenticate. */
export function renewalClient(controller: string, identity: NodeIdentity): EnrollmentClient {
  return new (services().Enrollment)(
    formatAddress(parseAddress(controller, defaultControllerPort)),
    nodeCredentials(identity),
    channelOptions,
  );
}

/** A client for the link, with the node's certificate. */
export function linkClient(controller: string, identity: NodeIdentity): LinkClient {
  return new (services().Link)(
    formatAddress(parseAddress(controller, defaultControllerPort)),
    nodeCredentials(identity),
    channelOptions,
  );
}

/** Calls a method that returns an identity, and closes the client. Rejects with a ShoalError. */
export async function requestIdentity(
  client: EnrollmentClient,
  timeoutMs: number,
  call: (options: { deadline: number }, done: requestCallback<Identity__Output>) => unknown,
): Promise<Identity__Output> {
  try {
    return await new Promise<Identity__Output>((resolve, reject) => {
      call({ deadline: Date.now() + timeoutMs }, (error, answer) => {
        if (error !== null) reject(fromServiceError(error));
        else if (answer === undefined) reject(new ShoalError('internal', 'the controller gave no identity'));
        else resolve(answer);
      });
    });
  } finally {
    client.close();
  }
}

function nodeCredentials(identity: NodeIdentity): ReturnType<typeof credentials.createSsl> {
  return credentials.createSsl(
    Buffer.from(identity.caPem),
    Buffer.from(identity.keyPem),
    Buffer.from(identity.certificatePem),
  );
}

/** Explains a connection error for a node, and what to do. `controller`: host:port. */
export async function explainConnection(error: ShoalError, controller: string): Promise<ShoalError> {
  return await explainConnectionError(error, {
    address: formatAddress(parseAddress(controller, defaultControllerPort)),
    otherCa: {
      message: "the controller's certificate comes from another CA than that of this node's cluster",
      hint: otherCluster,
    },
  });
}

const otherCluster =
  'cluster.controller points to another cluster, or the connection is being intercepted. Nothing was sent. ' +
  'To move the node to that cluster, remove `cluster` from agent.yaml and restart the agent. ' +
  'Then add `cluster` again with a join token from that cluster';
