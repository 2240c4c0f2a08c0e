import {
  hasCounts,
  isRolloutEnded,
  type Logger,
  messageOf,
  namedNodes,
  type Placement,
  type PlanPlacement,
  renamedSince,
  runsOn,
  type SerialQueue,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Targets } from '../../fleet/nodes/targets.js';
import { sharedServices } from '../../fleet/rollout/overlap.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { hasFailed, type RolloutState } from '../../fleet/rollout/state.js';
import type { Condition } from '../../records/feature/condition.js';
import {
  asWritten,
  type Manifests,
  type RevisionContent,
  withDecisions,
} from '../../records/manifests/manifests.js';
import { replaceAfterMs } from '../placement/model.js';
import { MoveRetries } from '../placement/move-retries.js';
import { type NextMove, nextMove, nodesThat } from '../placement/next-move.js';
import { moveAfterMs, type Placer } from '../placement/placer.js';
import { movesText } from '../placement/reasons.js';
import type { SpecChanges } from '../spec-changes.js';

export const alertCodes = { 'instances-missing': 'warning', 'instances-waiting': 'warning' } as const;
type CountCondition = Condition<keyof typeof alertCodes>;

const intervalMs = 1000;

/** A move that leaves other rollouts alone. */
interface PlannedMove extends NextMove {
  /** See `Policy`. */
  readonly only: readonly string[];
  /** The services that can't move because of a rollout, each with the end of a sentence that says why. */
  readonly held: ReadonlyMap<string, string>;
}

export interface InstanceMoverDeps {
  readonly placer: Pick<Placer, 'place' | 'hosts'>;
  readonly specChanges: Pick<SpecChanges, 'move'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'running' | 'read' | 'ownership'> & {
    readonly changes: Pick<Rollouts['changes'], 'leftovers'>;
  };
  readonly manifests: Pick<Manifests, 'content'>;
  readonly nodes: Pick<Nodes, 'places' | 'reportedAddress'>;
  readonly targets: Pick<Targets, 'get'>;
  readonly queue: SerialQueue;
  /** Nothing may be changed now. */
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  /** A clock in ms that is never set. */
  readonly monotonic: () => number;
}

/** Keeps the counts of the running revision: when nodes are lost, return or join, it commits a revision that moves instances. */
export class InstanceMover {
  readonly #deps: InstanceMoverDeps;
  readonly #retries: MoveRetries;
  /** The last answer, and all that it depends on. */
  #known: { readonly key: string; readonly next: PlannedMove } | undefined;
  /** The moves of its own revisions, until their rollouts have ended. */
  readonly #awaited = new Map<number, readonly PlanPlacement[]>();
  /** The running revision at the last check. */
  #active = 0;
  #conditions: readonly CountCondition[] = [];
  #timer: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(deps: InstanceMoverDeps) {
    this.#deps = deps;
    this.#retries = new MoveRetries(deps.monotonic);
  }

  start(): void {
    this.#timer = setTimeout(() => {
      this.#work = this.check()
        .catch((error) => this.#deps.logger.error({ err: error }, 'instances not checked'))
        .then(() => void this.#timer?.refresh());
    }, intervalMs).unref();
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.#work;
  }

  /** Services that lack instances, and moves that have to wait. */
  conditions(): readonly CountCondition[] {
    return this.#conditions;
  }

  /** Moves what has to move now. After `start`, it runs every second. */
  async check(): Promise<void> {
    const { rollouts, manifests, queue, isPaused } = this.#deps;
    const { lastSuccess: active } = rollouts.versions;
    if (active === 0 || isPaused() || !hasCounts((await manifests.content(rollouts.versions.wanted)).spec))
      this.#conditions = [];
    else this.#conditions = await queue.run(async () => (isPaused() ? [] : this.#keepCounts()));
  }

  async #keepCounts(): Promise<CountCondition[]> {
    const { rollouts, manifests, placer } = this.#deps;
    const { wanted, running } = rollouts.versions;
    await this.#judge();
    const next = await this.#next(wanted);
    if (next.moves.length === 0 && this.#awaited.size === 0) this.#retries.forgiveNodes();
    const blocked = next.moves.length === 0 ? undefined : await this.#move(wanted, next);
    const waiting = this.#retries.waiting();
    const { spec } = await manifests.content(wanted);
    const missing = placer.hosts().filter(({ state }) => state === 'missing');
    // During its rollout, a service can have too many or too few instances.
    const isReported = (name: string): boolean => {
      const [owner, service] = [
        running.find(({ services }) => services?.includes(name)),
        spec.services[name],
      ];
      if (owner === undefined || service === undefined) return true;
      const isWaiting =
        owner.waits !== '' || owner.status === 'paused' || owner.status === 'awaiting-promotion';
      return isWaiting && missing.some((host) => runsOn(service, host) && host.forMs >= moveAfterMs(service));
    };
    return [
      ...next.shortages.map(({ service, text }) => condition('instances-missing', service, text)),
      ...next.wanted.flatMap((service) => {
        const cause = blocked ?? waiting.get(service);
        const why = next.held.get(service) ?? (cause && `. ${cause}`);
        return why ? condition('instances-waiting', service, `instances can't move${why}`) : [];
      }),
    ].filter(({ subject }) => isReported(subject.name));
  }

  /** Commits a revision again, with the move. Returns why that isn't possible. */
  async #move(revision: number, { placement, moves, only }: PlannedMove): Promise<string | undefined> {
    const { specChanges, rollouts, manifests, logger } = this.#deps;
    if (this.#hasOldNames(await manifests.content(revision), revision))
      return `Revision ${rollouts.versions.latest} didn't succeed, and a move would undo part of it. Retry it, or restore revision ${revision}`;
    const strategy = nodesThat('stop', moves).some(this.#serves()) ? 'one-by-one' : 'all-at-once';
    try {
      const moved = await specChanges.move({
        revision,
        placement,
        reason: movesText(moves),
        strategy,
        only,
        isUrgent: true,
      });
      this.#awaited.set(moved, moves);
      return undefined;
    } catch (error) {
      logger.warn({ err: error }, 'instances not moved');
      this.#retries.refused(moves, messageOf(error));
      return messageOf(error);
    }
  }

  /** Learns from the rollouts that have ended. */
  async #judge(): Promise<void> {
    const { rollouts } = this.#deps;
    const { lastSuccess: active } = rollouts.versions;
    const isForeign = active !== this.#active && !this.#awaited.has(active);
    // An operator may have fixed the cause, but a correction of the spec changes no node.
    if (isForeign && !(await rollouts.read(active))?.policy.isCorrection) this.#retries.reset();
    this.#active = active;
    for (const [revision, moves] of this.#awaited) {
      const state = await rollouts.read(revision);
      if (state && !isRolloutEnded(state.status)) continue;
      this.#awaited.delete(revision);
      if (state?.status === 'succeeded') this.#retries.reset(moves.map(({ service }) => service));
      else if (state && hasFailed(state)) this.#retries.failed(moves, revision, state.nodes);
    }
  }

  /** After a rename whose rollout failed, committing the old text would take the node's services away. */
  #hasOldNames({ spec, written = spec }: RevisionContent, revision: number): boolean {
    const renamed = renamedSince(this.#deps.nodes.places(), revision);
    return [...namedNodes(written), ...namedNodes(spec)].some((name) => renamed.has(name));
  }

  /** A node that only lacks its connection still serves. */
  #serves(): (node: string) => boolean {
    const missing = this.#deps.placer.hosts().filter(({ state }) => state === 'missing');
    const names = new Set(missing.map(({ name }) => name));
    return (node) => !names.has(node);
  }

  async #next(revision: number): Promise<PlannedMove> {
    const { placer, rollouts, manifests, nodes, targets } = this.#deps;
    const { spec, written = spec } = await manifests.content(revision);
    const running = rollouts.running.map((one) => [one.revision, one.status, isStranded(one)]);
    const [failed, waiting] = [this.#retries.failedNodes(), this.#retries.waiting()];
    const delays = Object.values(written.services).map(moveAfterMs);
    const limits = [...new Set([...delays, ...delays.map(replaceAfterMs)])];
    const hosts = placer.hosts().map(({ name, site, state, memoryBytes, forMs }) => {
      const passed = limits.filter((ms) => forMs >= ms).length;
      return [
        name,
        site,
        state,
        memoryBytes,
        passed,
        nodes.reportedAddress(name),
        running.length === 0 && targets.get(name),
      ];
    });
    const retries = [...failed].map(([service, names]) => [service, waiting.has(service), ...names]);
    const key = JSON.stringify([
      revision,
      rollouts.versions.latest,
      rollouts.versions.goodRevisions,
      running,
      retries,
      hosts,
    ]);
    if (this.#known?.key !== key) this.#known = { key, next: await this.#plan(revision) };
    return this.#known.next;
  }

  async #plan(revision: number): Promise<PlannedMove> {
    const { placer, rollouts, manifests } = this.#deps;
    const content = await manifests.content(revision);
    const written = asWritten(content);
    const [failed, waiting] = [this.#retries.failedNodes(), this.#retries.waiting()];
    const place = (frozen: ReadonlySet<string>) =>
      placer.place(written.spec, written.blueprints, { failed, frozen });
    const held = new Map<string, string>();
    for (;;) {
      const next = await nextMove(
        place,
        { has: (name) => held.has(name) || waiting.has(name) },
        this.#serves(),
      );
      const placementAfter = (moves: readonly PlanPlacement[]): Placement => ({
        ...content.placement,
        ...Object.fromEntries(moves.map(({ service }) => [service, next.placement[service] ?? []])),
      });
      const only = new Set<string>();
      for (const move of next.moves) {
        // It also changes the services that know the instances' addresses.
        const moved = withDecisions(written, { ...content, placement: placementAfter([move]) });
        const services = [move.service, ...(await rollouts.ownership(moved, [move.service]))];
        const overlapping = this.#overlapping(services);
        const why = await this.#obstacle(move, services, overlapping);
        if (why !== undefined) held.set(move.service, why);
        for (const name of [move.service, ...overlapping.flatMap((one) => one.services)]) only.add(name);
      }
      if (!next.moves.some(({ service }) => held.has(service)))
        return { ...next, placement: placementAfter(next.moves), only: [...only], held };
    }
  }

  /** While a node has no target, as after a recovery, any revision replaces all rollouts. */
  #overlapping(services: readonly string[]): RolloutState[] {
    const { rollouts, nodes, targets } = this.#deps;
    const replacesAll = nodes.places().some(({ name }) => targets.get(name)?.suspended);
    return rollouts.running.filter((one) => replacesAll || sharedServices({ services }, one).length > 0);
  }

  async #obstacle(
    move: PlanPlacement,
    services: readonly string[],
    overlapping: readonly RolloutState[],
  ): Promise<string | undefined> {
    const busy = overlapping.find((one) => !isStranded(one) || nodesThat('start', [move]).length === 0);
    if (busy !== undefined) return ` until the rollout of revision ${busy.revision} ends`;
    const left = (await this.#deps.rollouts.changes.leftovers()).find((name) => services.includes(name));
    return (
      left &&
      `. The last change of ${left} didn't succeed, and a move would undo part of it. Retry or undo that change`
    );
  }
}

/** Whether all that a rollout still needs is a node that is offline. A move then continues it on another one. */
function isStranded({ status, waits, nodes }: RolloutState): boolean {
  const has = (wanted: string): boolean => nodes.some((node) => node.status === wanted);
  return status === 'running' && waits !== '' && has('offline') && !has('pending') && !has('offered');
}

function condition(code: CountCondition['code'], service: string, text: string): CountCondition {
  return { code, subject: { kind: 'service', name: service }, text: `${service}: ${text}`, nodes: [] };
}
