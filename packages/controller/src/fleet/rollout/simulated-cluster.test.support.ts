import assert from 'node:assert';
import { createLogger, type RevisionView, type RolloutPolicy, SerialQueue } from '@shoal/common';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Transaction, TransactionResult } from '../../base/store/store.js';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { NodePlace } from '../../records/manifests/manifests.js';
import type { ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import { observeNode } from '../nodes/observe.js';
import type { ObservedNode, Presence } from '../nodes/observed-node.js';
import { firstTarget, rollbackRevision } from '../nodes/service-targets.js';
import { Targets } from '../nodes/targets.js';
import { RolloutDriver } from './driver.js';
import { policyOf } from './policy.js';
import { Rollouts } from './rollouts.js';
import { type Behavior, SimulatedAgent, SimulatedLink } from './simulated-agent.test.support.js';
import { type Leaders, SimulatedStore } from './simulated-store.test.support.js';
import { beginRollout, type RolloutState } from './state.js';

/** When the controller is killed during a transition. */
export const killPoints = ['before the write', 'after the write', 'half acted', 'acted'] as const;
export type KillPoint = (typeof killPoints)[number];

/** Ticks (seconds) after which a disconnected node is offline. */
const awayTicks = 8;

/** What is simulated. */
export interface Scenario {
  readonly name: string;
  readonly policy: RolloutPolicy;
  /** Nodes n0, n1, …; `gone`: disconnected for this many ticks at the start. */
  readonly nodes: readonly (Behavior | { readonly gone: number })[];
  /** Requests by an operator, each sent once when the rollout has this status. */
  readonly requests?: readonly {
    readonly when: RolloutState['status'];
    readonly what: 'pause' | 'resume' | 'promote' | 'retry' | 'abort';
    readonly keep?: boolean;
  }[];
  /** When the controller's wall clock is set, and by how much. */
  readonly clockSet?: readonly { readonly tick: number; readonly ms: number }[];
  /** Its final status if the controller isn't killed. */
  readonly ends: RolloutState['status'];
  /** `RolloutState.undone` at the end. Default: true unless it succeeded. */
  readonly undone?: boolean;
}

/** Large enough to be set back. */
const wallAtBegin = 1_000_000_000;

const service = 'web';

const never = new Promise<never>(() => undefined);

/** One process of the controller: its memory is lost when it is killed. */
class Controller {
  readonly targets = new Targets();
  readonly links = new Map<string, SimulatedLink>();
  readonly awaySince = new Map<string, number>();
  readonly rollouts: Rollouts;
  readonly driver: RolloutDriver;
  isKilled = false;
  /** The transaction that the kill prevented. */
  unsent: Transaction | undefined;
  /** Transactions so far. */
  transactions = 0;
  #killAt: { readonly transaction: number; readonly point: KillPoint } | undefined;
  #isDoomed = false;
  readonly #cluster: SimulatedCluster;
  changed: (name: string) => void = () => undefined;

  constructor(cluster: SimulatedCluster, killAt: { transaction: number; point: KillPoint } | undefined) {
    this.#cluster = cluster;
    this.#killAt = killAt;
    for (const name of cluster.agents.keys()) this.awaySince.set(name, cluster.tick);
    const manifests = {
      prepare: async () => undefined,
      at: compiled,
      mixed: (place: NodePlace, active: number, own?: ServiceRevisions) =>
        compiled(place, own?.[service] ?? active),
      content: () => assert.fail('nothing is committed'),
      compiler: () => assert.fail('nothing is committed'),
      spec: () => undefined,
      prepared: () => undefined,
      dormant: () => undefined,
    };
    const revisions = {
      removal: async () => undefined,
      head: async () => ({ value: await cluster.head(), modRevision: 0 }),
      record: async (number: number) => ({ number }) as never,
      view: async () => ({}) as RevisionView,
    };
    const common = {
      revisions,
      manifests,
      targets: this.targets,
      queue: new SerialQueue(),
      logger: createLogger({ name: 'test', level: 'silent' }),
    };
    this.rollouts = new Rollouts({
      ...common,
      store: cluster.store.withTransact((transaction) => this.#transact(transaction)),
      nodes: { places: () => [], place: () => undefined, targetsChanged: async (names) => this.#act(names) },
      stepEvents: { list: async () => [] },
      events: { publish: () => undefined },
    });
    this.driver = new RolloutDriver({
      ...common,
      rollouts: this.rollouts,
      nodes: {
        places: () => [...cluster.agents.keys()].map(placeOf),
        place: (name) => (cluster.agents.has(name) ? placeOf(name) : undefined),
        measured: (name) => this.links.get(name)?.measured ?? null,
        observe: ({ owner }) => this.#observe(owner.revision),
        onChange: (listener) => {
          this.changed = listener;
        },
      },
      clocks: () => ({ at: cluster.wall, elapsed: cluster.tick * 1000, boot: cluster.store.host }),
      monotonic: () => 0,
    });
  }

  kill(): void {
    this.isKilled = true;
    void this.driver.stop();
  }

  #isDue(point: KillPoint): boolean {
    return this.#killAt?.point === point && this.#killAt.transaction === this.transactions;
  }

  async #transact(transaction: Transaction): Promise<TransactionResult> {
    if (this.#isDoomed || this.#isDue('before the write')) this.kill();
    if (this.isKilled) {
      this.unsent ??= transaction;
      return never;
    }
    const result = await this.#cluster.store.current.transact(transaction);
    this.#isDoomed = this.#isDue('acted');
    if (this.#isDue('after the write')) {
      this.kill();
      return never;
    }
    this.transactions += 1;
    return result;
  }

  #act(names: readonly string[]): void {
    const half = this.#killAt?.point === 'half acted' && this.#killAt.transaction === this.transactions - 1;
    const reached = half ? names.slice(0, Math.ceil(names.length / 2)) : names;
    for (const name of reached) this.reconcile(name);
    if (half) this.kill();
    else for (const name of names) this.changed(name);
  }

  reconcile(name: string): void {
    const link = this.links.get(name);
    const [revision, attempt] = [
      this.rollouts.versions.onNode(name, service),
      this.targets.get(name)?.attempt ?? 0,
    ];
    const wanted = compiled(placeOf(name), revision);
    if (link !== undefined && wanted !== undefined) link.reconcile({ hash: wanted.hash, revision, attempt });
  }

  #presence(name: string): Presence {
    if (this.links.has(name)) return 'connected';
    return this.#cluster.tick - (this.awaySince.get(name) ?? 0) < awayTicks ? 'away' : 'offline';
  }

  #observe(revision: number): Map<string, ObservedNode> {
    const observed = new Map<string, ObservedNode>();
    for (const name of this.#cluster.agents.keys()) {
      const link = this.links.get(name);
      const target = this.targets.get(name);
      const good = rollbackRevision(target, service, revision, this.targets.good);
      const known = {
        presence: this.#presence(name),
        site: 'default',
        measured: link?.measured ?? null,
        drainAsked: [],
        isOutstanding: link?.isOutstanding ?? false,
        attempt: target?.attempt ?? 0,
        good,
        revision,
        next: { hash: `h${revision}`, services: [] },
        back: { hash: `h${good}`, services: [] },
        rank: 0,
        touched: undefined,
      };
      observed.set(name, observeNode(known));
    }
    return observed;
  }
}

function placeOf(name: string): NodePlace {
  return { name, site: 'default' };
}

/** Revision 1 has content h1, revision 2 has h2. */
function compiled(_place: NodePlace, revision: number): CompiledManifest | undefined {
  if (revision === 0) return undefined;
  const manifest = {
    format: 1 as const,
    clusterId: 'c',
    node: 'n',
    revision,
    services: [{ name: service, params: { revision } } as never],
  };
  return { manifest, hash: `h${revision}`, content: Buffer.alloc(0) };
}

/** A cluster in virtual time: agents, a store, and a controller that is restarted after each kill. */
export class SimulatedCluster {
  readonly agents: Map<string, SimulatedAgent> = new Map();
  readonly store: SimulatedStore;
  readonly scenario: Scenario;
  tick = 0;
  /** By how much the wall clock was changed, ms. */
  #skewMs = 0;
  kills = 0;
  /** Where the next processes of the controller are killed. */
  readonly #plan: { transaction: number; point: KillPoint }[];
  #controller: Controller | undefined;
  #asked = 0;
  /** Problems found. */
  readonly problems: string[] = [];

  constructor(
    scenario: Scenario,
    plan: readonly { transaction: number; point: KillPoint }[],
    leaders?: Leaders,
  ) {
    this.store = new SimulatedStore(leaders);
    this.scenario = scenario;
    this.#plan = [...plan];
    for (const [index, node] of scenario.nodes.entries()) {
      const behavior = typeof node === 'string' ? node : 'converges';
      const agent = new SimulatedAgent(`n${index}`, behavior, 1 + (index % 3));
      if (typeof node !== 'string') agent.gone = node.gone;
      this.agents.set(agent.name, agent);
    }
  }

  async head(): Promise<{ latest: number; active: number }> {
    const entry = await this.store.current.get(keys.head);
    return JSON.parse(Buffer.from(entry?.value ?? '').toString()) as { latest: number; active: number };
  }

  /** The controller's wall clock, ms. */
  get wall(): number {
    return wallAtBegin + this.tick * 1000 + this.#skewMs;
  }

  /** Transactions of the controller's current process. */
  get transactions(): number {
    return this.#controller?.transactions ?? 0;
  }

  get state(): RolloutState | undefined {
    return this.#controller?.rollouts.current.at(-1);
  }

  /** The revision that a node should run. */
  targetOf(node: string): number | undefined {
    return this.#controller?.rollouts.versions.onNode(node, service);
  }

  async #start(): Promise<void> {
    if (this.#controller !== undefined) await this.store.open(this.#controller.unsent);
    const controller = new Controller(this, this.#plan.shift());
    this.#controller = controller;
    await controller.targets.load(this.store.current);
    // It may be killed during a transition at its start.
    void controller.driver.start();
    await this.store.settled();
  }

  /**
   * Commits revision 2 on a cluster that runs revision 1, and advances time until nothing changes any more.
   */
  async run(): Promise<RolloutState | undefined> {
    const writes = [...this.agents.keys()].map((node) => putJson(keys.target(node), firstTarget(node)));
    const head = { latest: 2, active: 1 };
    const { policy } = this.scenario;
    const rollout = policyOf({ nodeDeadline: '30s', ...policy });
    const { nodes: _, ...header } = beginRollout({
      revision: 2,
      from: 1,
      at: this.wall,
      policy: rollout,
    });
    await this.store.open();
    await this.store.current.transact({
      writes: [
        ...writes,
        putJson(keys.head, head),
        putJson(keys.rollout(2), { ...header, services: [service] }),
      ],
    });
    for (let quiet = 0; quiet < 12 && this.tick < 600; quiet = (await this.#pass()) ? 0 : quiet + 1) {
      if (this.tick === 250) for (const agent of this.agents.values()) agent.heal();
    }
    const { state } = this;
    this.#controller?.kill();
    return state;
  }

  /** Advances by one second. Returns whether anything happened. */
  async #pass(): Promise<boolean> {
    this.tick += 1;
    for (const { tick, ms } of this.scenario.clockSet ?? []) if (tick === this.tick) this.#skewMs += ms;
    const before = this.state;
    if (this.#controller === undefined || this.#controller.isKilled) {
      if (this.#controller !== undefined) this.kills += 1;
      await this.#start();
    }
    const controller = this.#controller;
    if (controller === undefined) return true;
    let isBusy = false;
    for (const agent of this.agents.values()) {
      const isNew = agent.tick();
      isBusy ||= isNew || agent.isBusy || agent.gone > 0;
      this.#link(controller, agent, isNew);
    }
    controller.changed('');
    await this.store.settled();
    await this.#operate(controller);
    this.#check(controller);
    return isBusy || controller.isKilled || before !== this.state || !this.#isOver();
  }

  #isOver(): boolean {
    const status = this.state?.status;
    return status === 'succeeded' || status === 'failed' || status === 'aborted' || status === 'paused';
  }

  #link(controller: Controller, agent: SimulatedAgent, isNew: boolean): void {
    if (controller.isKilled) return;
    const link = controller.links.get(agent.name);
    if (agent.gone > 0) {
      if (link === undefined) return;
      controller.links.delete(agent.name);
      controller.awaySince.set(agent.name, this.tick);
    } else if (link === undefined) {
      controller.links.set(agent.name, new SimulatedLink(agent));
    } else if (isNew) {
      link.measured = agent.report();
    } else {
      return;
    }
    controller.reconcile(agent.name);
    controller.changed(agent.name);
  }

  /**
   * Sends the operator's next request. If the controller is killed, checks whether it was stored before
   * repeating it.
   */
  async #operate(controller: Controller): Promise<void> {
    const next = this.scenario.requests?.[this.#asked];
    const status = controller.rollouts.current.at(-1)?.status;
    if (next === undefined || controller.isKilled || status !== next.when) return;
    const { what, keep = false } = next;
    const actor = { name: 'ann', role: 'operator', door: 'grpc' } as const;
    controller.driver
      .request({ what, keep }, actor)
      .catch((error: unknown) => this.problems.push(`${what} was refused: ${String(error)}`));
    await this.store.settled();
    const entry = await this.store.current.get(keys.rollout(2));
    const stored = JSON.parse(Buffer.from(entry?.value ?? '').toString()) as RolloutState;
    if (stored.request?.what === what && stored.request.at === this.wall) this.#asked += 1;
  }

  /** Checks what must always be true. */
  #check(controller: Controller): void {
    const state = controller.rollouts.current.at(-1);
    if (state === undefined || state.batches === 0) return;
    const offered = state.nodes.filter(({ status }) => status === 'offered').length;
    if (offered > state.bound) this.problems.push(`tick ${this.tick}: ${offered} of ${state.bound} offered`);
    const working = [...this.agents.values()].filter(({ working: it, pending }) => (it ?? pending) !== null);
    const width = Math.max(state.bound, state.size);
    const returned = this.scenario.nodes.some((node) => node === 'vanishes' || typeof node !== 'string');
    if (!returned && working.length > width) {
      this.problems.push(`tick ${this.tick}: ${working.length} of ${width} at work`);
    }
  }
}
