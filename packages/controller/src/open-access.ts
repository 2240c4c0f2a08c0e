import { ignoreDiskFull, type Logger, type Notice } from '@shoal/common';
import { Account } from './access/account.js';
import type { ConsoleAddress } from './access/console-address.js';
import { createLogin, type Login } from './access/login.js';
import { People } from './access/people.js';
import { Proxies } from './access/proxies.js';
import { createSessions, type Sessions } from './access/sessions.js';
import { createUsers, type Users } from './access/users.js';
import { ApiTokens } from './api-tokens/api-tokens.js';
import { tokenNotices } from './api-tokens/token-notices.js';
import { createAuditLog } from './audit/audit.js';
import { type CliAccess, createCliAccess } from './cli-login/create-cli-access.js';
import type { ClusterIdentity } from './cluster/cluster-identity.js';
import type { ConsoleCertificate } from './cluster/console-certificate.js';
import type { ControllerConfig } from './config.js';
import type { Roster } from './roster/roster.js';
import { AccountFactors } from './second-factor/account-factors.js';
import { LoginFactors } from './second-factor/login-factors.js';
import { openSingleSignOn, type SingleSignOn } from './sso/single-sign-on.js';
import type { Store } from './store/store.js';
import { consoleAddressOf } from './surroundings.js';
import type { Timeline } from './timeline/timeline.js';
import { openSealingKey } from './vault/sealing-key.js';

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
