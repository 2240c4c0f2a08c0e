import { Backoff, BanGossip, BanStore, kindOfService, type Logger, parseAddress } from '@shoal/common';
import type { GossipOptions } from '@shoal/gossip';
import type { AgentModules } from './agent-modules.js';
import { ClusterNode } from './cluster/cluster-node.js';
import { linkCalls } from './cluster/link/link-calls.js';
import { linkPackages } from './cluster/link/link-packages.js';
import { LocalFirewall } from './cluster/standalone/local-firewall.js';
import { Standalone } from './cluster/standalone/standalone.js';
import { Consumers } from './consumers/consumers.js';
import { SharedLimits } from './consumers/shared-limits.js';
import type { Converger } from './converge/converger.js';
import { createConverger } from './converge/create-converger.js';
import { originalNamesIn } from './converge/model/renames.js';
import { ReleaseRouter } from './converge/release/release-router.js';
import { createFirewall } from './create-firewall.js';
import { createNetwork } from './create-network.js';
import { gossipFacts, healthFacts, templateFacts } from './facts.js';
import { systemClock } from './host/clock.js';
import { runCommand } from './host/command.js';
import type { AgentConfig } from './host/config.js';
import type { DamageReport } from './host/damage-report.js';
import { writeMirrored } from './host/mirrored-file.js';
import { Membership } from './membership/membership.js';
import { Telemetry } from './observe/telemetry.js';
import { MemoryGuard } from './supervise/memory/memory-guard.js';
import { showActivity } from './supervise/systemctl.js';
import type { IdentityKeeper } from './trust/enroll/identity-keeper.js';
import { LeaseKeeper } from './trust/lease/lease-keeper.js';
import type { SecretStore } from './trust/secrets/secret-store.js';
import { HostNames } from './upkeep/names/host-names.js';
import { RestartWatch } from './upkeep/restarts/restart-watch.js';
import { isSystemService, managesHost } from './upkeep/system-update/systemd-host.js';

/** What the parts are created from. */
export interface AgentDeps {
  readonly config: AgentConfig;
  readonly logger: Logger;
  readonly secrets: SecretStore;
  readonly identity: IdentityKeeper;
  /** Address at which other nodes reach this one, host:port. */
  readonly address: string;
  /** Facts about this host. */
  readonly facts: Readonly<Record<string, string>>;
  readonly damage: DamageReport;
  /** The host:port at which this host reaches the agent's health address; empty if there is none. */
  readonly healthAddress: () => string;
}

/** Replacements for tests. */
export interface AgentTestHooks {
  readonly logger?: Logger;
  readonly createConverger?: typeof createConverger;
  readonly gossip?: Pick<GossipOptions, 'profile' | 'overrides'>;
  readonly backoff?: () => Backoff;
}

/** Creates the parts of an agent, and connects them with each other. None of them runs yet. */
export function createModules(deps: AgentDeps, hooks: AgentTestHooks): AgentModules {
  const { config, logger, secrets, identity, address, facts, damage } = deps;
  const { dataDir } = config;
  const node = {
    get name() {
      return identity.current?.node ?? config.node.name;
    },
    site: config.node.site,
  };
  const releases: ReleaseRouter = new ReleaseRouter({
    members: () => membership.pool.nodes(),
    inForce: () => converger.inForce(),
    offered: () => converger.newestOffered,
    proxyAsks: () => converger.calls.asks(),
  });
  const publishState = () => {
    releases.update();
    consumers.servicesChanged();
    membership.factsChanged();
    source.connection?.link.reportChanged();
  };

  const lease: LeaseKeeper = new LeaseKeeper({
    dataDir,
    logger,
    perform: (action) => {
      if (action.kind === 'pools') membership.pool.usePools(action.pools);
      else source.connection?.follow(action);
    },
    changed: () => {
      publishState();
      converger.factsChanged();
    },
  });
  const bans = new BanStore(dataDir, logger, Date.now, writeMirrored);
  const limits = new SharedLimits();
  const membership: Membership = new Membership({
    bans: new BanGossip(bans),
    limits,
    node: node.name,
    formerNode: identity.current?.formerNode,
    dataDir,
    listen: config.gossip.listen,
    advertise: address,
    logger,
    facts: () => gossipFacts(parts),
    originalNames: () => originalNamesIn([converger.inForce().manifest, converger.lastOffered]),
    changed: () => {
      converger.factsChanged();
      hostNames.membersChanged();
      if (releases.update()) membership.factsChanged();
    },
    listChanged: () => {
      network.update();
      firewall?.update();
    },
    controllerSeen: () => source.connection?.link.controllerSeen(),
    ...(hooks.gossip === undefined ? {} : { gossip: hooks.gossip }),
  });
  const telemetry: Telemetry = new Telemetry({
    dataDir,
    maxBytes: config.spool.maxBytes,
    maxFileBytes: config.logFiles.maxBytes,
    intervalMs: config.stats.intervalMs,
    logger,
    redactor: () => secrets.redactor,
    reveal: (name, version) => secrets.reveal(name, version),
    origin: () => ({
      node: node.name,
      cluster: { id: identity.enrolled.clusterId, name: identity.enrolled.clusterName },
    }),
    observed: () => converger.observed(),
  });
  const firewall = createFirewall(deps, () => parts);
  const converger: Converger = (hooks.createConverger ?? createConverger)({
    dataDir,
    supervisor: config.supervisor,
    facts: () => ({ ...templateFacts(parts, facts), health: healthFacts(config, deps.healthAddress()) }),
    listener: {
      reportChanged: publishState,
      stepEvent: (event) => {
        // Nobody follows the events of a repair.
        if (event.kind === 'warning') logger.warn({ service: event.service, step: event.step }, event.text);
        source.connection?.link.stepEvent(event);
      },
      observedChanged: (services) => {
        telemetry.observe(services);
        firewall?.update();
      },
      backendPorts: (ports) => membership.pool.useBackendPorts(ports),
      processOutput: (service, line) => telemetry.processOutput(service, line),
    },
    logger,
    secrets,
    packages: config.cluster && linkPackages(() => source.connection?.link.client),
    ...(config.cluster && linkCalls(() => source.connection?.link.client)),
    cover: firewall && ((occupant, isNew) => firewall.cover(occupant, isNew)),
    driftIntervalMs: config.drift.intervalMs,
    traffic: telemetry.traffic,
  });
  const consumers: Consumers = new Consumers({ config, converger, limits, logger });
  const hostNames: HostNames = new HostNames({
    dataDir,
    logger,
    members: () => membership.members(),
    problemChanged: () => source.connection?.link.reportChanged(),
  });
  const network = createNetwork(deps, () => parts);
  const workers = {
    node,
    bans,
    network,
    firewall,
    hostNames,
    restarts: createRestartWatch(deps, () => parts),
    memory: createMemoryGuard(deps, converger),
    identity,
    lease,
    membership,
    telemetry,
    converger,
    releases,
    consumers,
    damage,
  };
  const source: ClusterNode | Standalone = createSource(deps, workers, hooks.backoff);
  const parts: AgentModules = { ...workers, source };
  return parts;
}

function createRestartWatch(
  { config, logger }: AgentDeps,
  modules: () => AgentModules,
): RestartWatch | undefined {
  if (!managesHost('apt-get') && !managesHost('dnf')) return undefined;
  return new RestartWatch({
    root: '/',
    clock: systemClock,
    logger,
    show: (unit) => showActivity(runCommand, unit),
    changed: () => modules().source.connection?.link.reportChanged(),
    services() {
      const { source, converger } = modules();
      // No controller would do the restarts instead.
      if (source.mode === 'standalone' || source.mode === 'removed' || config.supervisor !== 'systemd')
        return [];
      const { services, isLost } = converger.inForce();
      return isLost ? undefined : services;
    },
  });
}

function createMemoryGuard({ config, logger }: AgentDeps, converger: Converger): MemoryGuard | undefined {
  // Child processes share the agent's cgroup, so they can't be told from it.
  if (!isSystemService() || config.supervisor !== 'systemd') return undefined;
  return new MemoryGuard({
    root: '/',
    clock: systemClock,
    logger,
    kill: (pid) => process.kill(pid, 'SIGKILL'),
    services() {
      const { manifest, services } = converger.inForce();
      const kinds = new Map(manifest?.services.map((service) => [service.name, kindOfService(service)]));
      return services.map(({ name, process, units }) => ({
        kind: kinds.get(name) ?? 'other',
        unit: process.unit,
        helpers: units,
      }));
    },
  });
}

function createSource(
  deps: AgentDeps,
  modules: Omit<AgentModules, 'source'>,
  backoff: () => Backoff = () => new Backoff(),
): ClusterNode | Standalone {
  const { cluster, standalone, blueprints } = deps.config;
  if (cluster !== undefined) return new ClusterNode({ ...deps, ...modules, cluster, backoff });
  const { firewall, converger } = modules;
  const node = () => ({ ...modules.node, address: parseAddress(deps.address, 0).host });
  const running = () => converger.inForce().services.map(({ name }) => name);
  return new Standalone({
    firewall: firewall && new LocalFirewall({ firewall, node, running, logger: deps.logger }),
    unable: deps.facts['firewall'] === undefined ? [node()] : [],
    file: standalone.spec,
    secrets: {
      file: standalone.secrets,
      credentialsDirectory: process.env['CREDENTIALS_DIRECTORY'],
      digest: (text) => deps.secrets.digest(text),
    },
    blueprints,
    node: modules.node,
    converger,
    logger: deps.logger,
  });
}
