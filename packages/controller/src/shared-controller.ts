import { hostname } from 'node:os';
import { builtinBlueprintsDir, ShoalError, type ShutdownStack, version } from '@shoal/common';
import type { EtcdSettings } from './base/config/store-settings.js';
import { ClusterClock } from './base/election/cluster-clock.js';
import { Election } from './base/election/election.js';
import { ElectionKeys, type MemberRecord } from './base/election/election-keys.js';
import { Heartbeats } from './base/election/heartbeats.js';
import { health } from './base/etcd/index.js';
import type { Leadership } from './base/roster/leadership.js';
import type { ControllerConfig } from './config.js';
import { configFormat } from './config.js';
import type { RunningController } from './controller.js';
import { addressesOf } from './fleet/takeover/own-place.js';
import { type Foundation, openFoundation, type Setup } from './foundation.js';
import { joinCluster, waitForEtcd } from './join-cluster.js';
import { type Leading, lead } from './lead.js';
import type { Servers } from './open-servers.js';
import { ConsoleAddress } from './people/access/console-address.js';
import { AdminCredentialsKeeper } from './people/cli-login/admin-credentials.js';
import { CommandAddresses } from './people/cli-login/command-addresses.js';
import { preloadBlueprints } from './records/blueprints/blueprint-library.js';
import { loadCaRenewal } from './records/cluster/ca-renewal.js';
import { prepareSharedStore } from './recovery/backup/shared-store.js';
import { watchEtcd } from './serve/status/watch-etcd.js';
import { serveAsFollower } from './serve-as-follower.js';
import { usesTls } from './surroundings.js';

/** Lifetime of a controller's lease in etcd. See docs/internals/decisions/0038. */
const leaseS = 5;
/** How often a follower checks whether the leader has revoked its admin credentials, ms. */
const credentialsMs = 5000;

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

function describeSelf({ config, now }: Setup, name: string, id: string): MemberRecord {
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
  foundation: Foundation,
  election: Election,
  stops: ShutdownStack,
): Promise<string> {
  const { config, servers, logger } = foundation;
  const commandAddresses = new CommandAddresses({ ...config.grpc, listen: servers.addresses.grpc }, election);
  const keeper = new AdminCredentialsKeeper({ ...foundation, commandAddresses });
  const path = await waitForEtcd(foundation, () => keeper.keep());
  let keeping: Promise<unknown> | undefined;
  const timer = setInterval(() => {
    if (election.isLeading() || election.storeProblem() !== undefined) return;
    keeping = loadCaRenewal(foundation)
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

/** Starts a controller on etcd. Resolves when it leads or follows. */
export async function startSharedController(
  given: Setup,
  settings: EtcdSettings,
  stops: ShutdownStack,
): Promise<RunningController> {
  const { config, options, logger } = given;
  const name = config.name ?? hostname();
  const clock = new ClusterClock(name, options.hostClock ?? Date.now);
  const setup = { ...given, now: options.now ?? (() => clock.now()) };
  const { id, client, store, cluster, checkCluster } = await joinCluster(setup, settings, stops);
  const self = describeSelf(setup, name, id);
  let leading: Leading | undefined;
  const startLeading = async (leadership: Leadership, termStops: ShutdownStack): Promise<void> => {
    await checkCluster();
    await prepareSharedStore(leadership.store, config.dataDir, logger, setup.now());
    leading = await lead(foundation, leadership, termStops);
    termStops.add('leading', () => {
      leading = undefined;
    });
    logger.info({ controller: name, firstRunUrl: leading.firstRunUrl }, 'this controller leads');
  };
  await preloadBlueprints(builtinBlueprintsDir(), config.blueprints);
  const electionKeys = new ElectionKeys(client);
  const ttlS = options.electionLeaseS ?? leaseS;
  const election = new Election({ electionKeys, self, ttlS, checkCluster, lead: startLeading, logger });
  await waitForEtcd(setup, () => election.look());
  const shared = {
    roster: election,
    etcdHealth: watchEtcd(() => health(client, setup.now()), election, stops),
  };
  const etcdId = async () => (await client.read({ from: client.keys.full('') }, 0)).header.cluster;
  const foundation = await openFoundation({ ...setup, ...shared, etcdId, store, cluster }, stops);
  serveAsFollower(foundation, shared);
  const { peers, addresses, consoleCertificate } = foundation.servers;
  if (peers !== undefined) await stops.start('greetings', new Heartbeats({ peers, election, clock, logger }));
  election.describe({ ...addressesOfSelf(config, addresses), startedAt: setup.now() });
  const credentialsFile = await keepCredentials(foundation, election, stops);
  stops.add('election', () => election.stop());
  const ended = election.run().finally(() => void stops.stop());
  await Promise.race([settled(election, options.signal), ended]);
  const led = (): Leading => {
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
