import {
  isRolloutEnded,
  type Logger,
  type RolloutView,
  type SerialQueue,
  ShoalError,
  type StepEventView,
} from '@shoal/common';
import { putJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Compare, Store, Write } from '../../base/store/store.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Head, Revisions } from '../../records/manifests/revisions.js';
import type { EventBus } from '../nodes/event-bus.js';
import type { Nodes } from '../nodes/nodes.js';
import type { PauseReasons } from '../nodes/pause-reasons.js';
import type { TargetChange, Targets } from '../nodes/targets.js';
import { supersede } from './machine.js';
import type { Advance, RolloutState } from './state.js';
import type { StepEvents } from './step-events.js';
import { listRollouts, listStatuses, openRollout, readRollout, rolloutWrites } from './stored.js';
import { rolloutView } from './view.js';

export interface RolloutsDeps {
  readonly store: Store;
  readonly revisions: Pick<Revisions, 'head' | 'record' | 'view' | 'removal'>;
  readonly manifests: Pick<Manifests, 'prepare'>;
  readonly targets: Targets;
  readonly nodes: Pick<Nodes, 'targetsChanged'>;
  /** Default: there are none. */
  readonly holds?: Pick<PauseReasons, 'isHeld' | 'onHeld' | 'onReleased'>;
  readonly stepEvents: Pick<StepEvents, 'list'>;
  readonly events: Pick<EventBus, 'publish'>;
  /** Changes and reads of rollouts run here. `commit`, `put` and `setTargets` must be called within it. */
  readonly queue: SerialQueue;
  /** Throws if no rollout may start now. Default: one always may. */
  readonly checkStart?: () => void;
  readonly logger: Logger;
}

/**
 * The stored rollouts. The newest one is also kept in memory, and changes: each change is stored first, then
 * sent to nodes and subscribers.
 */
export class Rollouts {
  readonly #deps: RolloutsDeps;
  readonly #listeners: (() => void)[] = [];
  #newest: Stored<RolloutState> | undefined;
  #head: Head = { latest: 0, active: 0 };

  constructor(deps: RolloutsDeps) {
    this.#deps = deps;
    const publishWaiting = (): void => {
      if (this.newest && !isRolloutEnded(this.newest.status)) this.#publish(this.newest);
    };
    deps.holds?.onHeld(publishWaiting);
    deps.holds?.onReleased(publishWaiting);
  }

  /** Reads the newest rollout. */
  async open(): Promise<void> {
    const { store, revisions } = this.#deps;
    this.#head = (await revisions.head()).value;
    this.#newest = await openRollout(store, this.#head.latest);
  }

  /** Reads the newest rollout again, and notifies subscribers. */
  async reload(): Promise<void> {
    await this.open();
    const { newest } = this;
    if (newest === undefined) return;
    this.#publish(newest);
    await this.#publishRevision(newest.revision);
  }

  /** The newest rollout; undefined if there is none. */
  get newest(): RolloutState | undefined {
    return this.#newest?.value;
  }

  /** A rollout as operations return it. */
  view(state: RolloutState): RolloutView {
    return rolloutView(state, this.#head.latest, this.#deps.holds?.isHeld);
  }

  #publish(state: RolloutState): void {
    this.#deps.events.publish(() => ({ type: 'rollout', rollout: this.view(state) }));
  }

  get head(): Head {
    return this.#head;
  }

  /**
   * The rollout of a revision with the events of its steps. Default: the newest.
   * @throws ShoalError `not_found`
   */
  async get(revision?: number): Promise<RolloutView & { readonly events: readonly StepEventView[] }> {
    const { store, queue, stepEvents, revisions } = this.#deps;
    // Read in the queue, so that callers who see a step of the rollout also see its targets.
    const stored = await queue.run(() => readRollout(store, revision ?? this.#head.latest));
    if (stored === undefined) throw (await revisions.removal(revision ?? 0)) ?? noRollout(revision);
    const rollout = this.view(stored.value);
    return { ...rollout, events: await stepEvents.list(rollout.revision) };
  }

  /** The status of the newest rollouts. */
  statuses(limit: number): Promise<readonly Pick<RolloutView, 'status'>[]> {
    return listStatuses(this.#deps.store, limit);
  }

  /** Newest first. */
  async list(limit: number): Promise<readonly RolloutView[]> {
    const rollouts = await listRollouts(this.#deps.store, limit);
    return rollouts.map((state) => this.view(state));
  }

  /**
   * Commits a revision with its rollout, which supersedes a running one. `head`: the head that was read;
   * `writes`: the revision's own keys; `compare`: more conditions; `committed`: called before anyone is notified.
   * @throws ShoalError `conflict` if another commit came first
   */
  async commit(
    begun: RolloutState,
    head: Stored<Head>,
    writes: readonly Write[],
    compare: readonly Compare[] = [],
    committed?: () => void,
  ): Promise<void> {
    const { store } = this.#deps;
    this.#deps.checkStart?.();
    const running = this.#newest;
    const { state: superseded, carried } =
      running === undefined ? { state: undefined, carried: {} } : supersede(running.value, begun.startedAt);
    const isSuperseding = running !== undefined && superseded !== undefined && superseded !== running.value;
    const state = { ...begun, carried };
    const next: Head = { latest: state.revision, active: head.value.active };
    const result = await store.transact({
      compare: [
        ...compare,
        { key: keys.head, modRevision: head.modRevision },
        ...(isSuperseding
          ? [{ key: keys.rollout(superseded.revision), modRevision: running.modRevision }]
          : []),
      ],
      writes: [
        ...writes,
        putJson(keys.head, next),
        ...rolloutWrites(undefined, state),
        ...(isSuperseding ? rolloutWrites(running.value, superseded) : []),
      ],
    });
    if (!result.committed)
      throw new ShoalError('revision-race', 'Another revision was committed at the same time', {
        hint: 'Check it, then try again: shoal revision ls',
      });
    committed?.();
    this.#head = next;
    this.#newest = { value: state, modRevision: result.revision };
    // Its suggested actions no longer apply.
    if (superseded !== undefined) {
      // A restore by the watch has written its outcome together with the revision.
      const last = state.policy.isUndo ? (await readRollout(store, superseded.revision))?.value : undefined;
      this.#publish(last ?? superseded);
    }
    if (isSuperseding) await this.#publishRevision(superseded.revision);
    this.#publish(state);
    await this.#publishRevision(state.revision);
    for (const listener of this.#listeners) listener();
  }

  /** Called after each commit. Listeners must not throw. */
  onCommit(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Stores the next state of the newest rollout, together with `writes`, then acts on it. */
  async put({ state, targets }: Advance, writes: readonly Write[] = []): Promise<void> {
    const { store, logger } = this.#deps;
    const present = this.#newest;
    if (present === undefined) throw noRollout(state.revision);
    const before = present.value;
    if (isRolloutEnded(before.status) && !isRolloutEnded(state.status)) this.#deps.checkStart?.();
    const succeeds = state.status === 'succeeded' && before.status !== 'succeeded';
    const head: Head = succeeds ? { ...this.#head, active: state.revision } : this.#head;
    const result = await store.transact({
      compare: [{ key: keys.rollout(state.revision), modRevision: present.modRevision }],
      writes: [
        ...rolloutWrites(before, state),
        ...(succeeds ? [putJson(keys.head, head)] : []),
        ...this.#deps.targets.writes(targets),
        ...writes,
      ],
    });
    if (!result.committed) {
      this.#newest = await readRollout(store, state.revision);
      throw new ShoalError(
        'rollout-changed',
        `The rollout of revision ${state.revision} was changed at the same time`,
      );
    }
    const wasActive = this.#head.active;
    this.#head = head;
    this.#newest = { value: state, modRevision: result.revision };
    await this.#targetsStored(targets);
    this.#publish(state);
    if (state.status === before.status) return;
    logger.info({ revision: state.revision, status: state.status, cause: state.cause }, 'rollout');
    await this.#publishRevision(state.revision);
    if (wasActive !== head.active && wasActive !== 0) await this.#publishRevision(wasActive);
  }

  /** Stores targets that aren't part of the rollout, then acts on them. */
  async setTargets(changes: readonly TargetChange[]): Promise<void> {
    if (changes.length === 0) return;
    await this.#deps.store.transact({ writes: this.#deps.targets.writes(changes) });
    await this.#targetsStored(changes);
  }

  async #targetsStored(targets: readonly TargetChange[]): Promise<void> {
    for (const revision of new Set(targets.map((target) => target.revision))) {
      await this.#deps.manifests.prepare(revision);
    }
    this.#deps.targets.stored(targets);
    await this.#deps.nodes.targetsChanged(targets.map(({ node }) => node));
  }

  async #publishRevision(number: number): Promise<void> {
    const { revisions, events } = this.#deps;
    const revision = await revisions.view(await revisions.record(number));
    events.publish({ type: 'revision', revision });
  }
}

/** The error if a revision, or (undefined) the cluster, has no rollout. */
export function noRollout(revision: number | undefined): ShoalError {
  if (revision === undefined)
    return new ShoalError('rollout-none', 'There is no rollout yet', {
      hint: ({ command }) => `Start the first one: ${command}`,
    });
  return new ShoalError('rollout-unknown', `There is no rollout of revision ${revision}`, {
    hint: 'List the revisions: shoal revision ls',
  });
}
