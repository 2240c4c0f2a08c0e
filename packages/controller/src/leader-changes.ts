import { builtinBlueprintsDir, type SerialQueue } from '@shoal/common';
import { AdminLockouts, type AdminLockoutsDeps } from './changes/admin-lockouts.js';
import { usedBlueprints } from './changes/blueprint-changes.js';
import { Commits } from './changes/commits.js';
import { Creations } from './changes/creations.js';
import { ServiceEdits } from './changes/edits/service-edits.js';
import { ImageArchives } from './changes/images/archives.js';
import { ImagePins } from './changes/images/image-pins.js';
import { LossDetector } from './changes/loss-detector.js';
import { AbsenceTracker } from './changes/placement/absence-tracker.js';
import { Placer } from './changes/placement/placer.js';
import { ReleaseHistory } from './changes/releases/release-history.js';
import { Replacements } from './changes/renames/replacements.js';
import { createDisclose } from './changes/scopes/disclose.js';
import { Scopes } from './changes/scopes/scopes.js';
import { SpecChanges } from './changes/spec-changes.js';
import { SpecChecker } from './changes/spec-checker.js';
import { SpecPlanner } from './changes/spec-planner.js';
import { SpecResolver } from './changes/spec-resolver.js';
import { UploadCatalog } from './changes/uploads/catalog.js';
import { Releases } from './changes/uploads/releases.js';
import type { UploadReplicas } from './changes/uploads/replicas.js';
import { WayBack } from './changes/way-back/way-back.js';
import type { CertificateDelivery } from './fleet/certificate-delivery/certificate-delivery.js';
import type { ClusterFirewall } from './fleet/firewall/cluster-firewall.js';
import { PortChanges } from './fleet/firewall/port-changes.js';
import type { GrowthGate } from './fleet/license/growth-gate.js';
import type { LicenseKeeper } from './fleet/license/license-keeper.js';
import type { DrainRequests } from './fleet/nodes/drain-requests.js';
import type { Nodes } from './fleet/nodes/nodes.js';
import type { Targets } from './fleet/nodes/targets.js';
import type { Rollouts } from './fleet/rollout/rollouts.js';
import type { TaskRuns } from './fleet/tasks/task-runs.js';
import type { GossipDeps, LeaderGossip } from './leader-gossip.js';
import type { Watcher } from './observe/watch/watcher.js';
import { createAuditLog } from './records/audit/audit.js';
import { BlueprintLibrary } from './records/blueprints/blueprint-library.js';
import type { CertificateStore } from './records/certificates/certificate-store.js';
import type { ClusterDefaults } from './records/cluster/cluster-defaults.js';
import type { Manifests } from './records/manifests/manifests.js';
import type { Revisions } from './records/manifests/revisions.js';
import type { KeySetStore } from './records/signing-keys/key-set-store.js';
import type { Disclose } from './records/vault/disclosure.js';
import { SecretHistory } from './records/vault/secret-history.js';
import type { SecretsInUse, Vault } from './records/vault/vault.js';

export interface ChangeDeps extends GossipDeps, LeaderGossip {
  /** Where root adds packages and images. Default: the installation's. */
  readonly repository?: string | undefined;
  readonly uploadReplicas: UploadReplicas;
  readonly logs: AdminLockoutsDeps['logs'];
}

interface ChangeParts {
  readonly revisions: Revisions;
  readonly manifests: Manifests;
  readonly targets: Targets;
  readonly drains: DrainRequests;
  readonly nodes: Nodes;
  readonly rollouts: Rollouts;
  readonly queue: SerialQueue;
  readonly vault: Vault;
  readonly certificateStore: CertificateStore;
  readonly keySetStore: KeySetStore;
  readonly certificateDelivery: CertificateDelivery;
  readonly license: LicenseKeeper;
  readonly growth: GrowthGate;
  readonly taskRuns: TaskRuns;
  readonly watcher: Watcher;
  readonly firewall: ClusterFirewall;
  readonly defaults: ClusterDefaults;
}

/** What checks, plans and commits a change of the spec. */
export interface ChangeModules {
  readonly absences: AbsenceTracker;
  readonly placer: Placer;
  readonly resolver: SpecResolver;
  readonly wayBack: WayBack;
  readonly checker: SpecChecker;
  readonly planner: SpecPlanner;
  readonly specChanges: SpecChanges;
  readonly serviceEdits: ServiceEdits;
  readonly library: BlueprintLibrary;
  readonly secretsInUse: () => Promise<SecretsInUse>;
  readonly secretHistory: SecretHistory;
  readonly scopes: Scopes;
  readonly disclose: Disclose;
  readonly archives: ImageArchives;
  readonly uploadCatalog: UploadCatalog;
}

/** Connects the changes of the spec to nodes, revisions and rollouts. */
export function createChanges(deps: ChangeDeps, parts: ChangeParts): ChangeModules {
  const { config, store, cluster, membership, logger, now } = deps;
  const { revisions, manifests, targets, drains, nodes, rollouts, queue, vault, certificateStore } = parts;
  const { keySetStore, certificateDelivery, license, growth, taskRuns, watcher, firewall, defaults } = parts;
  const { apply } = defaults;
  const scopes = new Scopes({ manifests, nodes, targets, rollouts, vault, certificateStore });
  const library = new BlueprintLibrary({
    store,
    builtin: builtinBlueprintsDir(),
    directories: config.blueprints,
    used: () => usedBlueprints(rollouts.versions.latest, manifests),
    checkScope: (name, actor) => scopes.checkBlueprint(name, actor),
    queue,
    now,
  });
  const portChanges = new PortChanges({ firewall, nodes });
  const losses = new LossDetector({
    adminLockouts: new AdminLockouts({ logs: deps.logs, nodes, now }),
    portChanges,
    rollouts,
    revisions,
    manifests,
    nodes,
    unconfirmed: apply.unconfirmed,
  });
  const secretsInUse = (): Promise<SecretsInUse> => {
    const inUse = [rollouts.versions.wanted, ...rollouts.versions.goodRevisions].filter(
      (revision) => revision > 0,
    );
    return Promise.all(inUse.map(async (revision) => (await manifests.content(revision)).secrets));
  };
  const creations = new Creations({ vault, secretsInUse, certificateStore, library, scopes, logger });
  const absences = new AbsenceTracker({ nodes, membership, monotonic: () => performance.now() });
  const placer = new Placer({ nodes, drains, absences, rollouts, manifests });
  const disclose = createDisclose({ vault, scopes, audit: createAuditLog(store), now });
  const archives = new ImageArchives(deps.repository);
  const imagePins = new ImagePins({ archives, ...config.images, proxy: config.proxy });
  const history = new ReleaseHistory({ store, rollouts, manifests });
  const secretHistory = new SecretHistory(revisions);
  const serviceEdits = new ServiceEdits({ store, revisions, manifests, rollouts, nodes });
  const wayBack = new WayBack({
    serviceEdits,
    history,
    taskRuns,
    rollouts,
    revisions,
    manifests,
    vault,
    secretHistory,
  });
  const resolver = new SpecResolver({ wayBack, placer, imagePins, nodes, rollouts, manifests, disclose });
  const uploadCatalog = new UploadCatalog({
    store,
    revisions,
    manifests,
    rollouts,
    nodes,
    targets,
    resolver,
  });
  const releases = new Releases({ ...deps, uploadCatalog, manifests, rollouts });
  const checker = new SpecChecker({
    replacements: new Replacements({ nodes, drains, manifests, history }),
    clusterName: cluster.name,
    manifests,
    revisions,
    nodes,
    rollouts,
    vault,
    certificateStore,
    now,
    license,
    growth,
    releases,
    blueprints: () => library.current(),
    releasedHashes: () => library.releasedHashes(),
    isKept: (blueprint) => apply.keepBlueprints && library.isBuiltin(blueprint),
  });
  const planner = new SpecPlanner({
    portChanges,
    serviceEdits,
    releases,
    taskRuns,
    watcher,
    resolver,
    certificateDelivery,
    losses,
    wayBack,
    checker,
    revisions,
    manifests,
    targets,
    nodes,
    rollouts,
    creations,
    scopes,
    vault,
    library,
    drains,
  });
  const commits = new Commits({
    resolver,
    creations,
    losses,
    wayBack,
    scopes,
    revisions,
    manifests,
    rollouts,
    keySetStore,
    nodes,
    logger,
    now,
  });
  const specChanges = new SpecChanges({
    serviceEdits,
    releases,
    checker,
    resolver,
    commits,
    creations,
    scopes,
    revisions,
    manifests,
    rollouts,
    vault,
    library,
    queue,
  });
  return {
    absences,
    placer,
    resolver,
    wayBack,
    checker,
    planner,
    specChanges,
    serviceEdits,
    library,
    secretsInUse,
    secretHistory,
    scopes,
    disclose,
    archives,
    uploadCatalog,
  };
}
