import type { NoticeAction } from '../../base/errors/notice.js';
import type { Integer, Timestamp } from '../../base/numbers.js';

/** The result of a test message to a receiver of alerts. */
export interface ReceiverTestView {
  /** Its kind and address, without secrets. */
  readonly receiver: string;
  /** Why it didn't accept the message; null: it did. */
  readonly error: string | null;
}

/** Which alerts are meant. All of its fields must match. */
export interface SilenceTarget {
  /** The alerts about this node. Without `service`, it leaves out those about failing requests. @maxLength 253 */
  readonly node?: string;
  /** The alerts about this service. @maxLength 253 */
  readonly service?: string;
  /** The alerts with this code, such as `disk-nearly-full`. @maxLength 100 */
  readonly alert?: string;
}

/** While it lasts, its alerts aren't sent to receivers. The status still shows them. */
export interface SilenceView extends SilenceTarget {
  readonly id: string;
  readonly reason: string;
  readonly createdBy: string;
  readonly createdAt: Timestamp;
  readonly endsAt: Timestamp;
}

/** Something that was done shortly before an incident. */
export interface IncidentChange {
  readonly at: Timestamp;
  /** One sentence without a full stop. */
  readonly text: string;
  /** The page of the console with details; null if there is none. */
  readonly link: string | null;
}

/** A kind of log line that a service didn't write before an incident. */
export interface NewLogLine {
  /** The first one. */
  readonly line: string;
  /** How many of the compared lines are like it. */
  readonly count: Integer;
}

/** A fault over time, with its cause and its consequences. Texts have no full stop at their end. */
export interface IncidentView {
  readonly id: string;
  readonly severity: 'info' | 'warning' | 'critical';
  /** The cause: `Service shop answers with errors on web-2`. */
  readonly cause: string;
  /** The evidence for it; may be empty. After the end, that of the worst moment. */
  readonly reason: string;
  /** Where it begins; null: nodes are lost. */
  readonly service: string | null;
  readonly nodes: readonly string[];
  /** What visitors get, or got at the worst moment. Empty: no harm is known. Absent: that is outside the caller's scope. */
  readonly visitors?: string;
  /** The most requests that failed at once: `At the peak, 100 % of its requests failed`. Empty: none did. */
  readonly peak: string;
  readonly startedAt: Timestamp;
  /** When it was last seen; null while it lasts. */
  readonly endedAt: Timestamp | null;
  /** It isn't sent to the receivers. */
  readonly isSilenced: boolean;
  /** The alerts that only follow from it, at most ten. */
  readonly consequences: readonly string[];
  /** In the ten minutes before, the newest first. */
  readonly changes: readonly IncidentChange[];
  /** The most frequent first. */
  readonly newLines: readonly NewLogLine[];
  /** What is likely to help comes first. */
  readonly actions: readonly NoticeAction[];
}
