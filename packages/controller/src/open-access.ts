import type { Logger, Notice } from '@shoal/common';
import type { ConsoleAddress } from './access/console-address.js';
import { createLogin, type Login } from './access/login.js';
import { Proxies } from './access/proxies.js';
import { createSessions, type Sessions } from './access/sessions.js';
import { createUsers, type Users } from './access/users.js';
import { ApiTokens } from './api-tokens/api-tokens.js';
import { tokenNotices } from './api-tokens/token-notices.js';
import { createAuditLog } from './audit/audit.js';
import type { ClusterIdentity } from './cluster/cluster-identity.js';
import { ConsoleCertificate } from './cluster/console-certificate.js';
import type { ControllerConfig } from './config.js';
import { openSingleSignOn, type SingleSignOn } from './sso/single-sign-on.js';
import type { Store } from './store/store.js';
import { consoleAddressOf } from './surroundings.js';
import { openSealingKey } from './vault/sealing-key.js';

export interface AccessComponents {
  readonly config: ControllerConfig;
  readonly cluster: ClusterIdentity;
  readonly store: Store;
  readonly logger: Logger;
  readonly now: () => number;
}

/** The people and programs that may use the controller. */
export interface Access {
  readonly consoleAddress: ConsoleAddress;
  readonly consoleCertificate: ConsoleCertificate;
  readonly proxies: Proxies;
  readonly apiTokens: ApiTokens;
  /** What needs an administrator's attention. */
  readonly accessNotices: () => Promise<Notice[]>;
  /** Undefined: not configured. */
  readonly sso: SingleSignOn | undefined;
  readonly users: Users;
  readonly sessions: Sessions;
  readonly checkLogin: Login;
}

/** Creates the parts that identify callers, for operations and both servers. */
export async function openAccess({ config, cluster, store, logger, now }: AccessComponents): Promise<Access> {
  const users = createUsers(store);
  const sessions = createSessions(store, now);
  const checkLogin = createLogin(users, now, logger);
  const consoleAddress = consoleAddressOf(config);
  const consoleCertificate = new ConsoleCertificate(config.http, logger, now);
  const proxies = new Proxies(config.http.trustedProxies, now);
  const sealingKey = await openSealingKey(config.dataDir, store);
  const sso = await openSingleSignOn(config.sso, {
    store,
    users,
    sessions,
    audit: createAuditLog(store),
    key: sealingKey,
    consoleAddress,
    logger,
    now,
  });
  return {
    consoleAddress,
    consoleCertificate,
    proxies,
    accessNotices: async () => [
      ...consoleCertificate.notices(),
      ...proxies.notices(),
      ...(sso?.notices() ?? []),
      ...(await tokenNotices(store, users, now())),
    ],
    apiTokens: new ApiTokens({ store, cluster, audit: createAuditLog(store), now }),
    sso,
    users,
    sessions,
    checkLogin,
  };
}
