import type { Actor } from '../../base/callers/actor.js';
import type { StoredValue } from './vault.js';

/** A use of a secret outside the cluster, as the audit log shows it. */
export interface OutsideUse {
  readonly name: string;
  /** Default: the newest. */
  readonly version?: string | undefined;
  readonly purpose: 'registry-login' | 'acme-binding' | 'off-site-backups' | 'single-sign-on';
  /** A registry's host and port, a CA's directory, a bucket, or an issuer. */
  readonly to: string;
}

/** The secrets of one request. */
export interface Disclosure {
  /** Whether the secret exists. */
  has(name: string): boolean;
  /** Whether the caller may use it. */
  allows(name: string): boolean;
  /**
   * The value, once the use is in the audit log. Repeating a use adds no record.
   * @throws ShoalError `permission_denied`, `not_found`, `failed_precondition`, and errors of the store
   */
  reveal(use: OutsideUse): Promise<string>;
}

/** The only way for the controller's parts to get the value of a secret. `unstored`: values that the request brings. */
export type Disclose = (actor: Actor, unstored?: readonly StoredValue[]) => Promise<Disclosure>;
