import { doubledWait, type Logger, messageOf, ShoalError } from '@shoal/common';
import type { Alert } from '../track-alerts.js';
import { type Message, type NotifiedAlerts, nextMessage, notifiedAfter } from './next-message.js';
import type { AlertMessage, Receiver } from './receiver.js';

/** How long a receiver may take to accept a message, ms. */
const timeoutMs = 10_000;
const firstPauseMs = 5_000;
const longestPauseMs = 5 * 60_000;
/** After this time, a message is only tried again when alerts are repeated, ms. */
const retryMs = 3_600_000;

/** Why a receiver got no message. */
export interface DeliveryProblem {
  /** The first failure since the last success, ms since the epoch. */
  readonly since: number;
  readonly failures: number;
  readonly message: string;
}

export interface NotifierDeps {
  readonly receiver: Receiver;
  /** What the receiver was told before a restart. */
  readonly told: NotifiedAlerts;
  readonly afterMs: number;
  readonly repeatMs: number;
  readonly compose: (message: Message) => AlertMessage;
  /** Called when `told` has changed. */
  readonly onTold: () => void;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
}

/** Sends alerts to one receiver, one message at a time. A failed message is composed anew for each try. */
export class Notifier {
  readonly #deps: NotifierDeps;
  readonly #stopping = new AbortController();
  #told: NotifiedAlerts;
  #problem: DeliveryProblem | undefined;
  #pausedUntil = 0;
  #sending: Promise<void> | undefined;

  constructor(deps: NotifierDeps) {
    this.#deps = deps;
    this.#told = deps.told;
  }

  get name(): string {
    return this.#deps.receiver.name;
  }

  get isOnlyCritical(): boolean {
    return this.#deps.receiver.severity === 'critical';
  }

  get told(): NotifiedAlerts {
    return this.#told;
  }

  /** Undefined if the last message was accepted. */
  get problem(): DeliveryProblem | undefined {
    return this.#problem;
  }

  /** Sends what is due, in the background. */
  deliver(alerts: readonly Alert[]): void {
    const { receiver, afterMs, repeatMs, now } = this.#deps;
    if (this.#sending !== undefined || now() < this.#pausedUntil || this.#stopping.signal.aborted) return;
    const limits = {
      now: now(),
      afterMs,
      repeatMs: receiver.repeatMs ?? repeatMs,
      repeatsAll: receiver.repeatMs !== undefined,
    };
    const message = nextMessage(alerts, this.#told, limits);
    if (message === undefined) return;
    this.#sending = this.#send(message, alerts).finally(() => {
      this.#sending = undefined;
    });
  }

  /** Sends a message now. Rejects if it isn't accepted. */
  async test(message: AlertMessage): Promise<void> {
    await this.#sendNow(message);
    this.#succeeded();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#sending;
  }

  async #send(message: Message, alerts: readonly Alert[]): Promise<void> {
    const { compose, now, onTold } = this.#deps;
    try {
      await this.#sendNow(compose(message));
      this.#succeeded();
    } catch (thrown) {
      if (this.#stopping.signal.aborted || !this.#failed(thrown)) return;
    }
    this.#told = notifiedAfter(this.#told, message, alerts, now());
    onTold();
  }

  async #sendNow(message: AlertMessage): Promise<void> {
    const timeout = AbortSignal.timeout(timeoutMs);
    try {
      await this.#deps.receiver.send(message, AbortSignal.any([this.#stopping.signal, timeout]));
    } catch (thrown) {
      if (!timeout.aborted) throw thrown;
      throw new ShoalError('alert-not-sent', `no answer within ${timeoutMs / 1000} s`);
    }
  }

  #succeeded(): void {
    if (this.#problem !== undefined) this.#deps.logger.info({ receiver: this.name }, 'alerts are sent again');
    this.#problem = undefined;
    this.#pausedUntil = 0;
  }

  /** Returns true if it has failed for so long that the message is given up. */
  #failed(thrown: unknown): boolean {
    const { logger, now, receiver } = this.#deps;
    const { since, failures } = this.#problem ?? { since: now(), failures: 0 };
    const message = messageOf(thrown);
    if (failures === 0) logger.warn({ receiver: this.name, reason: message }, 'alert not sent, will retry');
    this.#problem = { since, failures: failures + 1, message };
    // A receiver that expects repetitions would resolve its alerts during a longer pause.
    const longestMs = receiver.repeatMs ?? longestPauseMs;
    this.#pausedUntil = now() + doubledWait(firstPauseMs, failures, longestMs);
    return now() - since >= retryMs;
  }
}
