import { isDeepStrictEqual } from 'node:util';
import {
  ClosingGate,
  compilePolicy,
  type Exposures,
  type FirewallPolicy,
  type FirewallState,
  isPlacedOn,
  type Logger,
  mayClose,
  policyKey,
  publicPortsOf,
  readFirewallState,
  runningExposures,
  SerialQueue,
  withRecording,
  withUndeclared,
} from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Session } from '../nodes/session.js';
import type { Targets } from '../nodes/targets.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { ServiceVersions } from '../rollout/service-versions.js';
import { lacksFirewall } from './host-ability.js';
import { type LiveVersionsDeps, liveVersions } from './live-versions.js';
import { PolicySender } from './policy-sender.js';

/** Has the `Exposures`. Absent: no service has had rules yet. */
export const firewallKey = 'firewall';

export interface ClusterFirewallDeps extends LiveVersionsDeps {
  readonly store: Store;
  readonly nodes: Nodes;
  readonly targets: Targets;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly logger: Logger;
}

/** How often to look for ended rollouts, and for services that can close, ms. */
const intervalMs = 2000;
/** How many nodes are asked for their newest visitors. The others' are at most half a minute old. */
const mostAsked = 200;

/**
 * Keeps the policy in line with the versions that run, and the nodes with the policy. It is no part of their manifests, so
 * a new caller changes nothing in the service that it calls. Instead, no node gets an offer until all admit what it starts.
 */
export class ClusterFirewall {
  policy: FirewallPolicy = { services: [], nodes: {} };
  exposures: Exposures = {};
  readonly #deps: ClusterFirewallDeps;
  readonly #sender: PolicySender;
  readonly #queue = new SerialQueue();
  readonly #gate = new ClosingGate((address) =>
    this.#deps.nodes.addressedPlaces().some((node) => node.address === address),
  );
  /** What the policy was made from. */
  #basis: { readonly versions?: ServiceVersions; readonly key?: string } = {};
  #isStored = false;
  #areNodesChanged = false;
  /** By node. It is kept while a node is away. */
  readonly #undeclared = new Map<string, FirewallState['undeclared']>();
  /** The nodes whose offers wait. */
  readonly #held = new Set<string>();
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: ClusterFirewallDeps) {
    this.#deps = deps;
    this.#sender = new PolicySender(deps);
  }

  /** Call it once the rollouts are read. */
  async start(): Promise<void> {
    const { store, nodes, rollouts } = this.#deps;
    const stored = await getJson<Exposures>(store, firewallKey);
    const running = stored ? [] : await liveVersions(rollouts.versions, this.#deps);
    [this.exposures, this.#isStored] = [
      stored?.value ?? runningExposures(running.map(({ name }) => name)),
      stored !== undefined,
    ];
    nodes.offers.supplyWith((session) => this.#supply(session));
    nodes.onChange((node) => this.#reported(node), ['report', 'presence']);
    nodes.onChange(() => {
      this.#areNodesChanged = true;
    }, ['names']);
    await this.#update();
    this.#timer = setInterval(() => void this.#update().then(() => this.#review()), intervalMs).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    this.#held.clear();
    this.#sender.stop();
    await this.#queue.idle();
  }

  /** Resolves when the nodes have the rules for the present versions. */
  async settled(): Promise<void> {
    await this.#update();
    await this.#sender.confirmed;
  }

  /** Ends the recording of these services. Returns those that were recording. */
  async close(services: readonly string[]): Promise<string[]> {
    const names = this.policy.services.flatMap(({ name, recording }) =>
      recording && services.includes(name) ? name : [],
    );
    if (names.length === 0) return [];
    await this.#queue.run(() => this.#compile(withRecording(this.exposures, names, false)));
    this.#deps.logger.info({ services: names }, 'ports closed');
    await this.#sender.confirmed;
    return names;
  }

  /** Whether a service has ports, and refuses undeclared clients at all of them. */
  isClosed(service: string): boolean {
    const access = this.policy.services.find(({ name }) => name === service);
    return (
      access !== undefined &&
      !access.recording &&
      access.ports.length > 0 &&
      publicPortsOf(access).length === 0
    );
  }

  /** The nodes that have rules for a service: its own, and with `isLinked` those that it admits. */
  nodesOf(service: string, isLinked: boolean): string[] {
    const { linked = [] } = this.policy.services.find(({ name }) => name === service) ?? {};
    const names = isLinked ? linked : [service];
    return this.#deps.nodes
      .places()
      .flatMap((place) => (names.some((name) => isPlacedOn(this.policy, name, place)) ? place.name : []));
  }

  /** What the connected nodes have reported, by node. The nodes `asked` collect their visitors first. */
  async states(asked: readonly string[] = []): Promise<Map<string, FirewallState>> {
    const { nodes } = this.#deps;
    const states = new Map(nodes.hosts.firewalls());
    const ask = async (node: string): Promise<void> => {
      const { firewallJson } = await nodes.ask(node).request('visitors', {});
      const state = readFirewallState(firewallJson);
      if (state) states.set(node, state);
    };
    await Promise.allSettled(
      asked
        .filter((node) => states.has(node))
        .slice(0, mostAsked)
        .map(ask),
    );
    return states;
  }

  #reported(node: string): void {
    const { nodes } = this.#deps;
    this.#sender.changed(node);
    const known = this.#undeclared.get(node) ?? {};
    const { undeclared = nodes.has(node) ? known : {} } = nodes.hosts.firewall(node) ?? {};
    if (undeclared === known) return;
    this.#areNodesChanged ||= !isDeepStrictEqual(undeclared, known);
    this.#undeclared.set(node, undeclared);
  }

  /** Returns whether the node may get an offer now. Nothing waits in a cluster whose nodes have no firewall. */
  #supply(session: Session): boolean {
    const { nodes, rollouts } = this.#deps;
    if (!nodes.hosts.hasFirewalls) return true;
    if (this.#basis.versions === rollouts.versions && this.#sender.confirmed === undefined) {
      this.#sender.send(session);
      return true;
    }
    if (this.#held.size === 0) void this.#release();
    this.#held.add(session.node);
    return false;
  }

  async #release(): Promise<void> {
    await this.settled();
    const held = [...this.#held];
    this.#held.clear();
    await this.#deps.nodes.repeatOffers(held);
  }

  /** After an error, offers go on with the old rules: a rollback must not wait for a store that is full. */
  #update(): Promise<void> {
    return this.#queue.run(async () => {
      const { rollouts, nodes, logger } = this.#deps;
      const { versions } = rollouts;
      if (
        nodes.holds.isHeld ||
        (versions === this.#basis.versions && this.#basis.key && !this.#areNodesChanged)
      )
        return;
      await this.#compile(this.exposures).catch((err: unknown) => {
        logger.error({ err }, "the firewall's rules weren't updated; trying again");
        this.#basis = { versions };
      });
    });
  }

  async #compile(known: Exposures): Promise<void> {
    const { store, nodes, rollouts } = this.#deps;
    const { versions } = rollouts;
    const live = await liveVersions(versions, this.#deps);
    const key = await policyKey(live);
    if (key !== this.#basis.key || known !== this.exposures || this.#areNodesChanged) {
      this.#areNodesChanged = false;
      const { exposures, ...compiled } = await compilePolicy(live, known, nodes.addressedPlaces());
      const policy = withUndeclared(compiled.policy, [...this.#undeclared.values()]);
      if (!this.#isStored || !isDeepStrictEqual(exposures, this.exposures))
        await store.transact({ writes: [putJson(firewallKey, exposures)] });
      [this.exposures, this.#isStored] = [exposures, true];
      if (this.#basis.key === undefined || !isDeepStrictEqual(policy, this.policy)) this.#sender.use(policy);
      this.policy = policy;
    }
    this.#basis = { versions, key };
  }

  /** Closes the services that have recorded nobody, and takes that back if they then refuse another service. */
  async #review(): Promise<void> {
    const { nodes, logger } = this.#deps;
    if (nodes.holds.isHeld) return;
    const states = nodes.hosts.firewalls().map(([, state]) => state);
    const [failed, quiet] = [this.#gate.failed(states, performance.now()), this.#quiet()];
    this.#gate.watch(quiet, performance.now());
    try {
      await this.close(quiet);
      if (failed.length === 0) return;
      await this.#queue.run(() => this.#compile(withRecording(this.exposures, failed, true)));
      logger.warn({ services: failed }, 'ports opened again, because closing them refused a service');
    } catch (err) {
      logger.warn({ err }, "the firewall's rules weren't updated");
    }
  }

  /** A node of the service that is offline may have seen a client. One that only calls it has no say while it is. */
  #quiet(): string[] {
    const { nodes } = this.#deps;
    const isOver = (name: string) =>
      nodes.hosts.firewalls().some(([, { recording }]) => recording[name] === 0);
    return this.policy.services
      .filter(({ name, recording }) => recording && isOver(name))
      .flatMap(({ name }) => {
        const own = new Set(this.nodesOf(name, false));
        const voters = this.nodesOf(name, true).filter(
          (node) =>
            !lacksFirewall(nodes.facts(node)) && (own.has(node) || nodes.presence(node) !== 'offline'),
        );
        const states = voters.flatMap(
          (node) => (this.#sender.isCurrent(node) && nodes.hosts.firewall(node)) || [],
        );
        return states.length === voters.length && mayClose(name, states) ? name : [];
      });
  }
}
