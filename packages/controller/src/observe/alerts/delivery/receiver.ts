import type { Notice } from '@shoal/common';

/** An alert in a message. */
export interface SentAlert extends Notice {
  /** When it began, ms since the epoch. */
  readonly at: number;
  /** When it was last seen; null: it is active. */
  readonly endedAt: number | null;
}

/** A message for all kinds of receivers. */
export interface AlertMessage {
  readonly cluster: string;
  /** Address of the console, without a slash at the end. */
  readonly console: string;
  /** Active alerts first. */
  readonly alerts: readonly SentAlert[];
}

/** Where messages are sent. */
export interface Receiver {
  /** Names it in notices and logs. Contains nothing secret. */
  readonly name: string;
  /** The lowest severity that it gets. Default: `warning`. */
  readonly severity?: 'warning' | 'critical' | undefined;
  /** Send active alerts again after this time instead of the configured one, ms. */
  readonly repeatMs?: number;
  /** Rejects if the message wasn't accepted. Ends soon after `signal` aborts. */
  send(message: AlertMessage, signal: AbortSignal): Promise<void>;
}
