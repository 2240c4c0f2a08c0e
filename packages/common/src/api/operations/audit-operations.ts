import type { Integer, Timestamp } from '../../base/numbers.js';
import type { AuditCheck, AuditEntry, AuditResult, AuditStatus } from '../views/audit-views.js';
import type { ListLimit, Name, NoInput } from './inputs.js';

type AuditFilter = {
  /** Only entries of this user, or of `token:NAME`. Case is ignored. */
  user?: Name;
  /** Only this operation (`secret.set`), or this group of operations (`secret`). */
  operation?: Name;
  /** Only entries with this result. */
  result?: AuditResult;
  /** Only entries from this time on. */
  since?: Timestamp;
};

/** The audit log: who did what. */
export interface AuditOperations {
  'audit.list': {
    input: ListLimit &
      AuditFilter & {
        /** Only entries up to this time. */
        until?: Timestamp;
        /** The `next` of the previous page. @minLength 1 @maxLength 1000 */
        before?: string;
      };
    output: {
      entries: readonly AuditEntry[];
      /** There are older entries. Pass this as `before` to get them. */
      next?: string;
    };
  };
  'audit.follow': {
    input: AuditFilter & {
      /** Start after the entry with this number. Default: the newest. @minimum 0 */
      after?: Integer;
    };
    output: AuditEntry;
    stream: true;
  };
  'audit.status': { input: NoInput; output: AuditStatus };
  'audit.verify': {
    input: {
      /** The head from an earlier check, which the log must still contain. @maxLength 100 */
      head?: string;
    };
    output: AuditCheck;
  };
  'audit.accept': {
    input: {
      /** What caused the problems, for later readers. @maxLength 1000 @default "" */
      reason?: string;
    };
    output: AuditCheck;
  };
}
