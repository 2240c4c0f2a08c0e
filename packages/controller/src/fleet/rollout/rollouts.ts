import {
  awaitedServices,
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
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { entryAt } from '../../records/manifests/mixed-manifests.js';
import type { Head, Revisions } from '../../records/manifests/revisions.js';
import type { EventBus } from '../nodes/event-bus.js';
import type { Nodes } from '../nodes/nodes.js';
import type { PauseReasons } from '../nodes/pause-reasons.js';
import { withChange } from '../nodes/service-targets.js';
import type { Target, Targets } from '../nodes/targets.js';
import type { Turn } from './overlap.js';
import { sharedServices, turnOf, waitsToContinue } from './overlap.js';
import type { Placed } from './place-rollout.js';
import { placeRollout, withRollout } from './place-rollout.js';
import type { ServiceChangesDeps } from './service-changes.js';
import { ServiceChanges } from './service-changes.js';
import { ServiceVersions } from './service-versions.js';
import type { Advance, RolloutState } from './state.js';
import { beginRollout, owning, unitsOf, withTurn } from './state.js';
import type { StepEvents } from './step-events.js';
import {
  findLastChange,
  type Header,
  listRollouts,
  listStatuses,
  readRollout,
  rolloutWrites,
} from './stored.js';
import { rolloutView } from './view.js';

export interface RolloutsDeps extends ServiceChangesDeps {
  readonly store: Store;
  readonly manifests: ServiceChangesDeps['manifests'] & Pick<Manifests, 'prepared'>;
  readonly targets: Targets;
  readonly revisions: Pick<Revisions, 'head' | 'record' | 'view' | 'removal'>;
  readonly nodes: Pick<Nodes, 'targetsChanged' | 'places' | 'place'>;
  /** How many rollouts change nodes at once: a controller passes `apply.parallelRollouts`. Without it, one. */
  readonly limit?: number;
  /** Default: there are none. */
  readonly holds?: Pick<PauseReasons, 'isHeld' | 'onHeld' | 'onReleased'>;
  readonly stepEvents: Pick<StepEvents, 'list'>;
  readonly events: Pick<EventBus, 'publish'>;
  /** Changes and reads of rollouts run here. `commit`, `put` and `setTargets` must be called within it. */
  readonly queue: SerialQueue;
  /** Why maintenance keeps the rollout from changing nodes now; empty (default): it doesn't. */
  readonly waitsForMaintenance?: (state: RolloutState) => string;
  readonly logger: Logger;
}

/** One transaction. */
interface Transition {
  /** The rollouts that change. */
  readonly states: readonly RolloutState[];
  /** Default: the same. */
  readonly head?: Head;
  readonly targets?: readonly Target[];
  readonly writes?: readonly Write[];
  readonly compare?: readonly Compare[];
  /** Called before anyone is notified. */
  readonly committed?: () => void;
}

/**
 * The stored rollouts. The current ones are also kept in memory, and change: each change is stored first, then
 * sent to nodes and subscribers.
 */
export class Rollouts {
  readonly #deps: RolloutsDeps;
  readonly #listeners: (() => void)[] = [];
  readonly #successListeners: (() => void)[] = [];
  readonly changes: ServiceChanges;
  #head: Head = { latest: 0, active: 0 };
  #versions: ServiceVersions;
  /** By revision, oldest first. */
  #current = new Map<number, Stored<RolloutState>>();

  constructor(deps: RolloutsDeps) {
    this.#deps = deps;
    this.#versions = new ServiceVersions(this.#head, [], deps);
    this.changes = new ServiceChanges(deps, () => this.#versions);
    const publishWaiting = (): void => {
      for (const state of this.running) this.#publish(state);
    };
    deps.holds?.onHeld(publishWaiting);
    deps.holds?.onReleased(publishWaiting);
  }

  /** Reads the current rollouts. */
  async open(): Promise<void> {
    const { store, revisions } = this.#deps;
    const head = (await revisions.head()).value;
    const current = new Map<number, Stored<RolloutState>>();
    for (const revision of [...(head.open ?? []), head.latest]) {
      const stored = await readRollout(store, revision);
      if (stored !== undefined) current.set(revision, stored);
    }
    this.#remember(head, current);
    for (const revision of this.#versions.goodRevisions) await this.#deps.manifests.prepare(revision);
  }

  #remember(head: Head, current: Map<number, Stored<RolloutState>>): void {
    [this.#head, this.#current, this.#deps.targets.good] = [head, current, head];
    const states = [...current.values()].map(({ value }) => value);
    this.#versions = new ServiceVersions(head, states, this.#deps);
  }

  /** Reads them again, and notifies subscribers. */
  async reload(): Promise<void> {
    await this.open();
    for (const state of this.current) {
      this.#publish(state);
      await this.#publishRevision(state.revision);
    }
  }

  /** The answers for each service at this moment. */
  get versions(): ServiceVersions {
    return this.#versions;
  }

  /** See `ServiceVersions.rollouts`. */
  get current(): readonly RolloutState[] {
    return this.#versions.rollouts;
  }

  /** Those that haven't ended, also queued ones. Oldest first. */
  get running(): readonly RolloutState[] {
    return this.#versions.running;
  }

  /** For fields and commands that know only one rollout. A correction of the spec doesn't hide the failure before it. */
  get shown(): RolloutState | undefined {
    const all = this.current.filter(({ policy }) => !policy.isCorrection);
    const running = all.filter(({ status }) => !isRolloutEnded(status));
    return running.findLast(({ queued }) => !queued) ?? running.at(-1) ?? all.at(-1) ?? this.current.at(-1);
  }

  /** Undefined unless it is current. */
  find(revision: number): RolloutState | undefined {
    return this.#current.get(revision)?.value;
  }

  async read(revision: number): Promise<RolloutState | undefined> {
    return this.find(revision) ?? (await readRollout(this.#deps.store, revision))?.value;
  }

  /** The services that the rollout of this content would change. */
  async ownership(content: RevisionContent, only?: readonly string[]): Promise<readonly string[]> {
    return owning(await this.changes.ownership(content, only)).services;
  }

  /** A rollout as operations return it. */
  view(state: RolloutState): RolloutView {
    const { latest } = this.#head;
    const view = rolloutView(
      state,
      this.#current.has(state.revision) ? state.revision : latest,
      this.#deps.holds?.isHeld,
    );
    return state.revision === latest && state.from === (state.editOf ?? latest - 1)
      ? view
      : { ...view, isPartial: true };
  }

  #publish(state: RolloutState): void {
    this.#deps.events.publish(() => ({ type: 'rollout', rollout: this.view(state) }));
  }

  /**
   * The rollout of a revision with the events of its steps. Default: see `shown`.
   * @throws ShoalError `not_found`
   */
  async get(revision?: number): Promise<RolloutView & { readonly events: readonly StepEventView[] }> {
    const { queue, stepEvents, revisions } = this.#deps;
    // Read in the queue, so that callers who see a step of the rollout also see its targets.
    const stored = await queue.run(() => this.read(revision ?? this.shown?.revision ?? 0));
    if (stored === undefined) throw (await revisions.removal(revision ?? 0)) ?? noRollout(revision);
    const rollout = this.view(stored);
    return { ...rollout, events: await stepEvents.list(rollout.revision) };
  }

  /** The status of the newest rollouts. */
  statuses(limit: number): Promise<readonly Pick<RolloutView, 'status'>[]> {
    return listStatuses(this.#deps.store, limit);
  }

  /** See `findLastChange`. */
  lastChange(units: readonly string[], since: number): Promise<Header | undefined> {
    return findLastChange(this.#deps.store, units, since);
  }

  /** Newest first. */
  async list(limit: number): Promise<readonly RolloutView[]> {
    const rollouts = await listRollouts(this.#deps.store, limit);
    return rollouts.map((state) => this.view(state));
  }

  /**
   * Commits a revision with its rollout, which starts, replaces another one, or is queued.
   * `together`: the revision's own keys, and more conditions.
   * @throws ShoalError `conflict` if another commit came first, `resource_exhausted` if the queue is full
   */
  async commit(
    begun: RolloutState,
    content: RevisionContent,
    together: Pick<Transition, 'writes' | 'compare' | 'committed'>,
  ): Promise<void> {
    const placed = begun.policy.isCorrection
      ? { state: begun, replaces: [] }
      : await this.#place(begun, content);
    const head = await this.#deps.revisions.head();
    const compare = [...(together.compare ?? []), { key: keys.head, modRevision: head.modRevision }];
    const transition = withRollout(this.#head, this.current, placed, begun.startedAt);
    if (head.value.latest >= begun.revision || !(await this.#store({ ...together, compare, ...transition })))
      throw new ShoalError('revision-race', 'Another revision was committed at the same time', {
        hint: 'Check it, then try again: shoal revision ls',
      });
    for (const listener of this.#listeners) listener();
  }

  /** Decides what a new rollout owns, where it starts from, and whether it has to wait. */
  async #place(begun: RolloutState, content: RevisionContent): Promise<Placed> {
    const { changes, versions } = this;
    const { revision, policy } = begun;
    const units = [
      ...(await changes.ownership(content, policy.only)),
      ...(await changes.withoutVersion(content)),
    ];
    const own = owning(units);
    // The watch's undo starts from the revision that went bad.
    const bad = this.current.findLast(
      (one) => policy.isUndo && one.watch && sharedServices(one, own).length > 0,
    );
    const from = bad?.revision ?? (await changes.before(units, revision));
    const needs = awaitedServices(own.services, [content, versions.goodContent ?? content]);
    const placed = placeRollout({ ...begun, ...own, from, needs }, versions, this.#deps.limit ?? 1);
    return placed.state.queued
      ? placed
      : { ...placed, state: this.afterMaintenance(placed.state, begun.startedAt) };
  }

  /** Whether a queued rollout can start now. It can if `waits` is empty. */
  turnOf(state: RolloutState): Turn {
    return turnOf(state, this.current, this.#deps.limit ?? 1);
  }

  /** Makes a started rollout wait for its turn, or ends that wait. Returns the same state if nothing changes. */
  inTurn(state: RolloutState, at: number): RolloutState {
    const waits = waitsToContinue(state, this.current, this.#deps.limit ?? 1);
    return waits === '' ? this.afterMaintenance(state, at) : withTurn(state, waits, at);
  }

  /** A rollout that waits for maintenance has started, and owns its services, so that the run begins no further node. */
  afterMaintenance(state: RolloutState, at: number): RolloutState {
    return withTurn(state, this.#deps.waitsForMaintenance?.(state) ?? '', at);
  }

  /** Starts a queued rollout. Its deadline counts from now. */
  async start(queued: RolloutState, replaces: readonly RolloutState[], at: number): Promise<void> {
    const { revision, policy, needs = [], startedAt, editOf = revision - 1 } = queued;
    const units = unitsOf(queued);
    const from = policy.isUndo ? queued.from : await this.changes.before(units, revision);
    const state = {
      ...beginRollout({ revision, from, at, policy }),
      ...owning(units),
      needs,
      startedAt,
      editOf,
    };
    const placed = { state: this.afterMaintenance(state, at), replaces };
    await this.#mustStore(withRollout(this.#head, this.current, placed, at), revision);
  }

  /** Called after each commit. Listeners must not throw. */
  onCommit(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Called when a rollout has succeeded. Listeners must not throw. */
  onSuccess(listener: () => void): void {
    this.#successListeners.push(listener);
  }

  /** Stores the next state of a current rollout, together with `writes`, then acts on it. */
  async put({ state, targets: changes }: Advance, writes: readonly Write[] = []): Promise<void> {
    const before = this.find(state.revision);
    if (before === undefined) throw noRollout(state.revision);
    const targets = changes.map((change) =>
      withChange(this.#deps.targets.get(change.node), change, state, this.#head, this.#hasOn(change.node)),
    );
    const succeeds = state.status === 'succeeded' && before.status !== 'succeeded';
    const { services: _, ...rest } = this.#head;
    const head = succeeds ? { ...rest, ...(await this.changes.goodAfter(state)) } : undefined;
    await this.#mustStore({ states: [state], targets, writes, ...(head && { head }) }, state.revision);
    if (succeeds) for (const listener of this.#successListeners) listener();
  }

  /** Returns whether a node has a service in a prepared revision. If that can't be compiled for it, it may. */
  #hasOn(node: string): (service: string, revision: number) => boolean {
    const place = this.#deps.nodes.place(node);
    return (service, revision) => {
      if (place === undefined) return true;
      const compiled = this.#deps.manifests.at(place, revision);
      return ShoalError.is(compiled) || entryAt(compiled, service) !== undefined;
    };
  }

  /** Stores targets that aren't part of a rollout, then acts on them. */
  async setTargets(targets: readonly Target[]): Promise<void> {
    if (targets.length > 0) await this.#store({ states: [], targets });
  }

  async #mustStore(transition: Transition, revision: number): Promise<void> {
    if (await this.#store(transition)) return;
    throw new ShoalError(
      'rollout-changed',
      `The rollout of revision ${revision} was changed at the same time`,
    );
  }

  /** False: something else was stored first. */
  async #store({
    states,
    head,
    targets = [],
    writes = [],
    compare = [],
    committed,
  }: Transition): Promise<boolean> {
    const { store, manifests, nodes } = this.#deps;
    const [before, was] = [this.#current, this.#head];
    const revisions = targets.flatMap(({ services }) =>
      Object.values(services).map(({ revision }) => revision),
    );
    for (const revision of new Set(revisions)) await manifests.prepare(revision);
    const known = states.flatMap(({ revision }) => before.get(revision) ?? []);
    const result = await store.transact({
      compare: [
        ...compare,
        ...known.map(({ value, modRevision }) => ({ key: keys.rollout(value.revision), modRevision })),
      ],
      writes: [
        ...writes,
        ...(head ? [putJson(keys.head, head)] : []),
        ...states.flatMap((state) => rolloutWrites(before.get(state.revision)?.value, state)),
        ...this.#deps.targets.writes(targets),
      ],
    });
    if (!result.committed) {
      await this.open();
      return false;
    }
    committed?.();
    const all = new Map([
      ...before,
      ...states.map((value) => [value.revision, { value, modRevision: result.revision }] as const),
    ]);
    const { latest, open = [], active, services } = head ?? was;
    this.#remember(
      head ?? was,
      new Map([...all].filter(([revision]) => revision === latest || open.includes(revision))),
    );
    this.#deps.targets.stored(targets);
    // Each target falls back on the good versions.
    const isNewGood = active !== was.active || services !== was.services;
    await nodes.targetsChanged(
      isNewGood ? nodes.places().map(({ name }) => name) : targets.map(({ node }) => node),
    );
    await this.#announce(before, states);
    if (active !== was.active && was.active !== 0) await this.#publishRevision(was.active);
    return true;
  }

  async #announce(
    before: ReadonlyMap<number, Stored<RolloutState>>,
    states: readonly RolloutState[],
  ): Promise<void> {
    for (const [revision, { value }] of before) {
      if (this.#current.has(revision) || states.some((one) => one.revision === revision)) continue;
      // Its suggested actions no longer apply. A restore by the watch has written its outcome together with the revision.
      this.#publish((value.watch && (await this.read(revision))) ?? value);
    }
    for (const state of states) {
      const { revision, status, cause } = state;
      this.#publish(state);
      if (status === before.get(revision)?.value.status) continue;
      if (before.has(revision)) this.#deps.logger.info({ revision, status, cause }, 'rollout');
      await this.#publishRevision(revision);
    }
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
