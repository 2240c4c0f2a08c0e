import {
  getOrAdd,
  isRolloutEnded,
  type Logger,
  listed,
  type RolloutRequestView,
  type RolloutView,
  type SerialQueue,
  ShoalError,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { auditWrite } from '../../records/audit/audit.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Revisions } from '../../records/manifests/revisions.js';
import type { Nodes } from '../nodes/nodes.js';
import type { PauseReasons } from '../nodes/pause-reasons.js';
import { rollbackRevision } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import { type ChangeSummary, summarizeChange } from './change-summary.js';
import { keepTime } from './clock.js';
import { keptTargets } from './keep-targets.js';
import { advance, nextDeadline, resumeAfterStart } from './machine.js';
import { othersOf } from './overlap.js';
import { applyRequest } from './requests.js';
import { retryNode } from './retry-node.js';
import type { RolloutQueueDeps } from './rollout-queue.js';
import { RolloutQueue } from './rollout-queue.js';
import { noRollout } from './rollouts.js';
import {
  type Advance,
  isAwaitingTurn,
  isInProgress,
  type Observation,
  type RolloutState,
  type Verdicts,
  withMigrated,
} from './state.js';
import { type Stragglers, stragglersOf } from './stragglers.js';
import { WorkScheduler } from './work-scheduler.js';

/** How often a running rollout is checked if nothing happens, ms: nodes become offline by time alone. */
const idleCheckMs = 5000;
const retryMs = 2000;

export interface DriverDeps extends RolloutQueueDeps {
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'prepare' | 'at' | 'mixed' | 'spec' | 'prepared' | 'dormant'>;
  readonly targets: Targets;
  readonly nodes: Pick<Nodes, 'places' | 'place' | 'measured' | 'observe' | 'onChange'>;
  /** The driver runs in it, so that commits, observations and removals never overlap. */
  readonly queue: SerialQueue;
  /** Default: never on hold. */
  readonly holds?: PauseReasons;
  /** Judges changed nodes by what clients get. Default: they succeed as soon as they run the revision. */
  readonly watcher?: {
    of(
      state: RolloutState,
    ): Promise<{ verdicts(state: RolloutState, nodes: Observation['nodes']): Verdicts }>;
  };
  /** See `RolloutState.migrated`. Default: none. */
  readonly migrated?: (from: number, revision: number) => Promise<readonly string[]>;
  readonly logger: Logger;
  /** See `WorkScheduler`. */
  readonly monotonic?: () => number;
}

type WaitingListener = (state: RolloutState, observation: Observation) => void;

/** An operator's request for a rollout. */
export interface RolloutRequest {
  readonly what: RolloutRequestView['what'];
  /** `conflict` if it isn't current. Default: the only running rollout, or else the newest. */
  readonly revision?: number;
  /** With `abort`: leave the nodes as they are. Default: false. */
  readonly keep?: boolean;
  /** With `retry`: accept a refused version. Default: false. */
  readonly accept?: boolean;
}

/**
 * Drives the current rollouts: observes the nodes, lets the state machine decide, and stores the result. After
 * a restart it continues from the store.
 */
export class RolloutDriver {
  readonly #deps: DriverDeps;
  readonly #scheduler: WorkScheduler;
  readonly #waitingListeners: WaitingListener[] = [];
  #stopped = false;
  #wasHeld = false;
  /** Nodes that changed since they were last checked. */
  #dirty = new Set<string>();
  readonly #rolloutQueue: RolloutQueue;
  /** By revision. */
  readonly #changes = new Map<number, ChangeSummary>();
  /** Cached, because each report of a node asks for it. */
  readonly #leftBehind = new WeakMap<RolloutState, Stragglers>();
  /** How long the current turn has spent on observing nodes, ms. */
  #lookedMs = 0;

  constructor(deps: DriverDeps) {
    this.#deps = deps;
    this.#rolloutQueue = new RolloutQueue(deps);
    this.#scheduler = new WorkScheduler(() => deps.queue.run(() => this.#turn()), deps.monotonic);
  }

  /** Continues the current rollouts. */
  async start(): Promise<void> {
    const { rollouts, manifests, targets, nodes } = this.#deps;
    await rollouts.open();
    await this.#resume();
    for (const revision of targets.revisions()) await manifests.prepare(revision);
    for (const { name } of nodes.places()) this.#dirty.add(name);
    nodes.onChange((name) => this.#changed(name));
    this.#deps.holds?.onReleased(() => {
      this.#wasHeld = true;
      this.#scheduler.now();
    });
    rollouts.onCommit(() => this.#scheduler.now());
    this.#scheduler.now();
  }

  async #resume(): Promise<void> {
    const { rollouts, clocks } = this.#deps;
    for (const present of rollouts.current) {
      const clock = clocks();
      const resumed = resumeAfterStart(keepTime(present, clock), clock.at);
      if (resumed !== present) await rollouts.put({ state: resumed, targets: [] });
    }
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#scheduler.stop();
    await this.#deps.queue.idle();
  }

  /**
   * Applies an operator's request to a rollout. The audit record is part of the same transaction.
   * `check` runs first in the queue, and may refuse.
   *
   * @throws ShoalError `not_found` without a rollout, `conflict` if `revision` isn't current,
   * `failed_precondition` if the request isn't possible now
   */
  request(
    { what, revision, keep = false, accept = false }: RolloutRequest,
    actor: Actor,
    check?: (state: RolloutState) => Promise<void>,
  ): Promise<RolloutView> {
    const { rollouts, queue } = this.#deps;
    return queue.run(async () => {
      const present = await this.#requested(revision);
      await check?.(present);
      const { state, observation } = await this.#observe(present);
      const { at } = observation;
      const asked = applyRequest(state, { what, by: actor.name, at, keep, accept }, observation);
      const next = this.#inTurn(present, asked, at);
      const input = { revision: present.revision, ...(keep ? { keep } : {}), ...(accept && { accept }) };
      const audit = auditWrite({ at, actor, operation: `rollout.${what}`, input, outcome: 'ok' });
      await rollouts.put(next, [audit]);
      this.#scheduler.now();
      return rollouts.view(next.state);
    });
  }

  /** Calls the listener whenever a rollout has advanced as far as it can. It must not throw. */
  onWaiting(listener: WaitingListener): void {
    this.#waitingListeners.push(listener);
  }

  /** Checks the rollouts again. */
  wake(): void {
    this.#scheduler.now();
  }

  /** See `retryNode`. */
  retryNode(name: string): Promise<boolean> {
    return retryNode(name, this.#deps, () => this.#stopped);
  }

  async #requested(revision: number | undefined): Promise<RolloutState> {
    const { rollouts } = this.#deps;
    const running = rollouts.running.filter(({ services }) => services.length !== 0);
    if (revision === undefined && running.length > 1) {
      const names = running.map((one) => `${one.revision} (${listed(one.services, 3)})`);
      throw new ShoalError(
        'rollout-ambiguous',
        `Several revisions are being rolled out: ${listed(names, 10)}`,
        {
          hint: 'Name one with --revision or --service.',
        },
      );
    }
    const found = revision === undefined ? rollouts.shown : rollouts.find(revision);
    if (found !== undefined) return found;
    const { latest } = rollouts.versions;
    throw revision === undefined || latest === 0
      ? noRollout(undefined)
      : await this.#notNewest(revision, latest);
  }

  async #notNewest(revision: number, newest: number): Promise<ShoalError> {
    const { author, createdAt } = await this.#deps.revisions.record(newest);
    const when = new Date(createdAt).toISOString();
    return new ShoalError(
      'rollout-not-newest',
      `Revision ${revision} is not the newest: revision ${newest} was applied by ${author} at ${when}`,
      { hint: `Show its rollout: shoal rollout show --revision ${newest}` },
    );
  }

  /**
   * Called when something changes that can affect a rollout or a node's target. Cheap; calls are combined.
   */
  #changed(name: string): void {
    this.#dirty.add(name);
    this.#scheduler.now();
  }

  /** Returns the time spent on observing nodes, ms. */
  async #turn(): Promise<number> {
    this.#lookedMs = 0;
    if (this.#stopped || this.#deps.holds?.isHeld) return 0;
    try {
      // Nodes got no offers during the hold, so that time doesn't count against them.
      if (this.#wasHeld) await this.#resume();
      this.#wasHeld = false;
      await this.#settle();
    } catch (error) {
      this.#deps.logger.error({ err: error }, 'rollout not advanced; trying again');
      this.#scheduler.in(retryMs);
    }
    return this.#lookedMs;
  }

  /** Advances as far as possible now. */
  async #settle(): Promise<void> {
    const dirty = this.#dirty;
    const begunAt = this.#deps.clocks().at;
    this.#dirty = new Set();
    try {
      const { rollouts } = this.#deps;
      await rollouts.setTargets(keptTargets(dirty, rollouts.versions, this.#deps));
      const errors: unknown[] = [];
      // One rollout's error must not hold up the others.
      for (const state of rollouts.current)
        if (this.#mayAdvance(state, dirty))
          await this.#advance(state.revision).catch((error) => errors.push(error));
      if (await this.#rolloutQueue.advance()) this.#scheduler.now();
      if (errors.length > 0) throw errors[0];
      this.#wakeLater(begunAt);
    } catch (error) {
      for (const name of dirty) this.#dirty.add(name);
      throw error;
    }
  }

  /** A rollout that has ended only needs attention if a node that it left behind has changed. */
  #mayAdvance(state: RolloutState, dirty: ReadonlySet<string>): boolean {
    if (state.queued) return state.status === 'undoing';
    if (!isRolloutEnded(state.status)) return true;
    const { nodes, deadline } = getOrAdd(this.#leftBehind, state, () => stragglersOf(state));
    if (deadline !== undefined && deadline <= this.#deps.clocks().at) return true;
    return [...dirty].some((node) => nodes.has(node));
  }

  async #advance(revision: number): Promise<void> {
    const { rollouts } = this.#deps;
    for (;;) {
      const present = rollouts.find(revision);
      if (present === undefined) return;
      const { state, observation } = await this.#observe(present);
      // A command may have passed it while it waited. The instance that it starts counts as available before its check.
      const isStalled = state.status === 'running' && state.waits !== '' && !state.nodes.some(isInProgress);
      const due =
        isStalled && !isAwaitingTurn(state) ? rollouts.afterMaintenance(state, observation.at) : state;
      const next = this.#looking(() => advance(due, observation));
      if (next.state === present && next.targets.length === 0) {
        for (const listener of this.#waitingListeners) listener(present, observation);
        return;
      }
      await rollouts.put(this.#inTurn(present, next, observation.at));
      // Its entries in their targets may be settled now.
      if (isRolloutEnded(next.state.status) && !isRolloutEnded(present.status))
        for (const { node } of next.state.nodes) this.#changed(node);
      // Changes that arrived in the meantime get their own turn, together with those that follow until then.
      if (this.#dirty.size > 0) return;
    }
  }

  /** A rollout that continues after a stop has to wait for its turn again. */
  #inTurn(before: RolloutState, next: Advance, at: number): Advance {
    const { status, queued } = next.state;
    const hasStopped = before.status !== 'running' || isAwaitingTurn(before);
    if (!hasStopped || status !== 'running' || queued) return next;
    return { ...next, state: this.#deps.rollouts.inTurn(next.state, at) };
  }

  /** `handledAt`: everything that was due until then has been handled. */
  #wakeLater(handledAt: number): void {
    const { rollouts, clocks } = this.#deps;
    const times = rollouts.current
      .flatMap((state) =>
        isRolloutEnded(state.status)
          ? (getOrAdd(this.#leftBehind, state, () => stragglersOf(state)).deadline ?? [])
          : Math.min(handledAt + idleCheckMs, nextDeadline(state, handledAt) ?? Number.POSITIVE_INFINITY),
      )
      .filter((time) => time > handledAt);
    if (times.length > 0) this.#scheduler.in(Math.max(0, Math.min(...times) - clocks().at));
    for (const revision of this.#changes.keys()) if (!rollouts.find(revision)) this.#changes.delete(revision);
  }

  /** Observes the nodes, and adjusts the rollout's times to the clock at that moment. */
  async #observe(
    state: RolloutState,
  ): Promise<{ readonly state: RolloutState; readonly observation: Observation }> {
    const { manifests, nodes, targets, clocks } = this.#deps;
    const { revision, policy, services } = state;
    if (state.queued) return { state, observation: { at: clocks().at, nodes: new Map() } };
    const before = [undefined, ...targets.all].flatMap((target) =>
      services.map((name) => rollbackRevision(target, name, revision, targets.good)),
    );
    for (const needed of new Set([revision, state.from, ...before])) await manifests.prepare(needed);
    const watch = await this.#deps.watcher?.of(state);
    const migrated =
      (await this.#deps.migrated?.(state.from, revision))?.filter((name) => services.includes(name)) ?? [];
    const { ranks, instances, touched } = this.#changeOf(state);
    const query = {
      owner: state,
      others: othersOf(state, this.#deps.rollouts.current),
      ranks,
      instances,
      touched: policy.maxUnavailable === null ? undefined : touched(),
    };
    const observed = this.#looking(() => nodes.observe(query));
    const clock = clocks();
    const verdicts = this.#looking(() => watch?.verdicts(state, observed));
    return {
      state: withMigrated(keepTime(state, clock), migrated),
      observation: { at: clock.at, nodes: observed, verdicts },
    };
  }

  /** The summary of the change, cached until the rollout or the number of nodes changes. */
  #changeOf({ revision, from, services }: RolloutState): ChangeSummary {
    const { manifests, nodes } = this.#deps;
    const places = nodes.places();
    const key = `${revision}/${places.length}`;
    if (this.#changes.get(revision)?.key !== key) this.#changes.delete(revision);
    return getOrAdd(this.#changes, revision, () =>
      summarizeChange({ key, revision, from, services, places, manifests }),
    );
  }

  #looking<T>(look: () => T): T {
    const { monotonic = () => performance.now() } = this.#deps;
    const begunAt = monotonic();
    try {
      return look();
    } finally {
      this.#lookedMs += monotonic() - begunAt;
    }
  }
}
