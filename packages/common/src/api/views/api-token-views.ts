import type { Timestamp } from '../../base/numbers.js';
import type { ProgramRights } from './operation-views.js';

/** When and from where a token was used. It can be a minute behind. */
export interface ApiTokenUse {
  readonly at: Timestamp;
  /** The client's IP address. */
  readonly address: string;
}

/** An API token without its value. It acts as `token:NAME`. */
export interface ApiTokenView extends ProgramRights {
  readonly name: string;
  /** `expiring`: it should be rotated soon. `suspended`: it is refused, because its admin has left or a backup was restored. */
  readonly state: 'active' | 'expiring' | 'expired' | 'suspended';
  /** When it was created or last rotated. */
  readonly issuedAt: Timestamp;
  /** Who has seen its value. */
  readonly issuedBy: string;
  readonly expiresAt: Timestamp;
  readonly lastUse: ApiTokenUse | null;
  /** The value before the last rotation, while it still works. */
  readonly previous: { readonly expiresAt: Timestamp; readonly lastUse: ApiTokenUse | null } | null;
}

/** An API token that was just created or rotated. */
export interface NewApiTokenView extends ApiTokenView {
  /** The secret value. It is returned only this once. */
  readonly token: string;
}
