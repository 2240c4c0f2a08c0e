import {
  builtinBlueprintsDir,
  type ClockReading,
  createLogger,
  formatAddress,
  type Logger,
  loadTrustedLicenseKeys,
  Parts,
  problemsError,
  readClock,
  ShoalError,
  stagedDirectory,
  type TrustedLicenseKeys,
  version,
} from '@shoal/common';
import { Alerts } from './alerts/alerts.js';
import { createReceivers } from './alerts/delivery/create-receiver.js';
import { addAccessMetrics } from './api/access-metrics.js';
import { addAuditMetrics } from './api/audit-metrics.js';
import { addHostMetrics } from './api/host-metrics.js';
import { createMetrics, type Metrics } from './api/metrics.js';
import { AuditKeeper } from './audit/audit-keeper.js';
import { Backups } from './backup/backups.js';
import type { BlueprintLibrary } from './blueprints/blueprint-library.js';
import type { ServerCertificate } from './cluster/server-certificate.js';
import {
  type ControllerConfig,
  type ControllerConfigSources,
  configFileOf,
  readControllerConfig,
} from './config.js';
import { createTakeover } from './create-takeover.js';
import { type Foundation, openFoundation } from './foundation.js';
import { renewLeases } from './license/cluster-license.js';
import { LiveTraffic } from './nodes/live-traffic.js';
import { type Access, openAccess } from './open-access.js';
import { type GrpcServerComponents, openGrpcServer } from './open-grpc-server.js';
import { openHttpServer } from './open-http-server.js';
import { openTelemetry } from './open-telemetry.js';
import { createDispatcher } from './operations/dispatcher.js';
import type { OperationParts } from './operations/parts.js';
import { Recovery } from './recovery/recovery.js';
import { CanaryComparison } from './rollout/canary-traffic.js';
import { type ControllerState, openState } from './state.js';
import { ClusterStatus } from './status/cluster-status.js';
import { hostConditions } from './status/host-conditions.js';
import { Services } from './status/services.js';
import { SystemUpdates } from './system-update/system-updates.js';
import { Timeline } from './timeline/timeline.js';
import { controllerHost } from './upgrade/controller-host.js';
import { Upgrades } from './upgrade/upgrades.js';

/** How often due leases and the administrator's credentials are renewed, ms. */
const renewalMs = 5000;
const credentialsMs = 3_600_000;

/** How to start a controller; by default from `/etc/shoal/controller.yaml` alone. */
export interface ControllerOptions extends ControllerConfigSources {
  /** Default: JSON lines on standard output. */
  readonly logger?: Logger;
  /** Wall clock, ms since the epoch; for tests. */
  readonly now?: () => number;
  /**
   * How long a rotation keeps the old gossip key after all members use the new one, ms. Default: 10000; for
   * tests.
   */
  readonly gossipKeySettleMs?: number;
  /** Keys of trusted vendors. Default: those of the build; for tests. */
  readonly trustedLicenseKeys?: TrustedLicenseKeys;
}

/** A running controller. */
export interface RunningController {
  readonly config: ControllerConfig;
  /** What operations work with, for tests. */
  readonly parts: OperationParts;
  /** What identifies callers, for tests. */
  readonly access: Access;
  /** One-time link for creating the console's first administrator; undefined if there are users. Secret. */
  readonly firstRunUrl?: string;
  /** The listen addresses with the actual ports, host:port. */
  readonly addresses: { readonly http: string; readonly grpc: string; readonly gossip: string };
  /** The administrator's credentials for the `shoal` command. */
  readonly credentialsFile: string;
  /** Reads the license file and the console's certificate again now. Never rejects. */
  reload(): Promise<void>;
  /** Stops gracefully: first the servers, then the state. Safe to call twice. */
  stop(): Promise<void>;
}

/** Logs problems with blueprints at the start. Specs that use these blueprints will be refused. */
async function checkBlueprints(library: BlueprintLibrary, logger: Logger): Promise<void> {
  try {
    const { blueprints, problems } = await library.list();
    logger.info({ blueprints: blueprints.map(({ name, version: v }) => `${name}@${v}`) }, 'blueprints');
    for (const { name, version: v, note } of blueprints)
      if (note !== '') logger.warn({ blueprint: `${name}@${v}` }, note);
    if (problems.length > 0) throw problemsError(problems);
  } catch (error) {
    logger.error(
      { err: error, problems: ShoalError.from(error).problems },
      'blueprints have problems: no spec can be applied',
    );
  }
}

/** Starts the regular renewal of leases and the administrator's credentials. */
function renewRegularly(
  state: ControllerState,
  keepCredentials: () => Promise<unknown>,
  logger: Logger,
  stops: Parts,
): void {
  const { leases, nodes } = state;
  const renewal = setInterval(() => renewLeases({ leases, nodes, logger }, leases.renewAfterMs), renewalMs);
  const credentials = setInterval(() => {
    keepCredentials().catch((error: unknown) =>
      logger.error({ err: error }, 'admin credentials not renewed'),
    );
  }, credentialsMs);
  stops.add('housekeeping', () => {
    clearInterval(renewal);
    clearInterval(credentials);
  });
}

/** The controller without its servers. */
interface Core extends Omit<GrpcServerComponents, 'config' | 'certificate'> {
  readonly timeline: Timeline;
  readonly parts: OperationParts;
  readonly metrics: Metrics;
  readonly auditKeeper: AuditKeeper;
}

/** A wall clock from a test is assumed to be correct. */
function clockOf({ now }: ControllerOptions): () => ClockReading {
  return now === undefined ? readClock : () => ({ wall: now(), bootId: 'test', bootTime: now() });
}

/** Opens the storage of logs and stats, the state, and the operations on it. */
async function openCore(
  config: ControllerConfig,
  { store, chain, cluster, membership, keyStore }: Foundation,
  options: ControllerOptions,
  logger: Logger,
  now: () => number,
  stops: Parts,
): Promise<Core> {
  const { dataDir, retention } = config;
  const startedAt = now();
  const blueprintDirs = { builtin: builtinBlueprintsDir(), directories: config.blueprints };
  // The nodes are only known once the state is open.
  const known: { state?: ControllerState } = {};
  const siteOf = (node: string) => known.state?.nodes.place(node)?.site;
  const { logs, stats, traffic } = await openTelemetry({ config, siteOf, logger, now }, stops);
  const auditKeeper = new AuditKeeper({
    ...config.audit,
    store,
    chain,
    retention: retention.audit,
    logger,
    now,
  });
  await stops.start('audit', auditKeeper);
  const state = await openState({
    config,
    blueprintDirs,
    store,
    cluster,
    membership,
    keyStore,
    ...(options.gossipKeySettleMs === undefined ? {} : { gossipKeySettleMs: options.gossipKeySettleMs }),
    trustedLicenseKeys: options.trustedLicenseKeys ?? (await loadTrustedLicenseKeys()),
    readClock: clockOf(options),
    logger,
    now,
  });
  known.state = state;
  stops.add('state', () => state.stop());
  await checkBlueprints(state.library, logger);
  const timeline = await Timeline.open({
    ...state,
    store,
    membership,
    retention: retention.events,
    logger,
    now,
  });
  stops.add('timeline', () => timeline.stop());
  state.maintenance.onEvent((event) => timeline.add(event));
  const recovery = await Recovery.open({ ...state, store, cluster, keyStore, timeline, logger, now });
  stops.add('recovery', () => recovery.stop());
  const takeover = await createTakeover({
    ...state,
    config,
    store,
    cluster,
    membership,
    timeline,
    logger,
    now,
  });
  stops.add('takeover', () => takeover.stop());
  const isPaused = () => takeover.role !== 'active' || state.holds.isHeld;
  const configFile = configFileOf(options);
  const backups = new Backups({ config, configFile, isPaused, store, cluster, timeline, logger, now });
  await stops.start('backups', backups);
  const upgrades = new Upgrades({
    ...state,
    store,
    timeline,
    host: controllerHost(),
    directory: stagedDirectory,
    version,
    logger,
    now,
  });
  await upgrades.open();
  stops.add('upgrades', () => upgrades.stop());
  const access = await openAccess({ config, timeline, store, cluster, logger, now });
  const alerts = new Alerts({
    ...state,
    isMuted: () => takeover.role !== 'active',
    settings: config.alerts,
    receivers: createReceivers(config.alerts.receivers, now),
    cluster,
    console: () => config.alerts.console?.replace(/\/+$/, '') ?? access.consoleAddress.url,
    traffic,
    stats,
    timeline,
    store,
    logger: logger.child({ part: 'alerts' }),
    now,
  });
  await alerts.start();
  stops.add('alerts', () => alerts.stop());
  const hosts = () => hostConditions(dataDir, membership, state.nodes, now());
  const status = new ClusterStatus({
    ...state,
    accessNotices: access.accessNotices,
    backups,
    hosts,
    auditKeeper,
    upgrades,
    takeover,
    cluster,
    startedAt,
    stats,
    alerts,
    now,
  });
  const parts: OperationParts = {
    ...state,
    ...access,
    status,
    upgrades,
    recovery,
    backups,
    systemUpdates: new SystemUpdates({ ...state, now }),
    canary: new CanaryComparison({ ...state, traffic, now }),
    services: new Services({ ...state, stats, traffic, alerts, now }),
    membership,
    logs,
    stats,
    traffic,
    takeover,
    auditKeeper,
    liveTraffic: new LiveTraffic(state.nodes, now),
    timeline,
    alerts,
  };
  const metrics = createMetrics({
    ...state,
    backups,
    takeover,
    store,
    membership,
    logs,
    stats,
    traffic,
    alerts,
  });
  addAuditMetrics(metrics.registry, auditKeeper);
  addHostMetrics(metrics.registry, hosts);
  addAccessMetrics(metrics.registry, access.accessNotices);
  const dispatcher = createDispatcher({
    holds: state.holds,
    parts,
    store,
    logger,
    now,
    observe: (observation) => metrics.observeOperation(observation),
    requested: (request) => timeline.requested(request),
  });
  return {
    cluster,
    state,
    access,
    recovery,
    store,
    membership,
    dispatcher,
    takeover,
    logs,
    stats,
    logger,
    now,
    parts,
    metrics,
    auditKeeper,
    timeline,
  };
}

/** Starts the servers. */
async function openServers(
  config: ControllerConfig,
  core: Core,
  certificate: ServerCertificate,
  stops: Parts,
): Promise<Omit<RunningController, 'stop'>> {
  const { state, parts, membership, timeline, logger } = core;
  const grpc = await openGrpcServer({ ...core, config, certificate });
  stops.add('grpc', () => grpc.stop());
  await core.takeover.start(grpc.address);
  core.access.commandAddresses.listening(grpc.address);
  const keepCredentials = (): Promise<string> => core.access.adminCredentials.keep();
  const credentialsFile = await keepCredentials();
  renewRegularly(state, keepCredentials, logger, stops);
  const http = await openHttpServer({ ...core, config, certificate });
  stops.add('http', () => http.close());
  stops.add('followers of the audit log', () => core.auditKeeper.interrupt());
  core.access.sso?.start();
  stops.add('single sign-on', () => core.access.sso?.stop());
  stops.add('followers of events', () => timeline.endFollowers());
  const addresses = { http: formatAddress(http.address), grpc: grpc.address, gossip: membership.address };
  const link = http.firstRunUrl === undefined ? {} : { firstRunUrl: http.firstRunUrl };
  const reload = (): Promise<void> =>
    core.access.consoleCertificate.reload().then(() => state.license.reload());
  return { config, parts, access: core.access, addresses, credentialsFile, reload, ...link };
}

/**
 * Starts a controller. The first start creates the cluster's identity.
 *
 * @throws ShoalError `invalid_input` (configuration), `failed_precondition` (data directory in use, address
 * in use, data of another cluster), `resource_exhausted` (disk full); nothing is left running then
 */
export async function startController(options: ControllerOptions = {}): Promise<RunningController> {
  const config = await readControllerConfig(options);
  const logger = options.logger ?? createLogger({ name: 'controller', level: config.log.level });
  const now = options.now ?? Date.now;
  const stops = new Parts(logger);
  try {
    const foundation = await openFoundation(config, logger, now, stops);
    const core = await openCore(config, foundation, options, logger, now, stops);
    const running = await openServers(config, core, foundation.certificate, stops);
    const { addresses, firstRunUrl } = running;
    const { id: clusterId, name: clusterName } = foundation.cluster;
    logger.info(
      {
        version,
        clusterId,
        clusterName,
        ...addresses,
        ...(firstRunUrl === undefined ? {} : { firstRunUrl }),
      },
      'controller started',
    );
    return { ...running, stop: () => stops.stop() };
  } catch (error) {
    await stops.stop();
    throw error;
  }
}
