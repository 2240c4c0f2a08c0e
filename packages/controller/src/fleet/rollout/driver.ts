import {
  isRolloutEnded,
  type Logger,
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
import type { Targets } from '../nodes/targets.js';
import { previousOf } from './batches.js';
import { type ChangeSummary, summarizeChange } from './change-summary.js';
import { keepTime } from './clock.js';
import { adoptions, proofs } from './keep-targets.js';
import { advance, nextDeadline, resumeAfterStart } from './machine.js';
import { applyRequest } from './requests.js';
import { retryNode } from './retry-node.js';
import { noRollout, type Rollouts } from './rollouts.js';
import {
  type ClockReading,
  type Observation,
  type RolloutState,
  type Verdicts,
  withMigrated,
} from './state.js';
import { type Stragglers, stragglersOf } from './stragglers.js';
import { rolloutView } from './view.js';
import { WorkScheduler } from './work-scheduler.js';

/** How often a running rollout is checked if nothing happens, ms: nodes become offline by time alone. */
const idleCheckMs = 5000;
const retryMs = 2000;

export interface DriverDeps {
  readonly rollouts: Rollouts;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'prepare' | 'at' | 'spec' | 'dormant'>;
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
  /** Reads both clocks of the host. */
  readonly clocks: () => ClockReading;
  /** See `WorkScheduler`. */
  readonly monotonic?: () => number;
}

type WaitingListener = (state: RolloutState, observation: Observation) => void;

/** An operator's request for a rollout. */
export interface RolloutRequest {
  readonly what: RolloutRequestView['what'];
  /** The expected rollout; `conflict` if it isn't the newest. Default: the newest. */
  readonly revision?: number;
  /** With `abort`: leave the nodes as they are. Default: false. */
  readonly keep?: boolean;
  /** With `retry`: accept a refused version. Default: false. */
  readonly accept?: boolean;
}

/**
 * Drives the newest rollout: observes the nodes, lets the state machine decide, and stores the result. After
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
  #change: ChangeSummary | undefined;
  /** Cached, because each report of a node asks for it. */
  #leftBehind: Stragglers | undefined;
  /** How long the current turn has spent on observing nodes, ms. */
  #lookedMs = 0;

  constructor(deps: DriverDeps) {
    this.#deps = deps;
    this.#scheduler = new WorkScheduler(() => deps.queue.run(() => this.#turn()), deps.monotonic);
  }

  /** Continues the newest rollout. */
  async start(): Promise<void> {
    const { rollouts, manifests, targets, nodes } = this.#deps;
    await rollouts.open();
    await this.#resume();
    for (const revision of targets.revisions()) await manifests.prepare(revision);
    await manifests.prepare(rollouts.head.active);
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
    const present = rollouts.newest;
    if (present === undefined) return;
    const clock = clocks();
    const resumed = resumeAfterStart(keepTime(present, clock), clock.at);
    if (resumed !== present) await rollouts.put({ state: resumed, targets: [] });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#scheduler.stop();
    await this.#deps.queue.idle();
  }

  /**
   * Applies an operator's request to the newest rollout. The audit record is part of the same transaction.
   * `check` runs first in the queue, and may refuse.
   *
   * @throws ShoalError `not_found` without a rollout, `conflict` if `revision` isn't the newest,
   * `failed_precondition` if the request isn't possible now
   */
  request(
    { what, revision, keep = false, accept = false }: RolloutRequest,
    actor: Actor,
    check?: () => Promise<void>,
  ): Promise<RolloutView> {
    const { rollouts, queue } = this.#deps;
    return queue.run(async () => {
      const present = rollouts.newest;
      if (present === undefined) throw noRollout(undefined);
      if (revision !== undefined && revision !== present.revision) {
        throw await this.#notNewest(revision, present.revision);
      }
      await check?.();
      const { state, observation } = await this.#observe(present);
      const { at } = observation;
      const next = applyRequest(state, { what, by: actor.name, at, keep, accept }, observation);
      const input = { revision: present.revision, ...(keep ? { keep } : {}), ...(accept && { accept }) };
      const audit = auditWrite({ at, actor, operation: `rollout.${what}`, input, outcome: 'ok' });
      await rollouts.put(next, [audit]);
      this.#scheduler.now();
      return rolloutView(next.state);
    });
  }

  /** Calls the listener whenever the newest rollout has advanced as far as it can. It must not throw. */
  onWaiting(listener: WaitingListener): void {
    this.#waitingListeners.push(listener);
  }

  /** Checks the newest rollout again. */
  wake(): void {
    this.#scheduler.now();
  }

  /** See `retryNode`. */
  retryNode(name: string): Promise<boolean> {
    return retryNode(name, this.#deps, () => this.#stopped);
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
    this.#dirty = new Set();
    try {
      await this.#keepTargets(dirty);
      if (this.#mayAdvance(dirty)) await this.#advance();
    } catch (error) {
      for (const name of dirty) this.#dirty.add(name);
      throw error;
    }
  }

  async #keepTargets(names: ReadonlySet<string>): Promise<void> {
    const { rollouts } = this.#deps;
    await rollouts.setTargets(adoptions(names, this.#deps, rollouts.head.active));
    await rollouts.setTargets(proofs(names, this.#deps, rollouts.newest));
  }

  /** A rollout that has ended only needs attention if a node that it left behind has changed. */
  #mayAdvance(dirty: ReadonlySet<string>): boolean {
    const state = this.#deps.rollouts.newest;
    if (state === undefined) return false;
    if (!isRolloutEnded(state.status)) return true;
    if (this.#leftBehind?.state !== state) this.#leftBehind = stragglersOf(state);
    const { nodes, deadline } = this.#leftBehind;
    if (deadline !== undefined && deadline <= this.#deps.clocks().at) return true;
    return [...dirty].some((node) => nodes.has(node));
  }

  async #advance(): Promise<void> {
    const { rollouts } = this.#deps;
    for (;;) {
      const present = rollouts.newest;
      if (present === undefined) return;
      const { state, observation } = await this.#observe(present);
      const next = this.#looking(() => advance(state, observation));
      if (next.state === present && next.targets.length === 0) {
        this.#wakeLater(next.state, observation.at);
        for (const listener of this.#waitingListeners) listener(present, observation);
        return;
      }
      await rollouts.put(next);
      // Changes that arrived in the meantime get their own turn, together with those that follow until then.
      if (this.#dirty.size > 0) return;
    }
  }

  #wakeLater(state: RolloutState, at: number): void {
    const deadline = nextDeadline(state, at);
    if (isRolloutEnded(state.status) && deadline === undefined) return;
    const until = deadline === undefined ? idleCheckMs : Math.max(0, deadline - at);
    this.#scheduler.in(isRolloutEnded(state.status) ? until : Math.min(idleCheckMs, until));
  }

  /** Observes the nodes, and adjusts the rollout's times to the clock at that moment. */
  async #observe(
    state: RolloutState,
  ): Promise<{ readonly state: RolloutState; readonly observation: Observation }> {
    const { manifests, nodes, targets, clocks } = this.#deps;
    const { revision, policy } = state;
    const previous = new Map(state.nodes.map((node) => [node.node, node.previous]));
    // The step that adds a node to the rollout can also start it, so it must know the services that it leaves.
    for (const { name } of nodes.places()) {
      if (!previous.has(name)) previous.set(name, previousOf(state, name, targets.get(name)?.good ?? 0));
    }
    for (const needed of new Set([revision, state.from, ...previous.values()])) {
      await manifests.prepare(needed);
    }
    const watch = await this.#deps.watcher?.of(state);
    const migrated = (await this.#deps.migrated?.(state.from, revision)) ?? [];
    const { ranks, instances, touched } = this.#changeOf(state);
    const back = (name: string): number => previous.get(name) ?? 0;
    const isCounted = policy.maxUnavailable !== null;
    const query = { revision, back, ranks, instances, touched: isCounted ? touched() : undefined };
    const observed = this.#looking(() => nodes.observe(query));
    const clock = clocks();
    const verdicts = this.#looking(() => watch?.verdicts(state, observed));
    return {
      state: withMigrated(keepTime(state, clock), migrated),
      observation: { at: clock.at, nodes: observed, verdicts },
    };
  }

  /** The summary of the change, cached until the rollout or the number of nodes changes. */
  #changeOf({ revision, from }: RolloutState): ChangeSummary {
    const { manifests, nodes } = this.#deps;
    const places = nodes.places();
    const key = `${revision}/${places.length}`;
    if (this.#change?.key !== key) this.#change = summarizeChange({ key, revision, from, places, manifests });
    return this.#change;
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
