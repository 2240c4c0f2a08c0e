import { copyString, isHashedFile, type PopularPath__Output } from '@shoal/common';
import { backendsOfRequest } from './backends-of-request.js';
import type { LoggedRequest } from './request-of-line.js';
import { routeOfPath } from './route-of-path.js';

/** So many different addresses must have got a path. */
const leastClients = 5;
const mostCandidates = 200;
/** A path that nobody got for this long is forgotten, milliseconds. */
const keptMs = 24 * 3_600_000;
/** How often a full list is cleared of paths that aren't popular, milliseconds. */
const clearMs = 10_000;

interface Candidate extends PopularPath__Output {
  readonly clients: string[];
  requests: number;
  seenAt: number;
}

/** Whether a path has neither a query nor a part that looks like an ID or a token. */
export function isPlainPath(path: string): boolean {
  if (!/^(\/[\w.~-]{1,40}){0,10}\/?$/.test(path) || /\/\.\.?(\/|$)/.test(path)) return false;
  // A page file's name is no part of its route, so it is judged as a folder.
  if (routeOfPath(`${path.replaceAll('.', '/')}/`)?.includes('{') !== false) return false;
  return !/[a-z0-9]{20}|(?:[A-Z][^/A-Z]*){5}/.test(path);
}

/** The paths that many different clients got with GET and 2xx, so that one more request is harmless. */
export class PopularPaths {
  readonly #candidates = new Map<string, Candidate>();
  readonly #shown: (name: string) => string;
  #clearedAt = 0;

  /** `shown`: removes secrets. */
  constructor(shown: (name: string) => string) {
    this.#shown = shown;
  }

  /** `now`: milliseconds since the epoch. */
  count(request: LoggedRequest, now: number): void {
    const { method, status, path, host = '', client } = request;
    if (method !== 'GET' || status < 200 || status > 299 || !path || !client) return;
    if (path.includes('?') || routeOfPath(path)?.includes('{id}')) return;
    const candidate = this.#candidates.get(host + path) ?? this.#add(request, host, path, now);
    if (candidate === undefined) return;
    candidate.requests += 1;
    candidate.seenAt = now;
    const { clients } = candidate;
    if (clients.length < leastClients && !clients.includes(client)) clients.push(copyString(client));
  }

  #add(request: LoggedRequest, host: string, path: string, now: number): Candidate | undefined {
    if (this.#candidates.size >= mostCandidates && Math.abs(now - this.#clearedAt) >= clearMs) {
      this.#clearedAt = now;
      for (const [key, one] of this.#candidates) if (!isPopular(one, now)) this.#candidates.delete(key);
    }
    if (this.#candidates.size >= mostCandidates || !/^[\w.:[\]-]{0,260}$/.test(host)) return undefined;
    if (isHashedFile(path) || !isPlainPath(path) || this.#shown(host + path) !== host + path)
      return undefined;
    const port = Number(backendsOfRequest(request).at(-1)?.backend.split(':').at(-1)) || 0;
    const candidate = {
      host: copyString(host),
      path: copyString(path),
      port,
      clients: [],
      requests: 0,
      seenAt: now,
    };
    this.#candidates.set(candidate.host + candidate.path, candidate);
    return candidate;
  }

  /** The most requested first. */
  list(now: number): PopularPath__Output[] {
    return [...this.#candidates.values()]
      .filter((candidate) => isPopular(candidate, now))
      .sort((one, other) => other.requests - one.requests)
      .map(({ host, path, port }) => ({ host, path, port }));
  }
}

function isPopular({ clients, seenAt }: Candidate, now: number): boolean {
  return clients.length >= leastClients && now - seenAt < keptMs;
}
