import type { Connection } from './connections.js';

/** What a restart would cut. */
export interface OpenCounts {
  readonly requests: number;
  readonly streams: number;
  /** Those of the streams whose grace period hasn't ended. */
  readonly streamsInGrace: number;
}

export interface TrackerRules {
  /** A connection that has been silent for longer can only be a stream. */
  readonly readTimeoutMs: number;
  readonly graceMs: number;
}

/** By the address of each load balancer that can count them: how many of its connections are idle. */
export type IdleConnections = ReadonlyMap<string, number>;

/** Data that follows a request this soon may not be its answer: TLS tickets, HTTP/2 frames, early headers. */
const promptMs = 250;
/** A connection with data within this time is active. */
const activeMs = 2000;
/** A connection that moves this many bytes within `transferMs` is an upload or a download. */
const transferBytes = 32 * 1024;
const transferMs = 4000;
/** A shorter message is no request from a load balancer, but a pong for example. */
const smallestRequestBytes = 64;

interface Tracked {
  readonly first: Connection;
  /** It didn't exist at the first look. */
  readonly isLate: boolean;
  last: Connection;
  /** The size of the client's last message, if the service has sent something since the first look. */
  replyBytes?: number;
  transfer: { readonly bytes: number; readonly at: number };
  streamSince?: number;
}

/**
 * Tells open requests from streams and idle connections, by who sent data last. Start it when no new requests are
 * expected. Decision 0120 explains the rules.
 */
export class ConnectionTracker {
  readonly #rules: TrackerRules;
  #tracked: ReadonlyMap<string, Tracked> | undefined;

  constructor(rules: TrackerRules) {
    this.#rules = rules;
  }

  /** `now`: by `Clock.elapsed`. */
  update(connections: readonly Connection[], idle: IdleConnections, now: number): OpenCounts {
    const all = connections.map((connection) => this.#track(connection, now));
    this.#tracked = new Map(all.map((one) => [one.last.id, one]));
    const counts = { requests: 0, streams: 0, streamsInGrace: 0 };
    const idleLeft = new Map(idle);
    all.sort((a, b) => busyRank(a) - busyRank(b) || b.last.receivedMsAgo - a.last.receivedMsAgo);
    for (const one of all) {
      const { peer } = one.last;
      const left = idleLeft.get(peer) ?? 0;
      if (left > 0 && !isBusy(one.last)) {
        idleLeft.set(peer, left - 1);
        continue;
      }
      const kind = idle.has(peer) ? this.#ofBalancer(one, now) : this.#ofClient(one, now);
      if (kind === 'request') counts.requests += 1;
      if (kind !== 'stream') continue;
      one.streamSince ??= now;
      counts.streams += 1;
      if (now - one.streamSince < this.#rules.graceMs) counts.streamsInGrace += 1;
    }
    return counts;
  }

  #track(connection: Connection, now: number): Tracked {
    const { id, receivedBytes, sentBytes } = connection;
    const bytes = receivedBytes + sentBytes;
    const one: Tracked = this.#tracked?.get(id) ?? {
      first: connection,
      last: connection,
      isLate: this.#tracked !== undefined,
      transfer: { bytes, at: Number.NEGATIVE_INFINITY },
    };
    if (receivedBytes > one.last.receivedBytes && sentBytes > one.first.sentBytes)
      one.replyBytes = receivedBytes - one.last.receivedBytes;
    if (bytes - one.transfer.bytes >= transferBytes) one.transfer = { bytes, at: now };
    one.last = connection;
    return one;
  }

  /** The connection isn't idle, so it is one of the two. */
  #ofBalancer(one: Tracked, now: number): 'request' | 'stream' {
    const { last, replyBytes } = one;
    if (isTransfer(one, now)) return 'request';
    const isDialog = replyBytes !== undefined && (replyBytes < smallestRequestBytes || isActive(last));
    const isWaiting = !isAnswered(last) && last.receivedMsAgo < this.#rules.readTimeoutMs;
    return last.sentBytes === 0 || (isWaiting && !isDialog) ? 'request' : 'stream';
  }

  /** Other clients keep idle connections, and may never stop sending requests. So only their present ones count. */
  #ofClient(one: Tracked, now: number): 'request' | 'stream' | undefined {
    const { last, isLate, replyBytes } = one;
    if (isLate || replyBytes !== undefined || last.receivedBytes === 0) return undefined;
    const isWaiting = last.receivedMsAgo < Math.min(last.sentMsAgo, this.#rules.readTimeoutMs);
    if (isWaiting || last.sentBytes === 0 || isTransfer(one, now)) return 'request';
    return isAnswered(last) && isActive(last) ? 'stream' : undefined;
  }
}

const isAnswered = ({ receivedMsAgo, sentMsAgo }: Connection): boolean =>
  receivedMsAgo - sentMsAgo > promptMs;

const isActive = ({ receivedMsAgo, sentMsAgo }: Connection): boolean =>
  Math.min(receivedMsAgo, sentMsAgo) < activeMs;

const isBusy = ({ sentBytes, unsentBytes }: Connection): boolean => sentBytes === 0 || unsentBytes > 0;

const isTransfer = ({ last, transfer }: Tracked, now: number): boolean =>
  last.unsentBytes > 0 || now - transfer.at < transferMs;

/** A load balancer doesn't say which of its connections are idle. Those with the lowest rank are taken for them. */
function busyRank({ first, last }: Tracked): number {
  if (last.receivedMsAgo < last.sentMsAgo) return 3;
  if (!isAnswered(last)) return 1;
  return isActive(last) && last.sentBytes > first.sentBytes ? 2 : 0;
}
