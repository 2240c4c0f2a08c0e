import assert from 'node:assert';
import { setImmediate } from 'node:timers/promises';
import {
  type BlueprintSet,
  createLogger,
  isRolloutEnded,
  type Logger,
  type ManifestService,
  type RolloutPolicy,
  ShoalError,
  type Spec,
} from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import { MemoryStore } from '../../../base/store/memory-store.js';
import type { Store } from '../../../base/store/store.js';
import { policyOf } from '../policy.js';
import { possibleActions } from '../possible-actions.js';
import type { RolloutState } from '../state.js';
import { hasFailed } from '../state.js';
import { ModelAgent } from './model-agent.test.support.js';
import { ModelController, type ModelWorld } from './model-controller.test.support.js';

type Services = Spec['services'];

const placed: Services = {
  db: { blueprint: 'web', nodes: ['n0', 'n1'] },
  shop: { blueprint: 'web', nodes: 'all', needs: ['db'] },
  blog: { blueprint: 'web', nodes: 'all' },
  wiki: { blueprint: 'web', nodes: ['n1', 'n2'] },
  chat: { blueprint: 'web', nodes: 'all' },
};
const strategies: RolloutPolicy[] = [
  {},
  {},
  { strategy: 'canary' },
  { strategy: 'all-at-once' },
  { maxUnavailable: 1 },
  { onFailure: 'stop' },
];
const operator = { name: 'operator', role: 'operator', door: 'grpc' } as const;

/** Each parameter has the number of the revision whose author set it. */
const versionOf = (service: Pick<Services[string], 'params'> | undefined): string =>
  service ? `${service.params?.['code']}/${service.params?.['setting']}` : 'absent';

/** A cluster in virtual time, in which teams change services while nodes fail and the controller restarts. */
export class History implements ModelWorld {
  readonly store: Store = new MemoryStore();
  readonly agents: Map<string, ModelAgent> = new Map();
  readonly blueprints: BlueprintSet;
  readonly limit: number;
  readonly logger: Logger = createLogger({ name: 'simulation', level: 'silent' });
  readonly problems: string[] = [];
  readonly trace: string[] = [];
  /** The rare situations that have occurred. */
  readonly seen: Set<string> = new Set();
  now = 0;
  readonly #random: () => number;
  /** By revision: the services that its author has edited, and its whole spec. */
  readonly #changes = new Map<number, { readonly edited: readonly string[]; readonly services: Services }>();
  /** By revision: the nodes on which its values fail. */
  readonly #bad = new Map<number, readonly string[]>();
  readonly #states = new Map<number, RolloutState>();
  /** `node service version`: a rollout of that service has given the node its turn. */
  readonly #turns = new Set<string>();
  /** By service: the version that last succeeded. */
  readonly #released = new Map<string, string>();
  readonly #downUntil = new Map<string, number>();
  readonly #outdatedUntil = new Map<string, number>();
  #controller: ModelController;

  constructor(seed: number, blueprints: BlueprintSet) {
    this.#random = seededRandom(seed);
    this.blueprints = blueprints;
    this.limit = this.#pick([1, 2, 20]);
    this.logger.error = (fields: unknown) =>
      void this.problems.push(`logged: ${(fields as { err?: Error }).err?.stack}`);
    for (let index = 0; index < 3; index += 1) this.#join();
    this.#controller = new ModelController(this);
  }

  async play(seconds: number): Promise<void> {
    await this.#controller.start();
    try {
      await this.#change(['db', 'shop', 'blog', 'wiki'], {});
      await this.#finish();
      for (const end = this.now + seconds; this.now < end; await this.#tick()) await this.#disturb();
      this.#downUntil.clear();
      this.#outdatedUntil.clear();
      await this.#finish();
      await this.#checkSpec();
      this.#bad.clear();
      await this.#change(Object.keys(placed), {});
      await this.#finish();
      this.#checkNodes();
    } finally {
      await this.#controller.driver.stop();
    }
  }

  #pick<T>(all: readonly T[]): T {
    return all[Math.floor(this.#random() * all.length)] as T;
  }

  #note(text: string): void {
    this.trace.push(`${this.now} s: ${text}`);
  }

  #check(holds: boolean, problem: string): void {
    if (!holds) this.problems.push(`${this.now} s: ${problem}`);
  }

  #join(): void {
    const node = `n${this.agents.size}`;
    const agent = new ModelAgent({
      fails: (entry) =>
        Object.values(entry?.params ?? {}).some((value) => this.#bad.get(Number(value))?.includes(node)),
      duration: () => this.#pick([1, 2, 4]),
      started: (service, entry) => this.#started(node, service, entry),
    });
    this.agents.set(node, agent);
  }

  async #disturb(): Promise<void> {
    const chance = (share: number): boolean => this.#random() < share;
    const names = Object.keys(placed);
    if (chance(0.3)) {
      const edited = [...new Set([this.#pick(names), ...(chance(0.25) ? [this.#pick(names)] : [])])];
      const nodes = chance(0.3) ? [this.#pick(['n0', 'n1', 'n2'])] : [];
      this.#bad.set(this.#controller.rollouts.versions.latest + 1, nodes);
      await this.#change(edited, this.#pick(strategies), edited.length === 1 && chance(0.8));
    }
    if (chance(0.2)) await this.#request(this.#pick(this.#controller.rollouts.current));
    if (chance(0.04)) {
      this.#downUntil.set(this.#pick([...this.agents.keys()]), this.now + this.#pick([2, 15, 40]));
      this.#note(`down until ${[...this.#downUntil].join(' ')}`);
    }
    if (chance(0.02)) {
      this.#outdatedUntil.set(this.#pick([...this.agents.keys()]), this.now + this.#pick([15, 40]));
      this.#note(`outdated until ${[...this.#outdatedUntil].join(' ')}`);
    }
    if (chance(0.01)) this.#join();
    if (!chance(0.03)) return;
    this.#note('the controller restarts');
    await this.#controller.driver.stop();
    this.#controller = new ModelController(this);
    await this.#controller.start();
  }

  #change(edited: readonly string[], rollout: RolloutPolicy, isCommand = false): Promise<void> {
    const { rollouts, queue } = this.#controller;
    return queue.run(async () => {
      const revision = rollouts.versions.latest + 1;
      const services =
        revision === 1 ? {} : { ...(await this.#controller.servicesAt(rollouts.versions.wanted)) };
      for (const name of edited) {
        const params = {
          code: 0,
          setting: 0,
          ...services[name]?.params,
          [this.#pick(['code', 'setting'])]: revision,
        };
        if (name === 'chat' && services[name] && this.#random() < 0.3) delete services[name];
        else services[name] = { ...(placed[name] ?? assert.fail()), params };
      }
      this.#changes.set(revision, { edited, services });
      const versions = edited.map((name) => `${name} ${versionOf(services[name])}`);
      this.#note(
        `${isCommand ? 'deploy' : 'apply'} ${revision}: ${versions} ${JSON.stringify(rollout)}, bad on [${this.#bad.get(revision)}]`,
      );
      const policy = policyOf({ nodeDeadline: '20s', watch: '0s', ...rollout });
      // A whole spec also says what should become of the versions that unsuccessful rollouts have left.
      const expected = [...edited, ...(isCommand ? [] : await rollouts.changes.leftovers())];
      await this.#controller.commit(services, { ...policy, ...(isCommand && { only: edited }) });
      const { services: owned = [] } = rollouts.find(revision) ?? {};
      this.#check(
        owned.join() === [...new Set(expected)].sort().join(),
        `${revision} edits ${edited}, but owns ${owned}`,
      );
    });
  }

  async #request(state: RolloutState, action = this.#pick(possibleActions(state))): Promise<void> {
    if (action === undefined) return;
    this.#note(`${action} ${state.revision}`);
    const what = action === 'undo' || action === 'keep' ? 'abort' : action;
    // It may have moved on since.
    await this.#controller.driver
      .request({ what, revision: state.revision, keep: action === 'keep' }, operator)
      .catch((thrown: unknown) => {
        if (!['failed_precondition', 'conflict'].includes(ShoalError.from(thrown).code)) throw thrown;
      });
  }

  async #tick(): Promise<void> {
    this.now += 1;
    for (const [name, agent] of this.agents) {
      agent.tick();
      const isUp = this.now >= (this.#downUntil.get(name) ?? 0);
      this.#controller.link(name, agent, isUp, this.now < (this.#outdatedUntil.get(name) ?? 0));
    }
    await setImmediate();
    await this.#controller.queue.idle();
    const good = this.#controller.rollouts.versions.goodContent?.spec.services ?? {};
    for (const name of Object.keys(placed))
      this.#check(
        versionOf(good[name]) === (this.#released.get(name) ?? 'absent'),
        `${name} ${versionOf(good[name])} counts as good`,
      );
  }

  /** Call it whenever a rollout is stored. */
  stored(state: RolloutState): void {
    const { revision, status, services = [], nodes, queued, cause } = state;
    const before = this.#states.get(revision);
    const spec = this.#changes.get(revision)?.services ?? {};
    this.#states.set(revision, state);
    for (const name of services) {
      for (const { node, startedAt } of nodes)
        if (startedAt !== null) this.#turns.add(`${node} ${name} ${versionOf(spec[name])}`);
      if (status === 'succeeded' && before?.status !== status)
        this.#released.set(name, versionOf(spec[name]));
    }
    const hasServices = ({ node }: { readonly node: string }): boolean =>
      services.some(
        (name) => placed[name]?.nodes === 'all' || placed[name]?.nodes?.toString().includes(node),
      );
    this.#check(nodes.every(hasServices), `${revision} counts nodes without its services`);
    if (before?.status === status && !before.queued === !queued) return;
    this.#note(`${revision} [${services}] ${status}${queued ? ', queued' : ''} ${state.waits || cause}`);
    this.seen.add(`${state.policy.isCorrection ? 'correction' : queued ? 'queued' : 'started'} ${status}`);
    if (!before?.queued || queued) return;
    for (const name of services) {
      for (const value of Object.values(spec[name]?.params ?? {})) {
        const origin = this.#states.get(Number(value));
        const isUndone =
          origin && hasFailed(origin) && !this.#released.get(name)?.split('/').includes(String(value));
        this.#check(!isUndone, `${revision} brings back ${value} for ${name}`);
      }
    }
  }

  /** A node may start the last release, a version whose turn it has had, or the last that it was known to run. */
  #started(node: string, service: string, entry: ManifestService | undefined): void {
    const version = versionOf(entry);
    this.#note(`${node} starts ${service} ${version}`);
    if (version === (this.#released.get(service) ?? 'absent')) return;
    const own = [...this.#states.values()].filter(({ services }) => services?.includes(service));
    const since = own.slice(own.findLastIndex(({ status }) => status === 'succeeded') + 1);
    const isRecent = since.some(
      ({ revision }) => versionOf(this.#changes.get(revision)?.services[service]) === version,
    );
    const isAsked = isRecent && this.#turns.has(`${node} ${service} ${version}`);
    const isReturn = since.some(
      ({ status, nodes }) =>
        (status === 'undoing' || hasFailed({ status })) &&
        nodes.some(
          (one) =>
            one.node === node && versionOf(this.#changes.get(one.previous)?.services[service]) === version,
        ),
    );
    this.#check(isAsked || isReturn, `${node} starts ${service} ${version}, which nothing asked for`);
  }

  /** Does what only a person can, until all rollouts have ended. */
  async #finish(): Promise<void> {
    const { rollouts } = this.#controller;
    const end = this.now + 1000;
    for (let quiet = 0; quiet < 3 && this.now < end; await this.#tick()) {
      quiet =
        rollouts.running.length > 0 || [...this.agents.values()].some(({ isBusy }) => isBusy) ? 0 : quiet + 1;
      for (const state of rollouts.running) {
        if (state.status === 'paused') await this.#request(state, 'resume');
        if (state.status === 'awaiting-promotion') await this.#request(state, 'promote');
      }
    }
    for (const { revision, status, waits } of this.#states.values())
      this.#check(isRolloutEnded(status), `${revision} is ${status} for ever: ${waits}`);
  }

  async #checkSpec(): Promise<void> {
    const spec = await this.#controller.servicesAt(this.#controller.rollouts.versions.wanted);
    for (const name of Object.keys(placed))
      this.#check(
        versionOf(spec[name]) === (this.#released.get(name) ?? 'absent'),
        `the spec has ${name} ${versionOf(spec[name])}`,
      );
  }

  #checkNodes(): void {
    const { services = {} } = [...this.#changes.values()].at(-1) ?? {};
    for (const [node, { running }] of this.agents) {
      for (const [name, { nodes }] of Object.entries(placed)) {
        const wanted = versionOf(Array.isArray(nodes) && !nodes.includes(node) ? undefined : services[name]);
        this.#check(versionOf(running.get(name)) === wanted, `${node} doesn't end with ${name} ${wanted}`);
      }
    }
    this.#check(this.#controller.targets.revisions().size === 1, 'the targets keep their entries');
  }
}
