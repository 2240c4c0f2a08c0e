import type { Rights } from './operation-views.js';

/** A person. Times are ms since the epoch. */
export interface UserView extends Rights {
  readonly name: string;
  /** `invited`: must set a password with a link. `link-expired`: needs a new link for that. */
  readonly state: 'active' | 'invited' | 'link-expired' | 'disabled';
  /** The issuer of the single sign-on provider. Null: the user logs in with a password. */
  readonly provider: string | null;
  readonly hasSecondFactor: boolean;
  readonly createdAt: number;
  readonly lastLoginAt: number | null;
}

/** A one-time link with which a user sets a password. */
export interface InvitationView {
  readonly user: UserView;
  /** A secret. It is returned only once. */
  readonly url: string;
  /** ms since the epoch */
  readonly expiresAt: number;
}

/** A login by browser or `shoal login`. Times are ms since the epoch. */
export interface SessionView {
  readonly id: string;
  readonly user: string;
  readonly kind: 'browser' | 'cli';
  /** The IP address of the login. Empty if unknown. */
  readonly address: string;
  /** The program, according to the client: `Firefox on Linux`. Empty if unknown. */
  readonly client: string;
  readonly createdAt: number;
  /** Accurate to five minutes. */
  readonly usedAt: number;
  /** When it ends if it isn't used again. */
  readonly expiresAt: number;
  /** Whether this request came from it. */
  readonly isCurrent: boolean;
}
