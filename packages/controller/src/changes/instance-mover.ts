import {
  Backoff,
  createNotice,
  hasCounts,
  isRolloutEnded,
  type Logger,
  messageOf,
  type Notice,
  type PlanPlacement,
  ShoalError,
  seeAction,
} from '@shoal/common';
import type { Manifests, RevisionContent } from '../manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Targets } from '../nodes/targets.js';
import { moveAfterMs, type Placer, type SpecPlacement } from '../placement/placer.js';
import { movesText } from '../placement/reasons.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { SerialQueue } from '../store/serial-queue.js';
import type { SpecChanges } from './spec-changes.js';

const intervalMs = 1000;

export interface InstanceMoverComponents {
  readonly placer: Pick<Placer, 'place' | 'hosts'>;
  readonly specChanges: Pick<SpecChanges, 'move'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'newest'>;
  readonly manifests: Pick<Manifests, 'content' | 'at'>;
  readonly nodes: Pick<Nodes, 'places' | 'connection'>;
  readonly targets: Pick<Targets, 'get'>;
  readonly queue: SerialQueue;
  /** Nothing may be changed now. */
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  /** A clock in ms that is never set. */
  readonly monotonic: () => number;
  /** The wait after the first failed move, ms. Default: 10 s. */
  readonly retryMs?: number;
}

/** Keeps the counts of the running revision: when nodes are lost, return or join, it commits a revision that moves instances. */
export class InstanceMover {
  readonly #parts: InstanceMoverComponents;
  readonly #backoff: Backoff;
  /** Nodes that aren't tried again while there are others. */
  readonly #failed = new Set<string>();
  /** The last answer, and all that it depends on. */
  #known: { readonly key: string; readonly found: SpecPlacement } | undefined;
  /** Its own revision, until the rollout has ended. */
  #awaited: number | undefined;
  #retryAt = 0;
  #notices: readonly Notice[] = [];
  #timer: NodeJS.Timeout | undefined;
  #work: Promise<void> = Promise.resolve();

  constructor(parts: InstanceMoverComponents) {
    this.#parts = parts;
    this.#backoff = new Backoff({ first: parts.retryMs ?? 10_000, longest: 3_600_000 });
  }

  start(): void {
    this.#timer = setTimeout(() => {
      this.#work = this.#check()
        .catch((error) => this.#parts.logger.error({ err: error }, 'instances not checked'))
        .then(() => void this.#timer?.refresh());
    }, intervalMs).unref();
  }

  async stop(): Promise<void> {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    await this.#work;
  }

  /** Services that lack instances, and moves that have to wait. */
  notices(): readonly Notice[] {
    return this.#notices;
  }

  async #check(): Promise<void> {
    const { rollouts, manifests, queue, isPaused } = this.#parts;
    const { active } = rollouts.head;
    if (active === 0 || isPaused() || !hasCounts((await manifests.content(active)).spec)) this.#notices = [];
    else this.#notices = await queue.run(() => this.#keepCounts());
  }

  async #keepCounts(): Promise<Notice[]> {
    const { rollouts, manifests } = this.#parts;
    const { head, newest } = rollouts;
    if (newest !== undefined && !isRolloutEnded(newest.status)) {
      // Plans and rollouts show the rest.
      const isStuck = ['paused', 'awaiting-promotion'].includes(newest.status) || newest.waits !== '';
      return isStuck ? this.#stranded(await manifests.content(head.active), newest.revision) : [];
    }
    this.#judgeMove();
    const found = await this.#place(await manifests.content(head.active));
    const lacking = found.shortages.map(({ service, text }) => notice('instances-missing', service, text));
    const moving = found.views.filter(({ changes }) => changes.length > 0);
    if (moving.length === 0) {
      // Every free node has failed, or none is needed any more.
      if (this.#isDue) this.#failed.clear();
      return lacking;
    }
    const waits = await this.#move(found, moving);
    if (waits === undefined) return lacking;
    return [
      ...lacking,
      ...moving.map(({ service }) => notice('instances-waiting', service, `instances can't move. ${waits}`)),
    ];
  }

  /** Services with instances on lost nodes, while a rollout needs an operator. */
  #stranded({ spec }: RevisionContent, revision: number): Notice[] {
    const missing = this.#parts.placer.hosts().filter(({ state }) => state === 'missing');
    return Object.entries(spec.services).flatMap(([name, service]) => {
      const { count, nodes } = service;
      const isLost = missing.some(
        (host) => Array.isArray(nodes) && nodes.includes(host.name) && host.forMs >= moveAfterMs(service),
      );
      const text = `instances can't move until the rollout of revision ${revision} ends`;
      return count !== undefined && isLost ? [notice('instances-waiting', name, text)] : [];
    });
  }

  /** Commits the move. Returns why it has to wait. */
  async #move({ placement }: SpecPlacement, moving: readonly PlanPlacement[]): Promise<string | undefined> {
    const { specChanges, rollouts, nodes, monotonic, logger } = this.#parts;
    const { active, latest } = rollouts.head;
    if (this.#isMixed()) return `Some nodes still run the unsuccessful revision ${latest}. Retry or undo it`;
    if (!this.#isDue) return 'The last attempt failed, and will be repeated';
    const isGentle = moving.some(({ changes }) =>
      changes.some(({ node, action }) => action === 'stop' && nodes.connection(node) !== null),
    );
    const strategy = isGentle ? 'one-by-one' : 'all-at-once';
    try {
      this.#awaited = await specChanges.move({
        revision: active,
        placement,
        reason: movesText(moving),
        strategy,
      });
      return undefined;
    } catch (error) {
      if (ShoalError.from(error).reason === 'maintenance-in-progress') return messageOf(error);
      logger.warn({ err: error }, 'instances not moved');
      this.#retryAt = monotonic() + this.#backoff.next(0, 60_000);
      return messageOf(error);
    }
  }

  get #isDue(): boolean {
    return this.#parts.monotonic() >= this.#retryAt;
  }

  /** Learns from the rollout of its last revision. */
  #judgeMove(): void {
    const { rollouts, monotonic } = this.#parts;
    const { newest } = rollouts;
    if (this.#awaited === undefined || newest === undefined) return;
    if (newest.revision !== this.#awaited || newest.status === 'succeeded') {
      this.#backoff.reset();
    } else {
      for (const { node, failure } of newest.nodes) if (failure !== null) this.#failed.add(node);
      this.#retryAt = monotonic() + this.#backoff.next();
    }
    this.#awaited = undefined;
  }

  /** Whether a move would undo what an operator has left on some nodes, such as after `onFailure: stop`. */
  #isMixed(): boolean {
    const { rollouts, manifests, nodes, targets } = this.#parts;
    const { active } = rollouts.head;
    const hashAt = (...where: Parameters<Manifests['at']>): unknown => {
      const compiled = manifests.at(...where);
      return ShoalError.is(compiled) ? undefined : compiled?.hash;
    };
    return nodes.places().some((place) => {
      const revision = targets.get(place.name)?.revision ?? 0;
      return revision > active && hashAt(place, revision) !== hashAt(place, active);
    });
  }

  async #place({ spec, written = spec, blueprints }: RevisionContent): Promise<SpecPlacement> {
    const { placer, rollouts } = this.#parts;
    const failed = this.#failed;
    const delays = [...new Set(Object.values(written.services).map(moveAfterMs))];
    const hosts = placer.hosts(failed).map(({ forMs, ...host }) => [host, delays.map((ms) => forMs >= ms)]);
    const key = JSON.stringify([rollouts.head, rollouts.newest?.status, hosts]);
    if (this.#known?.key === key) return this.#known.found;
    const wanted = await placer.place(written, blueprints, { failed });
    // Only an operator's change may stop an instance that has no replacement.
    const frozen = new Set(wanted.shortages.filter(({ isNew }) => isNew).map(({ service }) => service));
    const safe = frozen.size === 0 ? wanted : await placer.place(written, blueprints, { failed, frozen });
    this.#known = { key, found: { ...safe, shortages: wanted.shortages } };
    return this.#known.found;
  }
}

function notice(code: string, service: string, text: string): Notice {
  const action =
    code === 'instances-missing'
      ? seeAction(`shoal service show ${service}`, `/services/${service}`)
      : seeAction('shoal rollout show', '/rollouts');
  return createNotice({
    code,
    subject: { kind: 'service', name: service },
    text: `${service}: ${text}`,
    actions: [action],
  });
}
