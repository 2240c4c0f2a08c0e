import { connect, type Socket } from 'node:net';
import { isWildcard, parseAddress } from '../rpc/address.js';

/*
 * Members exchange the newest controller claim on the gossip's TCP port: one line of JSON in each direction.
 * The gossip key isn't used, because a restored controller may not have the present one.
 */

/** Request and answer. Nothing in it is trusted without its signature. */
export interface ClaimMessage {
  readonly clusterId: string;
  /** The newest claim that the sender knows. */
  readonly claim?: string | undefined;
  /** From controllers: a signed statement about the running process. */
  readonly sender?: string | undefined;
  /** Between nodes, instead of a claim. In a request: a nonce. In its answer: the node's tags, encrypted. */
  readonly member?: string | undefined;
}

/** Answers a request; undefined closes the connection without an answer. */
export type ClaimAnswer = (request: ClaimMessage) => Promise<ClaimMessage | undefined>;

const maxBytes = 32 * 1024;
/** Time for a whole exchange, ms. */
const timeoutMs = 3000;
/** `{`, with which no stream of the gossip starts. */
const firstByte = 0x7b;

/**
 * Sends a request to a member's gossip address, and returns its answer; undefined without one. Never rejects.
 * `listen`: the caller's own gossip address, whose network is used.
 */
export async function exchangeClaims(
  address: string,
  request: ClaimMessage,
  listen: string,
): Promise<ClaimMessage | undefined> {
  let socket: Socket | undefined;
  try {
    const { host } = parseAddress(listen);
    socket = connect({ ...parseAddress(address), ...(isWildcard(host) ? {} : { localAddress: host }) });
    socket.write(`${JSON.stringify(request)}\n`);
    return await readMessage(socket, new Uint8Array());
  } catch {
    return undefined;
  } finally {
    socket?.destroy();
  }
}

/** Serves an accepted connection if its first bytes start an exchange. Returns whether they do. */
export function serveClaims(socket: Socket, first: Uint8Array, answer: ClaimAnswer): boolean {
  if (first[0] !== firstByte) return false;
  readMessage(socket, first)
    .then((request) => request && answer(request))
    .then(
      (reply) => (reply === undefined ? socket.destroy() : socket.end(`${JSON.stringify(reply)}\n`)),
      () => socket.destroy(),
    );
  return true;
}

function readMessage(socket: Socket, first: Uint8Array): Promise<ClaimMessage | undefined> {
  return new Promise((resolve) => {
    const deadline = setTimeout(() => socket.destroy(), timeoutMs);
    let received = Buffer.alloc(0);
    const take = (chunk: Uint8Array): void => {
      received = Buffer.concat([received, chunk]);
      if (received.length > maxBytes) socket.destroy();
      else if (chunk.includes(0x0a)) resolve(parseMessage(received.toString()));
    };
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      clearTimeout(deadline);
      resolve(undefined);
    });
    socket.on('data', take);
    take(first);
  });
}

function parseMessage(line: string): ClaimMessage | undefined {
  const text = (value: unknown) => (typeof value === 'string' ? value : undefined);
  try {
    const { clusterId, claim, sender, member } = JSON.parse(line) as Record<string, unknown>;
    return {
      clusterId: text(clusterId) ?? '',
      claim: text(claim),
      sender: text(sender),
      ...(typeof member === 'string' && { member }),
    };
  } catch {
    return undefined;
  }
}
