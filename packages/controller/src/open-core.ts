import {
  builtinBlueprintsDir,
  type ClockReading,
  type Logger,
  loadTrustedLicenseKeys,
  type Parts,
  packageKeysFile,
  problemsError,
  readClock,
  ShoalError,
  stagedDirectory,
  version,
} from '@shoal/common';
import { configFileOf } from './base/config/config.js';
import type { Leadership } from './base/roster/leadership.js';
import { ImageArchives } from './changes/images/archives.js';
import { listArchives } from './changes/images/list-archives.js';
import { InstanceMover } from './changes/instance-mover.js';
import { createTakeover } from './create-takeover.js';
import { clusterBans } from './edge/bans/cluster-bans.js';
import { UnderAttack } from './edge/under-attack/under-attack.js';
import { NodeNeeds } from './fleet/certificate-delivery/node-needs.js';
import { SigningKeys } from './fleet/key-rotation/signing-keys.js';
import { LiveTraffic } from './fleet/nodes/live-traffic.js';
import { RevisionKeeper } from './fleet/rollout/revision-keeper.js';
import type { Foundation } from './foundation.js';
import { openLeaderBase } from './leader-base.js';
import { Alerts } from './observe/alerts/alerts.js';
import { createReceivers } from './observe/alerts/delivery/create-receiver.js';
import { Timeline } from './observe/timeline/timeline.js';
import { CanaryComparison } from './observe/watch/canary-traffic.js';
import { openAccess } from './open-access.js';
import { openCertificates, revisionsInUse } from './open-certificates.js';
import type { GrpcServerComponents } from './open-grpc-server.js';
import { pauseOnLapse } from './pause-on-lapse.js';
import { AuditKeeper } from './records/audit/audit-keeper.js';
import type { BlueprintLibrary } from './records/blueprints/blueprint-library.js';
import { openSealingKey } from './records/vault/sealing-key.js';
import { Backups } from './recovery/backup/backups.js';
import { ControllerChanges } from './recovery/moving/controller-changes.js';
import { Recovery } from './recovery/recovery.js';
import { addAccessMetrics } from './serve/api/access-metrics.js';
import { addAuditMetrics } from './serve/api/audit-metrics.js';
import { addCertificateMetrics } from './serve/api/certificate-metrics.js';
import { addControllersMetrics } from './serve/api/controllers-metrics.js';
import { addExportMetrics } from './serve/api/export-metrics.js';
import { addHostMetrics } from './serve/api/host-metrics.js';
import { createMetrics, type Metrics } from './serve/api/metrics.js';
import { addUnderAttackMetrics } from './serve/api/under-attack-metrics.js';
import { createDispatcher } from './serve/operations/dispatcher.js';
import type { OperationParts } from './serve/operations/parts.js';
import { ClusterStatus } from './serve/status/cluster-status.js';
import { listControllers, soleController } from './serve/status/controllers.js';
import { hostConditions } from './serve/status/host-conditions.js';
import { balancingOf } from './serve/status/service-backends.js';
import { Services } from './serve/status/services.js';
import { openState } from './state.js';
import { Additions } from './upkeep/additions/additions.js';
import { sshTools } from './upkeep/additions/ssh-tools.js';
import { HostChecks } from './upkeep/host-check/host-checks.js';
import { openNames } from './upkeep/names/open-names.js';
import { Packages } from './upkeep/packages/packages.js';
import { SystemUpdates } from './upkeep/system-update/system-updates.js';
import { controllerHost } from './upkeep/upgrade/controller-host.js';
import { Upgrades } from './upkeep/upgrade/upgrades.js';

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

/** The controller without its servers. */
export interface Core extends Omit<GrpcServerComponents, 'config' | 'servers'> {
  readonly timeline: Timeline;
  readonly parts: OperationParts;
  readonly additions: Additions;
  readonly metrics: Metrics;
  readonly auditKeeper: AuditKeeper;
}

/** A wall clock from a test is assumed to be correct. */
function clockOf({ options, now }: Foundation): () => ClockReading {
  return options.now === undefined
    ? () => ({ ...readClock(), wall: now() })
    : () => ({ wall: now(), bootId: 'test', bootTime: now() });
}

/** Opens the state and the operations on it, from what is in the store. */
export async function openCore(foundation: Foundation, leadership: Leadership, stops: Parts): Promise<Core> {
  const { config, options, cluster, roster, logger, now } = foundation;
  const { store, chain, membership, keyStore, bans } = await openLeaderBase(foundation, leadership, stops);
  const { dataDir, retention } = config;
  const startedAt = now();
  const blueprintDirs = { builtin: builtinBlueprintsDir(), directories: config.blueprints };
  const { logs, stats, traffic } = foundation.history.lead();
  const auditKeeper = new AuditKeeper({
    ...config.audit,
    store,
    chain,
    retention: retention.audit,
    logger,
    now,
  });
  await stops.start('audit', auditKeeper);
  const state = await openState(
    {
      config,
      blueprintDirs,
      repository: options.packageDirectories?.repository,
      store,
      cluster,
      membership,
      keyStore,
      ...(options.gossipKeySettleMs === undefined ? {} : { gossipKeySettleMs: options.gossipKeySettleMs }),
      trustedLicenseKeys: options.trustedLicenseKeys ?? (await loadTrustedLicenseKeys()),
      readClock: clockOf(foundation),
      roster,
      logger,
      now,
    },
    stops,
  );
  foundation.sites.of = (node) => state.nodes.place(node)?.site;
  await checkBlueprints(state.library, logger);
  const timeline = await Timeline.open({
    ...state,
    store,
    membership,
    leader: roster?.self.name,
    retention: retention.events,
    logger,
    now,
  });
  stops.add('timeline', () => timeline.stop());
  state.maintenance.onEvent((event) => timeline.add(event));
  const recovery = await Recovery.open({ ...state, store, cluster, keyStore, timeline, logger, now });
  stops.add('recovery', () => recovery.stop());
  const takeover = await createTakeover({
    etcdId: foundation.etcdId,
    roster,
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
  const unsubscribe = roster?.onChange(() => takeover.followersChanged());
  stops.add('addresses of followers', () => unsubscribe?.());
  stops.add('pauses', pauseOnLapse(leadership, { ...state, membership, takeover }));
  const isPaused = () => takeover.role !== 'active' || state.holds.isHeld;
  const mover = new InstanceMover({
    ...state,
    isPaused: () => isPaused() || !leadership.isHeld(),
    logger,
    monotonic: () => performance.now(),
  });
  await stops.start('moves of instances', mover);
  state.watcher.start(() => isPaused() || !leadership.isHeld());
  stops.add('watch of changes', () => state.watcher.stop());
  const revisionKeeper = new RevisionKeeper({
    ...state,
    retention: retention.revisions,
    isPaused: () => isPaused() || !leadership.isHeld(),
    logger,
    now,
  });
  await stops.start('old revisions', revisionKeeper);
  const configFile = configFileOf(options);
  const backups = new Backups({ config, configFile, isPaused, store, cluster, timeline, logger, now });
  await stops.start('backups', backups);
  const sealingKey = await openSealingKey(dataDir, store);
  const packages = new Packages(options.packageDirectories);
  const archives = new ImageArchives(options.packageDirectories?.repository);
  const upgrades = new Upgrades({
    ...state,
    roster,
    store,
    timeline,
    host: controllerHost(),
    directory: stagedDirectory,
    keysFile: packageKeysFile,
    version,
    logger,
    now,
  });
  await upgrades.open();
  stops.add('upgrades', () => upgrades.stop());
  const { consoleCertificate } = foundation.servers;
  const access = await openAccess({
    roster,
    config,
    consoleCertificate,
    timeline,
    store,
    cluster,
    logger,
    now,
  });
  const { certificates, acme } = await openCertificates(
    { ...state, config, sealingKey, isPaused, timeline, logger, now },
    stops,
  );
  const signingKeys = new SigningKeys({
    ...state,
    needs: new NodeNeeds({ ...state, membership }),
    revisionsInUse: () => revisionsInUse(state),
    isPaused,
    timeline,
    logger,
    now,
  });
  await stops.start('signing keys', signingKeys);
  const underAttack = await UnderAttack.open({
    settings: config.underAttack,
    proxy: config.proxy,
    nodes: state.nodes,
    isPaused: () => isPaused() || !leadership.isHeld(),
    cluster,
    traffic,
    stats,
    timeline,
    store,
    logger: logger.child({ part: 'under-attack' }),
    now,
  });
  stops.add('under-attack mode', () => underAttack.stop());
  const alerts = new Alerts({
    ...state,
    signingKeys,
    certificates,
    underAttack,
    mover,
    balancing: async (recent) => {
      const { latest } = state.rollouts.head;
      if (latest === 0) return undefined;
      const content = await state.manifests.content(latest);
      return balancingOf({ ...content, nodes: state.nodes.views(), traffic: recent, metrics: [] });
    },
    isMuted: () => takeover.role !== 'active' || !leadership.isHeld(),
    settings: config.alerts,
    receivers: createReceivers(config.alerts.receivers, now, config.proxy),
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
  const additions: Additions = await Additions.open({
    sealingKey,
    createTools: (hostAccess) => sshTools(hostAccess, dispatcher),
    isPaused,
    store,
    timeline,
    logger,
    now,
  });
  const hosts = () => hostConditions(dataDir, membership, state.nodes, now());
  const shared = roster && { roster, etcdHealth: () => foundation.etcdHealth?.() };
  const list = () =>
    shared === undefined ? soleController(takeover.view(), config.name, startedAt) : listControllers(shared);
  const status = new ClusterStatus({
    ...state,
    listControllers: list,
    accessNotices: access.accessNotices,
    backups,
    hosts,
    auditKeeper,
    exports: foundation.exports,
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
    roster,
    status,
    listControllers: list,
    certificates,
    signingKeys,
    upgrades,
    packages,
    listImages: () => listArchives({ ...state, archives }),
    recovery,
    backups,
    controllerChanges: new ControllerChanges({
      ...foundation,

      tokens: state.tokens,
      backups,
      timeline,
      store,
    }),
    systemUpdates: new SystemUpdates({ ...state, now }),
    hostChecks: new HostChecks({
      ...state,
      cluster,
      config,
      membership,
      addresses: access.commandAddresses,
      packages,
      now,
    }),
    nodeNames: openNames({ ...state, ...cluster.signingKey, membership, timeline, logger }, stops),
    bans: clusterBans({ ...state, membership, bans }),
    canary: new CanaryComparison({ ...state, traffic, now }),
    services: new Services({ ...state, membership, stats, traffic, alerts, now }),
    membership,
    logs,
    stats,
    traffic,
    takeover,
    auditKeeper,
    acme,
    additions,
    underAttack,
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
    ...foundation.history.own,
    allStats: stats,
    alerts,
  });
  addControllersMetrics(metrics.registry, shared);
  addAuditMetrics(metrics.registry, auditKeeper);
  addCertificateMetrics(metrics.registry, certificates, now);
  addHostMetrics(metrics.registry, hosts);
  addAccessMetrics(metrics.registry, access.accessNotices);
  addExportMetrics(metrics.registry, foundation.exports);
  addUnderAttackMetrics(metrics.registry, underAttack);
  const exported = async () => [...(await metrics.registry.getMetricsAsJSON()), ...metrics.nodes.all()];
  stops.add('export of metrics', foundation.exports.useMetrics(exported));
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
    packages,
    archives,
    recovery,
    store,
    membership,
    dispatcher,
    takeover,
    additions,
    permit: leadership,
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
