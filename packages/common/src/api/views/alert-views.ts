import type { Timestamp } from '../../base/numbers.js';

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
