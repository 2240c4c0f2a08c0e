import type { Integer, Timestamp } from '../../base/numbers.js';
import type { CredentialKind } from './operation-views.js';

/** `refused`: not allowed, or not valid. `started`: still in progress, or interrupted by a crash. */
export type AuditResult = 'ok' | 'failed' | 'refused' | 'started';

/** One record of the audit log. */
export interface AuditEntry {
  /** The start of a change and its outcome have the same id. */
  readonly id: string;
  readonly at: Timestamp;
  /** Empty if the caller is unknown. */
  readonly actor: string;
  /** `grpc` or `http`; `controller` for changes that the controller makes by itself. */
  readonly door: string;
  /** The client's IP address. */
  readonly address?: string;
  /** What proved the identity. The id is no secret. */
  readonly credential?: { readonly kind: CredentialKind; readonly id: string };
  readonly operation: string;
  readonly input: unknown;
  readonly outcome: string;
  readonly result: AuditResult;
  /** The entry stands for this many refused attempts. */
  readonly count?: Integer;
  /** It was written outside the chain, usually before that began. The chain doesn't prove its origin. */
  readonly imported?: boolean;
  /** Its number in the chain. */
  readonly sequence?: Integer;
  readonly hash?: string;
}

/** A place where the audit log isn't as it was written. */
export interface AuditProblem {
  readonly kind: 'changed' | 'removed' | 'inserted' | 'moved' | 'end' | 'head' | 'key';
  /** The numbers of the first and the last entry that can be affected; 0 if there are none. */
  readonly from: Integer;
  readonly to: Integer;
  readonly text: string;
}

/** The result of checking the audit log's chain. */
export interface AuditCheck {
  readonly at: Timestamp;
  /** How many entries were checked. */
  readonly entries: Integer;
  /** How many of them were imported. */
  readonly imported: Integer;
  /** `NUMBER:HASH` of the newest `ok` or `failed` entry. Keep it elsewhere for later checks. */
  readonly head: string;
  /** The first 100. Empty: the chain is intact. */
  readonly problems: readonly AuditProblem[];
  /** How many earlier problems administrators have accepted. */
  readonly accepted: Integer;
}

/** The state of the audit log. */
export interface AuditStatus {
  /** The number of the newest entry. */
  readonly sequence: Integer;
  /** The latest check; null until the first one has ended. */
  readonly check: AuditCheck | null;
  /** Null if syslog isn't configured. */
  readonly syslog: { readonly url: string; readonly pending: Integer; readonly error: string | null } | null;
}
