import type { Integer, Timestamp } from '../../base/numbers.js';

export type MemberState = 'alive' | 'suspect' | 'dead' | 'left';

/** A member of the gossip, as one other member sees it. */
export interface MemberView {
  readonly name: string;
  /** host:port */
  readonly address: string;
  readonly state: MemberState;
  readonly tags: Readonly<Record<string, string>>;
  readonly incarnation: Integer;
  /** When the observer saw the member enter this state. */
  readonly since: Timestamp;
}
