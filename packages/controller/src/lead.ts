import type { Logger, Parts } from '@shoal/common';
import type { Leadership } from './base/roster/leadership.js';
import { renewLeases } from './fleet/license/cluster-license.js';
import type { Foundation } from './foundation.js';
import type { Access } from './open-access.js';
import { openCore } from './open-core.js';
import { openGrpcServer } from './open-grpc-server.js';
import { openHttpServer } from './open-http-server.js';
import type { OperationParts } from './serve/operations/parts.js';
import type { ControllerState } from './state.js';

/** How often due leases and the administrator's credentials are renewed, ms. */
const renewalMs = 5000;
const credentialsMs = 3_600_000;

/** A controller that leads. */
export interface Leading {
  /** What operations work with, for tests. */
  readonly parts: OperationParts;
  /** What identifies callers, for tests. */
  readonly access: Access;
  /** One-time link for creating the console's first administrator; undefined if there are users. Secret. */
  readonly firstRunUrl?: string | undefined;
  /** The listen addresses with the actual ports, host:port. */
  readonly addresses: { readonly http: string; readonly grpc: string; readonly gossip: string };
  /** The administrator's credentials for the `shoal` command. */
  readonly credentialsFile: string;
  /** Reads the license file and the console's certificate again now. Never rejects. */
  reload(): Promise<void>;
}

/** Starts the regular renewal of leases and the administrator's credentials. */
function renewRegularly(
  state: ControllerState,
  roster: Foundation['roster'],
  keepCredentials: () => Promise<unknown>,
  logger: Logger,
  stops: Parts,
): void {
  const { leases, nodes } = state;
  const renewal = setInterval(() => renewLeases({ leases, nodes, logger }, leases.renewAfterMs), renewalMs);
  let keeping: Promise<unknown> | undefined;
  const keep = (): void => {
    if (roster?.isLeading() === false || roster?.storeProblem() !== undefined) return;
    keeping = keepCredentials().catch((error: unknown) =>
      logger.error({ err: error }, 'admin credentials not renewed'),
    );
  };
  const credentials = setInterval(keep, credentialsMs);
  // The file lists all controllers.
  const unsubscribe = roster?.onChange(keep);
  stops.add('housekeeping', async () => {
    unsubscribe?.();
    clearInterval(renewal);
    clearInterval(credentials);
    await keeping;
  });
}

/** Opens the core and serves it, until `stops` is stopped. */
export async function lead(foundation: Foundation, leadership: Leadership, stops: Parts): Promise<Leading> {
  const { config, servers } = foundation;
  const core = await openCore(foundation, leadership, stops);
  const { state, parts, membership, timeline, logger } = core;
  const grpc = await openGrpcServer({ ...core, config, servers });
  stops.add('grpc', () => grpc.stop());
  await core.takeover.start(grpc.address);
  core.access.commandAddresses.listening(grpc.address);
  const keepCredentials = (): Promise<string> => core.access.adminCredentials.keep();
  const credentialsFile = await keepCredentials();
  renewRegularly(state, foundation.roster, keepCredentials, logger, stops);
  const http = await openHttpServer({ ...core, config, servers });
  stops.add('http', () => http.close());
  stops.add('followers of the audit log', () => core.auditKeeper.interrupt());
  core.additions.start();
  stops.add('additions', () => core.additions.stop());
  core.access.sso?.start();
  stops.add('single sign-on', () => core.access.sso?.stop());
  stops.add('followers of events', () => timeline.endFollowers());
  const addresses = { ...servers.addresses, gossip: membership.address };
  const link = http.firstRunUrl === undefined ? {} : { firstRunUrl: http.firstRunUrl };
  const reload = (): Promise<void> =>
    core.access.consoleCertificate.reload().then(() => state.license.reload());
  return { parts, access: core.access, addresses, credentialsFile, reload, ...link };
}
