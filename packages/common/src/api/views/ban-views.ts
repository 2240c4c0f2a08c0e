import type { Timestamp } from '../../base/numbers.js';

/** A network whose clients are blocked. */
export interface Ban {
  /** Such as `192.0.2.7/32`. */
  readonly network: string;
  readonly decidedAt: Timestamp;
  readonly until: Timestamp;
  /** A user, a token, or a program with its node. */
  readonly by: string;
  readonly reason: string;
  /** A program decided it, not a person. */
  readonly isAutomatic: boolean;
}
