import type { Integer, Timestamp } from '../../base/numbers.js';

/** Why the last attempt to get a certificate failed. */
export interface AcmeFailure {
  readonly at: Timestamp;
  /** As in docs/reference/errors.md. */
  readonly reason: string;
  readonly message: string;
  readonly hint: string;
}

/** How a certificate is ordered from a CA, and what happens next. */
export interface AcmeView {
  /** The URL of the CA's directory. */
  readonly directory: string;
  readonly hosts: readonly string[];
  readonly challenge: 'http-01' | 'dns-01';
  /** Empty for HTTP-01. */
  readonly dnsProvider: string;
  readonly state: 'scheduled' | 'ordering' | 'failing';
  /** When the next renewal or retry starts. */
  readonly nextAttemptAt: Timestamp;
  /** Whether the CA advised the time of renewal. */
  readonly advised: boolean;
  /** Failed attempts since the last success. */
  readonly failures: Integer;
  readonly lastFailure: AcmeFailure | null;
  /** Only if the controller's clock differs from the CA's: a sentence without a full stop. */
  readonly clockWarning?: string;
}

/** One step of an order. */
export interface AcmeProgress {
  readonly text: string;
}
