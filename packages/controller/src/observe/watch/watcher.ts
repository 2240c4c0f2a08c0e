import {
  changedBalancers,
  type GatePolicy,
  isRolloutEnded,
  type Logger,
  type Manifest,
  messageOf,
  type Rehearsal__Output,
  type SerialQueue,
  type WatchView,
} from '@shoal/common';
import type { Transaction } from '../../base/store/store.js';
import type { Strictness } from '../../fleet/nodes/gate.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { TargetPart } from '../../fleet/nodes/service-targets.js';
import { touchedServices } from '../../fleet/rollout/change-summary.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { isInProgress, type RolloutNode, type RolloutState, unitsOf } from '../../fleet/rollout/state.js';
import { rolloutWrites } from '../../fleet/rollout/stored.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { alertMs, nextWatch } from './after-end.js';
import { NodeQuestions, type Period, type Reading } from './ask-nodes.js';
import { ChangeWatch } from './change-watch.js';
import { askAboutClients, planRehearsal } from './rehearsal-plan.js';
import { findSwitchover } from './switchover.js';
import { Topology } from './topology.js';

export interface WatcherDeps {
  readonly nodes: Nodes;
  readonly manifests: Pick<Manifests, 'at' | 'content'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current' | 'find' | 'put' | 'reload'>;
  readonly queue: SerialQueue;
  readonly strictness: Strictness;
  /** The setting `apply.brokenCallers`. */
  readonly brokenCallers: 'stop' | 'warn';
  /** The setting `apply.restoreApplications`. */
  readonly restoresApplications: boolean;
  /** Restores what `revision` owns from the revision `from`. It is called within the queue. */
  readonly restore: (undo: {
    from: number;
    units: readonly string[];
    revision: number;
    reason: string;
    together: Transaction;
  }) => Promise<unknown>;
  /** The rollout may be able to go on. */
  readonly wake: () => void;
  readonly logger: Logger;
  readonly now: () => number;
}

/** A release that has broken a caller. */
export interface HarmfulRelease extends Pick<RolloutState, 'revision' | 'from'> {
  readonly service: string;
  readonly caller: string;
  /** When that was last seen, ms since the epoch. */
  readonly at: number;
}

const lookMs = 1000;
/** After a node's turn, its callers need this long to show whether it has broken them, ms. */
const undecidedMs = 30_000;
/** A release explains its caller's errors for this long after they were last seen: its rollback and the figures lag. */
const explainsMs = 120_000;
/** A rollback that ended less than this before has left its errors in the traffic, ms. */
const taintedMs = 70_000;

/** Judges each rollout by what clients get, while it runs and for a while after. */
export class Watcher {
  readonly #deps: WatcherDeps;
  readonly #questions: NodeQuestions;
  /** By revision. */
  readonly #watches = new Map<number, ChangeWatch>();
  #newest: { readonly revision: number; readonly topology: Topology | undefined } | undefined;
  #goodUntil = new Map<string, number>();
  #undoneAt = 0;
  /** Revisions that were replaced lately, and until when they may have answered. */
  readonly #replaced = new Map<number, { readonly content: Topology['content']; until: number }>();
  /** By the services that show it: the caller, and what is in front of that. */
  readonly #harmful = new Map<string, HarmfulRelease>();
  /** The revisions at which it has looked. */
  readonly #lookedAt = new Set<number>();
  /** The looks in progress, by revision. A node that is slow to answer delays only its own rollouts. */
  readonly #looks = new Map<number, Promise<unknown>>();
  #isPaused: () => boolean = () => true;
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: WatcherDeps) {
    this.#deps = deps;
    this.#questions = new NodeQuestions(deps);
  }

  /** `isPaused`: nothing may be changed now. */
  start(isPaused: () => boolean): void {
    this.#isPaused = isPaused;
    this.#timer = setInterval(() => this.#lookAtAll(), lookMs).unref();
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.all(this.#looks.values());
  }

  /** The rehearsals of these services, if a spec replaced the revision `from`. */
  async rehearsals(
    from: number,
    next: RevisionContent,
    services: Iterable<string>,
  ): Promise<Rehearsal__Output[]> {
    return this.#rehearsals(await this.#topology(from), new Topology(next), services);
  }

  async #rehearsals(
    old: Topology | undefined,
    topology: Topology,
    services: Iterable<string>,
  ): Promise<Rehearsal__Output[]> {
    const { nodes, now } = this.#deps;
    const asking = { questions: this.#questions, places: nodes.places(), now: now() };
    const planned = [...services].map(async (service) => {
      const unasked = planRehearsal(service, old, topology, { paths: [], arePooled: false, speakHttp: true });
      return unasked && planRehearsal(service, old, topology, await askAboutClients(service, old, asking));
    });
    return (await Promise.all(planned)).filter((one) => one !== undefined);
  }

  /** The watch over a rollout. It must exist before the first offer. Must be called within the queue. */
  async of(state: RolloutState): Promise<ChangeWatch> {
    const { nodes, manifests, rollouts, now } = this.#deps;
    const { revision, from } = state;
    if (state.status === 'undoing') this.#noteBad(state);
    if (state.policy.isUndo && !isRolloutEnded(state.status)) this.#undoneAt = now();
    const replaced = this.#replaced.get(from);
    if (replaced !== undefined) replaced.until = state.endedAt ?? now();
    const known = this.#watches.get(revision);
    if (known !== undefined) return known;
    const old = await this.#topology(from);
    const topology = new Topology(await manifests.content(revision), old?.content);
    const touched = touchedServices(
      nodes.places().map((place) => [manifests.at(place, from), manifests.at(place, revision)] as const),
    );
    const changed = new Set([...touched].filter((name) => state.services.includes(name)));
    const rehearsals = await this.#rehearsals(old, topology, changed);
    if (now() - this.#undoneAt > taintedMs) this.#goodUntil = new Map();
    const own = { questions: this.#questions, old, topology, goodUntil: new Map(this.#goodUntil) };
    if (old !== undefined) this.#replaced.set(from, { content: old.content, until: now() });
    // The minute before this change can have requests from before the previous one.
    for (const [number, { until }] of this.#replaced)
      if (now() - until > taintedMs) this.#replaced.delete(number);
    const intended = [...this.#replaced.values()].flatMap(({ content }) =>
      changedBalancers(content, topology.content, nodes.places()),
    );
    const watch = new ChangeWatch(revision, {
      ...this.#deps,
      ...own,
      changed,
      rehearsals,
      intended,
      isChanging: (service, since) =>
        rollouts.current.some(
          (one) => !one.queued && one.services.includes(service) && (one.endedAt ?? now()) > since,
        ),
      calledRelease: (service) => this.#calledRelease(service, revision, topology),
      onBroken: (service, caller) => {
        for (const name of [caller, ...topology.httpPools(caller).map(({ balancer }) => balancer)])
          this.#harmful.set(name, { revision, from, service, caller, at: now() });
      },
    });
    this.#watches.set(revision, watch);
    return watch;
  }

  /** The gate for an offer; undefined if it isn't part of a current rollout. */
  gate(
    { node, revision, batch }: TargetPart,
    { services }: Manifest,
    changed: readonly string[],
  ): GatePolicy | undefined {
    const state = this.#deps.rollouts.find(revision);
    // A node that was offline may have missed other rollouts too, for which this one's gate could be too lenient.
    if (!changed.every((name) => state?.services.includes(name))) return undefined;
    const names = services.map(({ name }) => name);
    return state && this.#watches.get(revision)?.gate(state, node, batch, names);
  }

  /** The switchover of a service, or of one that it needs, that explains its trouble since then (ms since the epoch). */
  async switchover(service: string, troubleAt: number): Promise<string | undefined> {
    const { nodes, rollouts, now } = this.#deps;
    const revision = rollouts.versions.latest;
    if (this.#newest?.revision !== revision)
      this.#newest = { revision, topology: await this.#topology(revision) };
    return findSwitchover(
      [service, ...(this.#newest.topology?.graph.allDependencies(service) ?? [])],
      nodes,
      troubleAt,
      now(),
    );
  }

  /** The release of another service that explains why this one has failed lately. */
  harmfulRelease(service: string): HarmfulRelease | undefined {
    for (const [name, { at }] of this.#harmful)
      if (this.#deps.now() - at > explainsMs) this.#harmful.delete(name);
    return this.#harmful.get(service);
  }

  /** Without this, the watch after a caller's own release would restore the caller. */
  #calledRelease(caller: string, revision: number, topology: Topology): string | undefined {
    const { rollouts, now } = this.#deps;
    const harmful = this.harmfulRelease(caller);
    if (harmful !== undefined && harmful.revision !== revision)
      return `revision ${harmful.revision} of ${harmful.service} broke its caller ${harmful.caller}`;
    const isRecent = (node: RolloutNode): boolean =>
      node.startedAt !== null && (isInProgress(node) || now() - (node.endedAt ?? 0) < undecidedMs);
    const called = rollouts.current
      .flatMap((one) => (one.revision !== revision && one.nodes.some(isRecent) ? one.services : []))
      .find((service) => topology.callers(service).some(({ name }) => name === caller));
    return called && `${called}, which it calls, is being changed`;
  }

  /** What the load balancers of a revision saw of a service on one node; undefined if it has none. */
  async atBalancers(revision: number, service: string, period: Period): Promise<Reading | undefined> {
    const topology = await this.#topology(revision);
    return topology && this.#questions.atBalancers(topology, service, [period]);
  }

  async #topology(revision: number): Promise<Topology | undefined> {
    return revision === 0 ? undefined : new Topology(await this.#deps.manifests.content(revision));
  }

  /** Remembers since when nodes have run a bad revision. */
  #noteBad({ nodes, revision }: RolloutState): void {
    const watch = this.#watches.get(revision);
    for (const { node, startedAt } of nodes)
      if (startedAt !== null && (!this.#goodUntil.has(node) || watch?.wasServingWell(node)))
        this.#goodUntil.set(node, startedAt);
    this.#undoneAt = this.#deps.now();
  }

  #lookAtAll(): void {
    const { rollouts, logger } = this.#deps;
    for (const known of [this.#watches, this.#lookedAt])
      for (const revision of known.keys()) if (!rollouts.find(revision)) known.delete(revision);
    for (const state of rollouts.current) {
      const { revision, queued } = state;
      if (queued || this.#looks.has(revision) || this.#isPaused()) continue;
      const look = this.#look(state)
        .catch((err: unknown) => logger.error({ err, revision }, 'changed services not checked'))
        .then(() => this.#looks.delete(revision));
      this.#looks.set(revision, look);
    }
  }

  async #look(state: RolloutState): Promise<void> {
    const { rollouts, queue, wake, now } = this.#deps;
    const { watch, revision } = state;
    const isOpen =
      watch?.status === 'watching' || (watch?.status === 'alerted' && now() < watch.until + alertMs);
    if (isRolloutEnded(state.status) ? !isOpen : state.status === 'undoing') return;
    if (watch?.status === 'watching' && !this.#lookedAt.has(revision) && now() >= watch.until)
      return this.#store(revision, {
        ...watch,
        status: 'interrupted',
        text: "the controller wasn't running",
      });
    this.#lookedAt.add(revision);
    const changeWatch = await queue.run(() => this.of(rollouts.find(revision) ?? state));
    if (!rollouts.find(revision)) return;
    const wasAwaited = changeWatch.isAwaited;
    await changeWatch.look(state);
    if (watch === undefined) return wasAwaited || changeWatch.isAwaited ? wake() : undefined;
    const [at, watched] = [now(), changeWatch.watched()];
    // Nodes are only asked for their data if nothing else speaks against a restore.
    const isDue = nextWatch(watch, at, watched, () => undefined).status === 'restored';
    const obstacle = isDue ? await changeWatch.obstacle(state) : undefined;
    const next = nextWatch(watch, at, watched, () => obstacle);
    if (next !== watch) await this.#store(revision, next);
  }

  #store(revision: number, watch: WatchView): Promise<void> {
    const { rollouts, queue, restore, logger } = this.#deps;
    return queue.run(async () => {
      const state = rollouts.find(revision);
      if (state === undefined || this.#isPaused()) return;
      const put = (next: WatchView) => rollouts.put({ state: { ...state, watch: next }, targets: [] });
      if (watch.status !== 'restored') return put(watch);
      const reason = `restores revision ${state.from}, because revision ${revision} went bad: ${watch.text}`;
      try {
        const together = { writes: rolloutWrites(state, { ...state, watch }) };
        this.#noteBad(state);
        await restore({
          from: state.from,
          revision,
          units: unitsOf(state),
          reason: reason.slice(0, 1000),
          together,
        });
        // The restore is queued, so this rollout is still in memory, without its outcome.
        if (rollouts.find(revision)) await rollouts.reload();
      } catch (error) {
        if (state.watch?.status === 'alerted') return;
        logger.warn({ err: error, revision }, 'revision before not restored');
        await put({ ...watch, status: 'alerted', text: `${watch.text}. Not restored: ${messageOf(error)}` });
      }
    });
  }
}
