import { ignoreDiskFull, type Logger, type Notice } from '@shoal/common';
import type { ControllerConfig } from './base/config/config.js';
import type { Roster } from './base/roster/roster.js';
import type { Store } from './base/store/store.js';
import type { Timeline } from './observe/timeline/timeline.js';
import { Account } from './people/access/account.js';
import type { ConsoleAddress } from './people/access/console-address.js';
import { createLogin, type Login } from './people/access/login.js';
import { People } from './people/access/people.js';
import { Proxies } from './people/access/proxies.js';
import { createSessions, type Sessions } from './people/access/sessions.js';
import { createUsers, type Users } from './people/access/users.js';
import { ApiTokens } from './people/api-tokens/api-tokens.js';
import { tokenNotices } from './people/api-tokens/token-notices.js';
import { type CliAccess, createCliAccess } from './people/cli-login/create-cli-access.js';
import { AccountFactors } from './people/second-factor/account-factors.js';
import { LoginFactors } from './people/second-factor/login-factors.js';
import { openSingleSignOn, type SingleSignOn } from './people/sso/single-sign-on.js';
import { createAuditLog } from './records/audit/audit.js';
import type { ClusterIdentity } from './records/cluster/cluster-identity.js';
import type { ConsoleCertificate } from './records/cluster/console-certificate.js';
import { openSealingKey } from './records/vault/sealing-key.js';
import { consoleAddressOf } from './surroundings.js';

export interface AccessComponents {
  readonly config: ControllerConfig;
  readonly cluster: ClusterIdentity;
  readonly consoleCertificate: ConsoleCertificate;
  readonly roster: Roster | undefined;
  readonly store: Store;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly logger: Logger;
  readonly now: () => number;
}

/** The people and programs that may use the controller. */
export interface Access extends CliAccess {
  readonly consoleAddress: ConsoleAddress;
  readonly consoleCertificate: ConsoleCertificate;
  readonly proxies: Proxies;
  readonly loginFactors: LoginFactors;
  readonly accountFactors: AccountFactors;
  readonly apiTokens: ApiTokens;
  /** What needs an administrator's attention. */
  readonly accessNotices: () => Promise<Notice[]>;
  /** Undefined: not configured. */
  readonly sso: SingleSignOn | undefined;
  readonly users: Users;
  readonly people: People;
  readonly account: Account;
  readonly sessions: Sessions;
  readonly checkLogin: Login;
}

/** Creates the parts that identify callers, for operations and both servers. */
export async function openAccess({
  config,
  cluster,
  consoleCertificate,
  roster,
  store,
  logger,
  timeline,
  now,
}: AccessComponents): Promise<Access> {
  const users = createUsers(store);
  const sessions = createSessions(store, now);
  const checkLogin = createLogin(users, now, logger);
  const consoleAddress = consoleAddressOf(config);
  const proxies = new Proxies(config.http.trustedProxies, now);
  const sealingKey = await openSealingKey(config.dataDir, store);
  const sso = await openSingleSignOn(config.sso, {
    proxy: config.proxy,
    store,
    users,
    sessions,
    audit: createAuditLog(store),
    key: sealingKey,
    consoleAddress,
    logger,
    now,
  });
  const settings = { clusterName: cluster.name, isRequired: config.secondFactor.required };
  const factorParts = { ...settings, users, sessions, checkLogin, consoleAddress, sealingKey, now };
  const loginFactors = new LoginFactors(factorParts);
  await loginFactors.enforce().catch(ignoreDiskFull);
  return {
    loginFactors,
    accountFactors: new AccountFactors({ ...factorParts, timeline }),
    consoleAddress,
    consoleCertificate,
    proxies,
    accessNotices: async () => [
      ...consoleCertificate.notices(),
      ...proxies.notices(),
      ...(sso?.notices() ?? []),
      ...(await tokenNotices(store, users, now())),
    ],
    ...createCliAccess({ config, store, sessions, cluster, now }, config.grpc, roster),
    people: new People({ store, users, sessions, consoleAddress, timeline, now }),
    account: new Account({ store, users, sessions, checkLogin, timeline, now }),
    apiTokens: new ApiTokens({ store, cluster, audit: createAuditLog(store), now }),
    sso,
    users,
    sessions,
    checkLogin,
  };
}
