import type { IncomingHttpHeaders } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import {
  clockLead,
  doubledWait,
  jsonObject,
  lengthOfTime,
  type ProxySettings,
  ShoalError,
} from '@shoal/common';
import { OutgoingError } from '../../base/outgoing/outgoing-error.js';
import { send } from '../../base/outgoing/send.js';
import { answerError, type CaProblem, connectionError, invalidAnswer } from './ca-error.js';
import type { OrderSettings } from './order-settings.js';

/** A successful answer of the CA. */
export interface CaAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  /** Parsed if it is JSON, otherwise text. */
  readonly data: unknown;
}

/** The parts of a directory (RFC 8555, section 7.1.1) that Shoal reads. */
export interface Directory {
  readonly newNonce: string;
  readonly newAccount: string;
  readonly newOrder: string;
  readonly renewalInfo?: string;
  readonly meta?: {
    readonly termsOfService?: string;
    readonly externalAccountRequired?: boolean;
    readonly profiles?: Readonly<Record<string, string>>;
  };
}

/** How long to wait for a CA, ms. */
export interface CaTiming {
  /** For each answer. */
  readonly answerMs: number;
  /** Before the first repetition of a request. */
  readonly repeatMs: number;
}

/** What a connection needs. */
export interface CaConnectionOptions extends Pick<OrderSettings, 'directory' | 'directoryCa'> {
  readonly proxy?: ProxySettings | undefined;
  readonly signal: AbortSignal;
  readonly now: () => number;
  /** Default: 30 s and 1 s. */
  readonly timing?: CaTiming | undefined;
}

const largestAnswer = 512 * 1024;
const repetitions = 2;
/** If the CA asks for a longer wait, the attempt fails, and the schedule takes over. */
const longestPauseMs = 10_000;

/** The HTTPS requests of one attempt. They follow no redirects, and end when the signal aborts. */
export class CaConnection {
  /** The host and port of the directory, for messages. */
  readonly host: string;
  /** How far the local clock is ahead of the CA's, from its last `Date` header. */
  clockAheadMs = 0;
  /** The `Retry-After` of the last answer; 0 if it had none. */
  retryAfterMs = 0;
  /** The `Replay-Nonce` of the last answer. It is valid for one request. */
  nonce: string | undefined;
  readonly #options: CaConnectionOptions;
  readonly #timing: CaTiming;

  constructor(options: CaConnectionOptions) {
    this.#options = options;
    this.#timing = options.timing ?? { answerMs: 30_000, repeatMs: 1000 };
    this.host = new URL(options.directory).host;
  }

  /** Throws like `send`. */
  async directory(): Promise<Directory> {
    const directory = (await this.send(this.#options.directory)).data as Partial<Directory> | null;
    if (typeof directory?.newOrder === 'string') return directory as Directory;
    throw invalidAnswer(`${this.#options.directory} isn't an ACME directory`);
  }

  /**
   * Sends a request, and repeats it twice after a short failure.
   * @throws CaError unless it succeeds, ShoalError without an answer, or the signal's reason
   */
  async send(url: string, method = 'GET', body?: unknown): Promise<CaAnswer> {
    for (let repeated = 0; ; repeated += 1) {
      try {
        const answer = await this.#sendOnce(url, method, body);
        if (answer.status < 300) return answer;
        throw answerError(this.host, answer.status, answer.data as CaProblem, this.retryAfterMs);
      } catch (error) {
        const { reason } = ShoalError.from(error);
        const isShort =
          reason === 'acme-ca-unavailable' || (reason === 'acme-ca-limit' && this.retryAfterMs > 0);
        if (!isShort || repeated === repetitions || this.retryAfterMs > longestPauseMs) throw error;
        await this.backOff(repeated);
      }
    }
  }

  /** Waits before a request is repeated. */
  async backOff(repeated: number): Promise<void> {
    const pauseMs = Math.max(this.retryAfterMs, doubledWait(this.#timing.repeatMs, repeated));
    await delay(Math.min(pauseMs, longestPauseMs), undefined, { signal: this.#options.signal });
  }

  async #sendOnce(url: string, method: string, body: unknown): Promise<CaAnswer> {
    if (!String(url).startsWith('https://'))
      throw invalidAnswer("it has a URL that doesn't start with https://");
    const { directoryCa, proxy, signal, now } = this.#options;
    const before = now();
    this.retryAfterMs = 0;
    this.nonce = undefined;
    try {
      const {
        status,
        headers,
        body: bytes,
      } = await send(url, {
        method,
        headers: { 'content-type': 'application/jose+json' },
        body: JSON.stringify(body),
        proxy,
        variables: 'like-https',
        trust: { ca: directoryCa },
        keepAlive: true,
        timeoutMs: this.#timing.answerMs,
        maxBytes: largestAnswer,
        signal,
      });
      this.#readTimes(headers, before);
      this.nonce = headers['replay-nonce']?.toString();
      return { status, headers, data: jsonObject(bytes.toString()) ?? bytes.toString() };
    } catch (error) {
      if (!(error instanceof OutgoingError)) throw error;
      if (error.failure === 'too-large') throw invalidAnswer(`it is larger than ${largestAnswer / 1024} KiB`);
      if (error.failure !== 'timeout') throw connectionError(this.host, error);
      throw new ShoalError(
        'acme-timeout',
        `The CA at ${this.host} didn't answer within ${lengthOfTime(this.#timing.answerMs)}`,
        { hint: 'Try again later. Check that no firewall blocks the controller.' },
      );
    }
  }

  #readTimes({ date = '', age, 'retry-after': retryAfter = '' }: IncomingHttpHeaders, before: number): void {
    const after = this.#options.now();
    const remote = Date.parse(date) + (Number(age) || 0) * 1000;
    if (!Number.isNaN(remote)) this.clockAheadMs = clockLead({ before, remote, after });
    // A date is by the CA's clock.
    const waitMs = /^\d+$/.test(retryAfter)
      ? Number(retryAfter) * 1000
      : Date.parse(retryAfter) - (remote || after);
    this.retryAfterMs = Math.max(0, waitMs || 0);
  }
}
