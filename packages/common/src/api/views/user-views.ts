import type { Timestamp } from '../../base/numbers.js';
import type { Rights } from './operation-views.js';

/** A person. */
export interface UserView extends Rights {
  readonly name: string;
  /** `invited`: must set a password with a link. `link-expired`: needs a new link for that. */
  readonly state: 'active' | 'invited' | 'link-expired' | 'disabled';
  /** The issuer of the single sign-on provider. Null: the user logs in with a password. */
  readonly provider: string | null;
  readonly hasSecondFactor: boolean;
  readonly createdAt: Timestamp;
  readonly lastLoginAt: Timestamp | null;
}

/** A one-time link with which a user sets a password. */
export interface InvitationView {
  readonly user: UserView;
  /** A secret. It is returned only once. */
  readonly url: string;
  readonly expiresAt: Timestamp;
}

/** A login by browser or `shoal login`. */
export interface SessionView {
  readonly id: string;
  readonly user: string;
  readonly kind: 'browser' | 'cli';
  /** The IP address of the login. Empty if unknown. */
  readonly address: string;
  /** The program, according to the client: `Firefox on Linux`. Empty if unknown. */
  readonly client: string;
  readonly createdAt: Timestamp;
  /** Accurate to five minutes. */
  readonly usedAt: Timestamp;
  /** When it ends if it isn't used again. */
  readonly expiresAt: Timestamp;
  /** Whether this request came from it. */
  readonly isCurrent: boolean;
}
