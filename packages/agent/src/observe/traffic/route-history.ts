import { copyString, countAt, hungStep, showsWait, waitStep } from '@shoal/common';
import { bucketOf } from '@shoal/common/latency-buckets';
import { asStream, type LoggedRequest } from './request-of-line.js';

/** So many requests show what is usual for a route. */
const leastRequests = 20;
/** After each so many requests, the earlier ones count half. */
const halfLife = 1000;
/** A gRPC call that lasts longer may be a stream, seconds. */
const longestCall = 1;
/** A release ends the streams that outlast their grace period, which is this long by default, seconds. */
const streamGrace = 10;
const mostUploaders = 50;

/** Classifies a request of a route that has no history, because it was never served. */
export function classifyAlone(request: LoggedRequest): LoggedRequest {
  return isLongCall(request) ? asGrpcStream(request) : request;
}

function isLongCall({ isGrpc, seconds = 0 }: LoggedRequest): boolean {
  return isGrpc === true && seconds > longestCall;
}

/** Like a WebSocket, a long stream may be cut or told to reconnect at any time. Other statuses still count. */
function asGrpcStream(request: LoggedRequest): LoggedRequest {
  const { status, seconds = 0 } = request;
  const isInterrupted = (status === 502 || status === 503) && seconds >= streamGrace;
  return asStream(isInterrupted ? { ...request, status: 200, backendStatus: undefined } : request);
}

/** What is usual for one route. That tells apart requests whose log lines look the same. */
export class RouteHistory {
  readonly name: string;
  /** Without requests that hung, so that a long fault doesn't become usual. */
  #waits: number[] = [];
  #requests = 0;
  /** When it had enough requests, seconds since the epoch. */
  #knownAt = Number.POSITIVE_INFINITY;
  #hasStreams = false;
  /** The latest clients that sent a body, and whether one of their requests was answered. */
  readonly #uploaders = new Map<string, boolean>();

  constructor(name: string) {
    this.name = name;
  }

  /** Notes a request, and returns it with what the history shows. `began`: seconds since the epoch. */
  classify(request: LoggedRequest, began: number): LoggedRequest {
    const { seconds, status, body } = request;
    if (seconds === undefined) return request;
    // Long requests are logged late, so the first lines of a route say nothing about them.
    const isKnown = began - seconds > this.#knownAt;
    if (isLongCall(request) && (this.#hasStreams || !isKnown)) {
      this.#hasStreams ||= status < 500;
      return asGrpcStream(request);
    }
    if (this.#isStalledUpload(request)) return { ...request, body: undefined, isStalledUpload: true };
    if (status >= 500 || !showsWait(status)) return request;
    const step = waitStep(bucketOf(seconds));
    if (body === 'abandoned' && isKnown && step >= hungStep(this.#waits, 0.99))
      return { ...request, isHung: true };
    countAt(this.#waits, step);
    this.#requests += 1;
    if (this.#requests === leastRequests) this.#knownAt = began;
    if (this.#requests % halfLife === 0) this.#waits = this.#waits.map((count) => count / 2);
    return request;
  }

  /** HAProxy logs a stalled upload like a backend that hangs. So a client that never got an answer only counts once. */
  #isStalledUpload({ method, client, status, body }: LoggedRequest): boolean {
    if (client === undefined || (method !== 'POST' && method !== 'PUT' && method !== 'PATCH')) return false;
    const isAnswered = status !== 499 && status !== 504;
    if (status === 499 && body !== 'abandoned') return false;
    const wasAnswered = this.#uploaders.get(client);
    if (wasAnswered === false && !isAnswered) return true;
    if (wasAnswered === true) return false;
    if (this.#uploaders.size >= mostUploaders) this.#uploaders.clear();
    this.#uploaders.set(copyString(client), isAnswered);
    return false;
  }
}
