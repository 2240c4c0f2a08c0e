import {
  type ClockReading,
  ignoreDiskFull,
  SerialQueue,
  type ShutdownStack,
  type SpecContent,
  type TrustedLicenseKeys,
} from '@shoal/common';
import type { Store } from './base/store/store.js';
import { NodeChanges } from './changes/node-changes.js';
import { CertificateDelivery } from './fleet/certificate-delivery/certificate-delivery.js';
import { ClusterFirewall } from './fleet/firewall/cluster-firewall.js';
import { GossipKeys } from './fleet/gossip-keys/gossip-keys.js';
import { openClusterLicense } from './fleet/license/cluster-license.js';
import type { GrowthGate } from './fleet/license/growth-gate.js';
import type { Leases } from './fleet/license/leases.js';
import type { LicenseKeeper } from './fleet/license/license-keeper.js';
import { DrainRequests } from './fleet/nodes/drain-requests.js';
import { EventBus } from './fleet/nodes/event-bus.js';
import { Nodes } from './fleet/nodes/nodes.js';
import type { PauseReasons } from './fleet/nodes/pause-reasons.js';
import { Targets } from './fleet/nodes/targets.js';
import { readClocks } from './fleet/rollout/clock.js';
import { RolloutDriver } from './fleet/rollout/driver.js';
import { Rollouts } from './fleet/rollout/rollouts.js';
import { StepEvents } from './fleet/rollout/step-events.js';
import { DataCopies } from './fleet/tasks/data-copies.js';
import { migrations } from './fleet/tasks/rollout-tasks.js';
import { TaskReports } from './fleet/tasks/task-reports.js';
import { TaskRuns } from './fleet/tasks/task-runs.js';
import { Trials } from './fleet/tasks/trials.js';
import { type ChangeDeps, type ChangeModules, createChanges } from './leader-changes.js';
import { createEnrollment } from './leader-enrollment.js';
import { Watcher } from './observe/watch/watcher.js';
import type { Enrollment } from './people/enroll/enrollment.js';
import { NodeMoves } from './people/enroll/node-moves.js';
import { Readmissions } from './people/enroll/readmissions.js';
import { Tokens } from './people/enroll/tokens.js';
import { CertificateStore } from './records/certificates/certificate-store.js';
import { ClusterDefaults } from './records/cluster/cluster-defaults.js';
import { asWritten, Manifests } from './records/manifests/manifests.js';
import { Revisions } from './records/manifests/revisions.js';
import { KeySetStore } from './records/signing-keys/key-set-store.js';
import { Vault } from './records/vault/vault.js';
import { Maintenance } from './upkeep/maintenance/maintenance.js';

export interface CoreDeps extends ChangeDeps {
  /** Keys of trusted vendors. */
  readonly trustedLicenseKeys: TrustedLicenseKeys;
  /** Reads the host's clocks. */
  readonly readClock: () => ClockReading;
  /** See `GossipKeys`. */
  readonly gossipKeySettleMs?: number | undefined;
}

/** Nodes, revisions and rollouts. They need each other, so they are wired by hand. */
export interface CoreModules extends ChangeModules {
  readonly defaults: ClusterDefaults;
  readonly events: EventBus;
  readonly revisions: Revisions;
  readonly manifests: Manifests;
  readonly targets: Targets;
  readonly drains: DrainRequests;
  readonly nodes: Nodes;
  readonly holds: PauseReasons;
  readonly store: Store;
  /** Commits, rollouts and changes of nodes run here, one at a time. */
  readonly queue: SerialQueue;
  readonly license: LicenseKeeper;
  readonly leases: Leases;
  readonly growth: GrowthGate;
  readonly tokens: Tokens;
  readonly gossipKeys: GossipKeys;
  readonly enrollment: Enrollment;
  readonly moves: NodeMoves;
  readonly readmissions: Readmissions;
  readonly stepEvents: StepEvents;
  readonly rollouts: Rollouts;
  readonly taskRuns: TaskRuns;
  readonly taskReports: TaskReports;
  readonly dataCopies: DataCopies;
  readonly driver: RolloutDriver;
  readonly firewall: ClusterFirewall;
  readonly watcher: Watcher;
  readonly maintenance: Maintenance;
  readonly nodeChanges: NodeChanges;
  readonly vault: Vault;
  readonly certificateStore: CertificateStore;
  readonly keySetStore: KeySetStore;
  readonly certificateDelivery: CertificateDelivery;
}

/** Reads the state from the store and continues from there. */
export async function openCore(deps: CoreDeps, stops: ShutdownStack): Promise<CoreModules> {
  const { config, store, cluster, membership, sealingKey, logger, now } = deps;
  const events: EventBus = new EventBus(() => nodes.places().length);
  stops.add('events', () => events.close());
  const revisions = new Revisions(store);
  const manifests = new Manifests(store, revisions, {
    id: cluster.id,
    privateKeyPem: cluster.signingKey.privateKeyPem,
  });
  const targets = new Targets();
  await targets.load(store);
  const drains = new DrainRequests(store);
  await drains.load();
  // Views of nodes include their targets.
  for (const revision of targets.revisions()) await manifests.prepare(revision);
  const vault = await Vault.open({ store, dataDir: config.dataDir, now });
  if (vault.problem !== undefined) logger.error({ err: vault.problem }, "secrets can't be decrypted or set");
  const certificateStore = await CertificateStore.open({ store, sealingKey, now });
  const keySetStore = await KeySetStore.open({ store, sealingKey, now });
  const nodes = new Nodes({ store, targets, drains, manifests, vault, membership, events, logger, now });
  await nodes.start();
  stops.add('nodes', () => nodes.stop());
  const readmissions = new Readmissions({ store, nodes, logger, now });
  await readmissions.afterOutage();
  const certificateDelivery = new CertificateDelivery({
    ...deps,
    clusterId: cluster.id,
    clusterName: cluster.name,
    sealingKey,
    certificateStore,
    keySetStore,
    nodes,
    targets,
    manifests,
  });
  stops.add('certificate delivery', () => certificateDelivery.stop());
  const { holds } = nodes;
  const isShared = deps.roster !== undefined;
  // The license is first checked before there are rollouts.
  let contents = (): SpecContent[] => [];
  const fleet = () => ({ places: nodes.places(), contents: contents() });
  const { license, leases, growth } = await openClusterLicense({ ...deps, isShared, nodes, fleet, events });
  stops.add('license', () => license.stop());
  const tokens = new Tokens(store, { id: cluster.id, caFingerprint: cluster.authority.fingerprint }, now);
  const gossipKeys = new GossipKeys({
    holds,
    keyStore: deps.keyStore,
    encrypted: config.gossip.encrypt,
    membership,
    nodes,
    events,
    logger,
    now,
    ...(deps.gossipKeySettleMs === undefined ? {} : { settleMs: deps.gossipKeySettleMs }),
  });
  const stepEvents = new StepEvents(store, logger);
  stops.add('step events', () => stepEvents.stop());
  stops.add('gossip keys', () => gossipKeys.stop());
  const queue = new SerialQueue();
  const defaults = new ClusterDefaults({
    store,
    configured: config.apply,
    specified: async () =>
      rollouts.versions.wanted > 0
        ? (await manifests.content(rollouts.versions.wanted)).spec.network?.privateAddresses
        : undefined,
  });
  await defaults.load();
  const { apply } = defaults;
  const rollouts: Rollouts = new Rollouts({
    store,
    revisions,
    manifests,
    targets,
    nodes,
    holds,
    stepEvents,
    events,
    queue,
    limit: apply.parallelRollouts,
    waitsForMaintenance: (state) => maintenance.holdsUp(state),
    logger,
  });
  contents = () =>
    [rollouts.versions.goodContent, manifests.prepared(rollouts.versions.wanted)].flatMap((content) =>
      content ? asWritten(content) : [],
    );
  const moves = new NodeMoves({ ...deps, nodes, growth, license, manifests, targets, rollouts });
  const strictness = { changedAnswers: apply.changedAnswers, brokenAnswers: apply.brokenAnswers };
  const maintenance: Maintenance = new Maintenance({
    ...deps,
    nodes,
    drains,
    rollouts,
    queue,
    strictness,
    askBalancers: (service, period) => watcher.atBalancers(rollouts.versions.lastSuccess, service, period),
  });
  const watcher: Watcher = new Watcher({
    nodes,
    manifests,
    rollouts,
    queue,
    strictness,
    brokenCallers: apply.brokenCallers,
    restoresApplications: apply.restoreApplications,
    restore: (undo) => changes.specChanges.undo(undo),
    wake: () => driver.wake(),
    logger,
    now,
  });
  nodes.offers.gateWith((part, manifest, changed) => watcher.gate(part, manifest, changed));
  const taskRuns = new TaskRuns(store, () =>
    [
      manifests.spec(rollouts.versions.wanted),
      rollouts.versions.goodContent?.spec,
      manifests.spec(rollouts.versions.latest),
    ].flatMap((spec) => spec ?? []),
  );
  await taskRuns.load();
  const turnSince = (name: string, service: string): number => {
    const rollout = rollouts.versions.rolloutOf(service) ?? rollouts.current.at(-1);
    return rollout?.nodes.find(({ node }) => node === name)?.startedAt ?? rollout?.startedAt ?? 0;
  };
  const dataCopies = new DataCopies({ nodes, rollouts });
  const trials = new Trials({
    dataCopies,
    isConnected: (node) => nodes.connection(node) !== null,
    now,
  });
  const taskReports = new TaskReports({
    taskRuns,
    nodes,
    targets,
    manifests,
    rollouts,
    dataCopies,
    trials,
    turnSince,
    now,
  });
  const driver = new RolloutDriver({
    migrated: migrations(manifests, taskRuns),
    takeBack: (change) => changes.specChanges.takeBack(change),
    recheck: async (revision) =>
      changes.checker.checkStored(
        asWritten(await manifests.content(revision)),
        await revisions.record(revision),
      ),
    watcher,
    holds,
    rollouts,
    revisions,
    manifests,
    targets,
    nodes,
    queue,
    logger,
    clocks: () => readClocks(now),
  });
  // Rollouts may be waiting for a node of a run.
  maintenance.onEvent(() => driver.wake());
  const firewall = new ClusterFirewall({ store, nodes, targets, manifests, rollouts, logger });
  const changes: ChangeModules = createChanges(deps, {
    revisions,
    manifests,
    targets,
    drains,
    nodes,
    rollouts,
    queue,
    vault,
    certificateStore,
    keySetStore,
    certificateDelivery,
    license,
    growth,
    taskRuns,
    watcher,
    firewall,
    defaults,
  });
  const nodeChanges = new NodeChanges({
    nodes,
    absences: changes.absences,
    logger,
    drains,
    gossipKeys,
    rotateOnRemoval: config.gossip.rotateOnRemoval,
    queue,
    now,
  });
  const enrollment = createEnrollment(deps, {
    nodes,
    nodeChanges,
    leases,
    growth,
    tokens,
    gossipKeys,
    rollouts,
    manifests,
    contents,
  });
  stops.add('rollouts', () => driver.stop());
  await driver.start();
  stops.add('firewall', () => firewall.stop());
  await firewall.start();
  stops.add('maintenance', () => maintenance.stop());
  await maintenance.open();
  gossipKeys.start();
  await tokens.prune().catch(ignoreDiskFull);
  return {
    ...changes,
    defaults,
    events,
    revisions,
    manifests,
    targets,
    drains,
    nodes,
    holds,
    store,
    queue,
    license,
    leases,
    growth,
    tokens,
    gossipKeys,
    enrollment,
    moves,
    readmissions,
    stepEvents,
    rollouts,
    taskRuns,
    taskReports,
    dataCopies,
    driver,
    firewall,
    watcher,
    maintenance,
    nodeChanges,
    vault,
    certificateStore,
    keySetStore,
    certificateDelivery,
  };
}
