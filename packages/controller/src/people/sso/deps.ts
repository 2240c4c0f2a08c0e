import type { Logger, ProxySettings, ShoalError } from '@shoal/common';
import type { Store } from '../../base/store/store.js';
import type { AuditLog } from '../../records/audit/audit.js';
import type { Sessions } from '../access/sessions.js';
import type { Users } from '../access/users.js';
import type { ClusterKeycloak } from './cluster-keycloak.js';
import type { SsoSettings } from './settings.js';

/** What the parts of single sign-on work with. */
export interface SsoDeps {
  readonly settings: SsoSettings;
  readonly keycloak: ClusterKeycloak;
  readonly proxy?: ProxySettings | undefined;
  readonly store: Store;
  readonly users: Users;
  readonly sessions: Sessions;
  readonly audit: Pick<AuditLog, 'record'>;
  /** The vault's key, or why it can't be used. */
  readonly key: Buffer | ShoalError;
  readonly consoleAddress: { readonly url: string };
  readonly logger: Logger;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}
