import {
  hasCounts,
  isRolloutEnded,
  type Logger,
  messageOf,
  namedNodes,
  type PlanPlacement,
  renamedSince,
  runsOn,
  type SerialQueue,
  ShoalError,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Targets } from '../../fleet/nodes/targets.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { Condition } from '../../records/feature/condition.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import { replaceAfterMs } from '../placement/model.js';
import { MoveRetries } from '../placement/move-retries.js';
import { type NextMove, nextMove, nodesThat } from '../placement/next-move.js';
import { moveAfterMs, type Placer } from '../placement/placer.js';
import { movesText } from '../placement/reasons.js';
import type { SpecChanges } from '../spec-changes.js';

export const alertCodes = { 'instances-missing': 'warning', 'instances-waiting': 'warning' } as const;
type CountCondition = Condition<keyof typeof alertCodes>;

const intervalMs = 1000;

export interface InstanceMoverDeps {
  readonly placer: Pick<Placer, 'place' | 'hosts'>;
  readonly specChanges: Pick<SpecChanges, 'move'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'newest'>;
  readonly manifests: Pick<Manifests, 'content' | 'at'>;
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
  #known: { readonly key: string; readonly next: NextMove } | undefined;
  /** Its own revision, until the rollout has ended. */
  #awaited: { readonly revision: number; readonly moves: readonly PlanPlacement[] } | undefined;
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
    const { active } = rollouts.head;
    if (active === 0 || isPaused() || !hasCounts((await manifests.content(active)).spec))
      this.#conditions = [];
    else this.#conditions = await queue.run(async () => (isPaused() ? [] : this.#keepCounts()));
  }

  async #keepCounts(): Promise<CountCondition[]> {
    const { head, newest } = this.#deps.rollouts;
    if (newest !== undefined && !isRolloutEnded(newest.status)) return this.#during(newest);
    this.#judge(newest);
    const next = await this.#next(head.active);
    if (next.moves.length === 0) this.#retries.forgiveNodes();
    const blocked = next.moves.length === 0 ? undefined : await this.#move(head.active, next);
    const waiting = this.#retries.waiting();
    return [
      ...next.shortages.map(({ service, text }) => condition('instances-missing', service, text)),
      ...next.wanted.flatMap((service) => {
        const why = blocked ?? waiting.get(service);
        return why === undefined
          ? []
          : [condition('instances-waiting', service, `instances can't move. ${why}`)];
      }),
    ];
  }

  /** Moves wait for a rollout, unless all that it still needs is a node that is lost. */
  async #during({ revision, status, waits, nodes }: RolloutState): Promise<CountCondition[]> {
    if (waits === '' && status !== 'paused' && status !== 'awaiting-promotion') return [];
    const { placer, manifests, rollouts } = this.#deps;
    const hasTurns = nodes.some((node) => node.status === 'pending' || node.status === 'offered');
    if (status === 'running' && !hasTurns) {
      const next = await this.#next(revision);
      const isReplacing = nodesThat('start', next.moves).length > 0;
      if (isReplacing && (await this.#move(revision, next)) === undefined) return [];
    }
    const { spec } = await manifests.content(rollouts.head.active);
    const missing = placer.hosts().filter(({ state }) => state === 'missing');
    return Object.entries(spec.services).flatMap(([name, service]) => {
      const isLost = missing.some((host) => runsOn(service, host) && host.forMs >= moveAfterMs(service));
      const text = `instances can't move until the rollout of revision ${revision} ends`;
      return service.count !== undefined && isLost ? [condition('instances-waiting', name, text)] : [];
    });
  }

  /** Commits a revision again, with the move. Returns why that isn't possible. */
  async #move(revision: number, { placement, moves }: NextMove): Promise<string | undefined> {
    const { specChanges, rollouts, manifests, logger } = this.#deps;
    const { latest } = rollouts.head;
    if (this.#isMixed(revision) || this.#hasOldNames(await manifests.content(revision), revision))
      return `Revision ${latest} didn't succeed, and a move would undo part of it. Retry it, or restore revision ${revision}`;
    const strategy = nodesThat('stop', moves).some(this.#serves()) ? 'one-by-one' : 'all-at-once';
    try {
      const moved = await specChanges.move({ revision, placement, reason: movesText(moves), strategy });
      this.#awaited = { revision: moved, moves };
      return undefined;
    } catch (error) {
      if (ShoalError.from(error).reason !== 'maintenance-in-progress') {
        logger.warn({ err: error }, 'instances not moved');
        this.#retries.refused(moves, messageOf(error));
      }
      return messageOf(error);
    }
  }

  /** Learns from the rollout that has ended. */
  #judge(ended: RolloutState | undefined): void {
    const { active } = this.#deps.rollouts.head;
    const own = this.#awaited;
    if (own === undefined || own.revision !== ended?.revision) {
      // An operator may have fixed the cause.
      if (active !== this.#active) this.#retries.reset();
    } else if (ended.status === 'succeeded') this.#retries.reset(own.moves.map(({ service }) => service));
    else this.#retries.failed(own.moves, own.revision, ended.nodes);
    this.#awaited = undefined;
    this.#active = active;
  }

  /** Whether some nodes run something newer than a revision, such as after `onFailure: stop`. */
  #isMixed(base: number): boolean {
    const { manifests, nodes, targets } = this.#deps;
    const hashAt = (...where: Parameters<Manifests['at']>): unknown => {
      const compiled = manifests.at(...where);
      return ShoalError.is(compiled) ? undefined : compiled?.hash;
    };
    return nodes.places().some((place) => {
      const revision = targets.get(place.name)?.revision ?? 0;
      return revision > base && hashAt(place, revision) !== hashAt(place, base);
    });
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

  async #next(revision: number): Promise<NextMove> {
    const { placer, rollouts, manifests, nodes, targets } = this.#deps;
    const { spec, written = spec, blueprints } = await manifests.content(revision);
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
        targets.get(name)?.revision,
      ];
    });
    const retries = [...failed].map(([service, names]) => [service, waiting.has(service), ...names]);
    const key = JSON.stringify([rollouts.head, rollouts.newest?.status, retries, hosts]);
    if (this.#known?.key !== key) {
      const place = (frozen: ReadonlySet<string>) => placer.place(written, blueprints, { failed, frozen });
      this.#known = { key, next: await nextMove(place, waiting, this.#serves()) };
    }
    return this.#known.next;
  }
}

function condition(code: CountCondition['code'], service: string, text: string): CountCondition {
  return { code, subject: { kind: 'service', name: service }, text: `${service}: ${text}`, nodes: [] };
}
