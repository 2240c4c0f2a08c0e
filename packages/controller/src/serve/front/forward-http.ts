import { once } from 'node:events';
import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  type ServerResponse,
  request as send,
} from 'node:http';
import { finished } from 'node:stream';
import { Metadata } from '@grpc/grpc-js';
import type { GrpcPeers } from '../../base/peers/grpc-peers.js';
import { peerError } from '../../base/peers/peer-connections.js';
import { caughtUp } from '../api/event-stream.js';
import { withClient } from './forwarded-client.js';
import type { Attempt } from './router.js';
import { socketOf } from './tunnel.js';

/** Whether the request changes nothing. */
export function isRead({ method }: IncomingMessage): boolean {
  return method === 'GET' || method === 'HEAD';
}

/** Removes the headers that apply to one connection only, and `more`. */
function endToEnd(headers: IncomingHttpHeaders, more: readonly string[]): IncomingHttpHeaders {
  const dropped = ['connection', 'keep-alive', 'upgrade', 'expect', 'te', 'trailer', ...more];
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !dropped.includes(name)));
}

/**
 * Sends a request to the leader, and returns the response once its headers are there. The request's body stays
 * unread until the leader has accepted, so that it can still go to another one.
 */
export async function askLeader(
  request: IncomingMessage,
  attempt: Attempt,
  peers: GrpcPeers,
): Promise<IncomingMessage> {
  const { leader, signal } = attempt;
  const client = await peers.connections.to(leader);
  signal.throwIfAborted();
  const from = { peer: request.socket.remoteAddress ?? '', isEncrypted: 'encrypted' in request.socket };
  const call = client.Http(withClient(new Metadata(), from));
  signal.addEventListener('abort', () => call.cancel());
  const socket = socketOf(call);
  await once(call, 'metadata').catch((thrown: unknown) => {
    throw peerError(leader, thrown);
  });
  attempt.progress = 'sent';
  const outgoing = send({
    createConnection: () => socket,
    method: request.method,
    path: request.url,
    headers: endToEnd(request.headers, isRead(request) ? ['content-length', 'transfer-encoding'] : []),
  });
  if (isRead(request)) outgoing.end();
  else request.pipe(outgoing);
  // The leader can answer without reading the whole body.
  signal.addEventListener('abort', () => request.unpipe(outgoing).resume());
  return new Promise((resolve, reject) => {
    outgoing.on('response', resolve).on('error', reject);
    // The request doesn't notice a socket that had closed before it started.
    finished(socket, reject);
  });
}

/** Passes the leader's response on, as fast as the client reads it. */
export async function passOn(
  answer: IncomingMessage,
  response: ServerResponse,
  attempt: Attempt,
): Promise<void> {
  attempt.progress = 'answered';
  response.writeHead(answer.statusCode ?? 502, endToEnd(answer.headers, ['transfer-encoding']));
  for await (const chunk of answer) {
    if (!response.write(chunk)) await caughtUp(response, attempt.signal);
  }
  response.end();
}
