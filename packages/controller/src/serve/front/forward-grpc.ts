import {
  Metadata,
  type MethodDefinition,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
} from '@grpc/grpc-js';
import { isConnectionFailure, toServiceError, whenWritable } from '@shoal/common';
import type { GrpcPeers } from '../../base/peers/grpc-peers.js';
import { peerError } from '../../base/peers/peer-connections.js';
import { idempotencyHeader } from '../../records/idempotency/parse-key.js';
import { withClient } from './forwarded-client.js';
import type { Attempt } from './router.js';

/** A gRPC call that this controller has received. */
export interface ReceivedCall {
  readonly method: MethodDefinition<unknown, unknown>;
  readonly call: ServerUnaryCall<unknown, unknown>;
  /** Undefined: the response is a stream. */
  readonly callback: sendUnaryData<unknown> | undefined;
  readonly isRead: boolean;
}

/** The call that succeeds only on a leader that serves requests. */
export const leadingCall = 'front.leading';

/** Refusals from before the handler runs. */
const refusals = ['leader-unavailable', 'controllers-only'];

/** Ends a call with an error. */
export function failCall({ call, callback }: ReceivedCall, thrown: unknown): void {
  if (callback === undefined) call.emit('error', toServiceError(thrown));
  else callback(toServiceError(thrown));
}

/** Passes a call with one request to the leader, and the responses back as fast as the client reads them. */
export async function forwardGrpc(received: ReceivedCall, attempt: Attempt, peers: GrpcPeers): Promise<void> {
  const { leader, signal } = attempt;
  // A change that was never sent to a dead leader can wait for the next one.
  if (!received.isRead) await peers.call(leader, leadingCall, null, { signal });
  try {
    await relay(received, attempt, peers);
  } catch (thrown) {
    const error = peerError(leader, thrown);
    if (refusals.includes(error.reason)) attempt.progress = 'unsent';
    const isLost = error.reason === 'leader-changed' || isConnectionFailure(thrown);
    if (isLost || attempt.progress === 'unsent') throw error;
    failCall(received, error);
  }
}

async function relay(
  { method, call, callback }: ReceivedCall,
  attempt: Attempt,
  peers: GrpcPeers,
): Promise<void> {
  const { leader, signal } = attempt;
  const client = await peers.connections.to(leader);
  signal.throwIfAborted();
  attempt.progress = 'sent';
  // On the wire, a unary call is a stream with one response.
  const responses = client.makeServerStreamRequest(
    method.path,
    method.requestSerialize,
    method.responseDeserialize,
    call.request,
    metadataOf(call),
  );
  responses.on('error', () => undefined);
  signal.addEventListener('abort', () => responses.cancel());
  if (callback !== undefined) return callback(null, (await responses.toArray())[0]);
  const stream = call as ServerWritableStream<unknown, unknown>;
  for await (const response of responses) {
    attempt.progress = 'answered';
    if (!stream.write(response)) await whenWritable(stream, signal);
  }
  stream.end();
}

function metadataOf(call: ReceivedCall['call']): Metadata {
  const metadata = new Metadata();
  for (const name of ['authorization', idempotencyHeader])
    for (const value of call.metadata.get(name)) metadata.add(name, value);
  const certificate = call.getAuthContext()?.sslPeerCertificate?.raw.toString('base64');
  return withClient(metadata, { peer: call.getPeer(), host: call.getHost(), certificate });
}
