import { hostname } from 'node:os';
import { builtinBlueprintsDir, ShoalError, type ShutdownStack, version } from '@shoal/common';
import type { EtcdSettings } from './base/config/store-settings.js';
import { ClusterClock } from './base/election/cluster-clock.js';
import { Election } from './base/election/election.js';
import { ElectionKeys, type MemberRecord } from './base/election/election-keys.js';
import { Heartbeats } from './base/election/heartbeats.js';
import { health } from './base/etcd/index.js';
import type { Leadership } from './base/roster/leadership.js';
import { type ControllerConfig, configFormat, type StartContext } from './config.js';
import { joinCluster, waitForEtcd } from './etcd-join.js';
import { addressesOf } from './fleet/takeover/own-place.js';
import { type RunningController, type RunningLeader, startLeader } from './leader.js';
import { addExportMetrics } from './observe/export/feature.js';
import { ConsoleAddress, usesTls } from './people/access/console-address.js';
import { AdminCredentialsKeeper } from './people/cli-login/admin-credentials.js';
import { CommandAddresses } from './people/cli-login/command-addresses.js';
import { openProcessModules, type ProcessModules } from './process-modules.js';
import type { Servers } from './process-ports.js';
import { preloadBlueprints } from './records/blueprints/blueprint-library.js';
import { loadCaRenewal } from './records/cluster/ca-renewal.js';
import { prepareSharedStore } from './recovery/backup/shared-store.js';
import { addControllersMetrics } from './serve/api/controllers-metrics.js';
import { registryWithProcessMetrics } from './serve/api/process-metrics.js';
import { createFollowerLink } from './serve/link/follower-link.js';
import { listControllers, type SharedControllers } from './serve/status/controllers.js';
import { watchEtcd } from './serve/status/watch-etcd.js';

/** Lifetime of a controller's lease in etcd. See docs/internals/decisions/0038. */
const leaseS = 5;
/** How often a follower checks whether the leader has revoked its admin credentials, ms. */
const credentialsMs = 5000;

/** Starts a controller on etcd. Resolves when it leads or follows. */
export async function startEtcdController(
  initial: StartContext,
  settings: EtcdSettings,
  stops: ShutdownStack,
): Promise<RunningController> {
  const { config, options, logger } = initial;
  const name = config.name ?? hostname();
  const clock = new ClusterClock(name, options.hostClock ?? Date.now);
  const context = { ...initial, now: options.now ?? (() => clock.now()) };
  const { id, client, store, cluster, checkCluster } = await joinCluster(context, settings, stops);
  const self = describeSelf(context, name, id);
  let leading: RunningLeader | undefined;
  const startLeading = async (leadership: Leadership, termStops: ShutdownStack): Promise<void> => {
    await checkCluster();
    await prepareSharedStore(leadership.store, config.dataDir, logger, context.now());
    leading = await startLeader(modules, leadership, termStops);
    termStops.add('leading', () => {
      leading = undefined;
    });
    logger.info({ controller: name, firstRunUrl: leading.firstRunUrl }, 'this controller leads');
  };
  await preloadBlueprints(builtinBlueprintsDir(), config.blueprints);
  const electionKeys = new ElectionKeys(client);
  const ttlS = options.electionLeaseS ?? leaseS;
  const election = new Election({ electionKeys, self, ttlS, checkCluster, lead: startLeading, logger });
  await waitForEtcd(context, () => election.look());
  const shared = {
    roster: election,
    etcdHealth: watchEtcd(() => health(client, context.now()), election, stops),
  };
  const etcdId = async () => (await client.read({ from: client.keys.full('') }, 0)).header.cluster;
  const modules = await openProcessModules({ ...context, ...shared, etcdId, store, cluster }, stops);
  serveAsFollower(modules, shared);
  const { peers, addresses, consoleCertificate } = modules.servers;
  if (peers !== undefined)
    await stops.start('heartbeats', new Heartbeats({ peers, election, clock, logger }));
  election.describe({ ...addressesOfSelf(config, addresses), startedAt: context.now() });
  const credentialsFile = await keepCredentials(modules, election, stops);
  stops.add('election', () => election.stop());
  const ended = election.run().finally(() => void stops.stop());
  await Promise.race([settled(election, options.signal), ended]);
  const led = (): RunningLeader => {
    if (leading === undefined) throw new ShoalError('internal', `Controller ${name} doesn't lead`);
    return leading;
  };
  return {
    config,
    cluster,
    credentialsFile,
    roster: election,
    ended,
    get isLeading() {
      return leading !== undefined;
    },
    get parts() {
      return led().parts;
    },
    get firstRunUrl() {
      return leading?.firstRunUrl;
    },
    get addresses() {
      return leading?.addresses ?? { ...addresses, gossip: config.gossip.listen };
    },
    reload: () => (leading ?? consoleCertificate).reload(),
    stop: () => stops.stop(),
  };
}

function addressesOfSelf(
  { grpc, gossip, http }: ControllerConfig,
  bound: Servers['addresses'],
): Pick<MemberRecord, 'grpc' | 'gossip' | 'url'> {
  return {
    grpc: addressesOf(bound.grpc, grpc.advertise),
    gossip: addressesOf(gossip.listen, [gossip.advertise ?? []].flat()),
    url: new ConsoleAddress({ ...http, listen: bound.http, tls: usesTls(http) }).url,
  };
}

function describeSelf({ config, now }: StartContext, name: string, id: string): MemberRecord {
  const addresses = addressesOfSelf(config, { grpc: config.grpc.listen, http: config.http.listen });
  return {
    name,
    id,
    host: hostname(),
    version,
    ...addresses,
    startedAt: now(),
    clockOffsetMs: 0,
    settings: configFormat.digests(config),
  };
}

/** Keeps the CA and `admin-credentials.json` valid while another controller leads. Returns its path. */
async function keepCredentials(
  modules: ProcessModules,
  election: Election,
  stops: ShutdownStack,
): Promise<string> {
  const { config, servers, logger } = modules;
  const commandAddresses = new CommandAddresses({ ...config.grpc, listen: servers.addresses.grpc }, election);
  const keeper = new AdminCredentialsKeeper({ ...modules, commandAddresses });
  const path = await waitForEtcd(modules, () => keeper.keep());
  let keeping: Promise<unknown> | undefined;
  const timer = setInterval(() => {
    if (election.isLeading() || election.storeProblem() !== undefined) return;
    keeping = loadCaRenewal(modules)
      .then(() => keeper.keep())
      .catch((err: unknown) => logger.error({ err }, 'admin credentials not renewed'));
  }, credentialsMs);
  stops.add('admin credentials', async () => {
    clearInterval(timer);
    if (election.storeProblem() === undefined) await keeping;
  });
  return path;
}

function settled(election: Election, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve) => {
    const remove = election.onChange(() => {
      if (!election.isSettled) return;
      remove();
      resolve();
    });
    if (signal?.aborted) resolve();
    signal?.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** Sets what this controller answers to agents, to Prometheus and about the controllers while it doesn't lead. */
function serveAsFollower(modules: ProcessModules, shared: SharedControllers): void {
  const { follower } = modules.servers;
  const registry = registryWithProcessMetrics();
  addControllersMetrics(registry, shared);
  addExportMetrics(registry, modules.exports);
  modules.exports.useMetrics(() => registry.getMetricsAsJSON());
  follower.metrics = registry;
  follower.link = createFollowerLink(modules);
  follower.list = () => listControllers(shared);
}
