import type { Logger, MemberView } from '@shoal/common';
import type { MemberAnswer } from './ask-member.js';

/** `urgent` nodes are asked in each round. The others take turns, and `used` ones get more of them. */
export type PollPriority = 'urgent' | 'used' | 'other';

/** How to ask, and whom first. */
export interface PollSource {
  readonly ask: (node: MemberView) => Promise<MemberAnswer>;
  /** Called once a round. Undefined: this node belongs to no cluster, and asks nobody. */
  readonly priorities: (pool: readonly MemberView[]) => ((node: MemberView) => PollPriority) | undefined;
  /** Time between two rounds in a small cluster, milliseconds. Default 1000. */
  readonly intervalMs?: number;
}

interface Polled {
  node: MemberView;
  /** The round in which it was last asked. */
  round: number;
  /** Unanswered questions in a row. */
  misses: number;
  isAsked?: boolean;
  /** It stays so, because a node that was passed over may take its task back. */
  isUrgent?: boolean;
}

const missesUntilLost = 2;
const turnsPerInterval = { used: 16, other: 4 } as const;
/** All nodes may ask the same primary, so a round takes one interval for each this many nodes. */
const nodesPerInterval = 500;

/** Asks the nodes that the gossip doesn't report on for their tags. While there are none, it has no timer. */
export class MemberPoller {
  readonly #changed: () => void;
  readonly #logger: Logger;
  readonly #answers = new Map<string, MemberView>();
  #polled = new Map<string, Polled>();
  #pool: readonly MemberView[] = [];
  #source: PollSource | undefined;
  #round = 0;
  #next: NodeJS.Timeout | undefined;
  #notice: NodeJS.Timeout | undefined;

  /** `changed` is called when `answers` have changed. */
  constructor(changed: () => void, logger: Logger) {
    this.#changed = changed;
    this.#logger = logger;
  }

  /** The nodes with their last tags, as `alive`, or as `dead` if they no longer answer. */
  get answers(): readonly MemberView[] {
    return [...this.#answers.values()];
  }

  start(source: PollSource): void {
    this.#source = source;
    this.#schedule(0);
  }

  stop(): void {
    this.#source = undefined;
    clearTimeout(this.#next);
    clearTimeout(this.#notice);
  }

  /** Asks these nodes from now on, and forgets all others. Those that aren't `alive` only count once they answer. */
  watch(nodes: readonly MemberView[], pool: readonly MemberView[]): void {
    const before = this.#polled;
    this.#pool = nodes.length === 0 ? [] : pool;
    this.#polled = new Map(
      nodes.map((node) => [
        node.name,
        Object.assign(before.get(node.name) ?? { round: 0, misses: 0 }, { node }),
      ]),
    );
    for (const name of this.#answers.keys()) if (!this.#polled.has(name)) this.#answers.delete(name);
    this.#schedule(0);
  }

  #schedule(intervals: number): void {
    const source = this.#source;
    if (source === undefined || this.#polled.size === 0) return;
    this.#next ??= this.#after(intervals, () => {
      const length = Math.ceil(Math.max(this.#pool.length, this.#polled.size) / nodesPerInterval);
      this.#next = undefined;
      this.#schedule(length);
      this.#round += 1;
      for (const polled of this.#due(source, length)) void this.#ask(polled, source, length);
    });
  }

  #due({ priorities }: PollSource, intervals: number): Polled[] {
    const priorityOf = priorities(this.#pool);
    if (priorityOf === undefined) return [];
    const turns = { used: turnsPerInterval.used * intervals, other: turnsPerInterval.other * intervals };
    const idle = [...this.#polled.values()].filter(({ isAsked }) => !isAsked);
    return idle
      .sort((a, b) => a.round - b.round)
      .filter((polled) => {
        const priority = polled.isUrgent ? 'urgent' : priorityOf(polled.node);
        polled.isUrgent = priority === 'urgent';
        const isSuspect = polled.misses > 0 && polled.misses < missesUntilLost;
        return priority === 'urgent' || isSuspect || turns[priority]-- > 0;
      });
  }

  async #ask(polled: Polled, { ask }: PollSource, intervals: number): Promise<void> {
    polled.round = this.#round;
    polled.isAsked = true;
    const answer = await ask(polled.node).catch(() => 'unknown' as const);
    polled.isAsked = false;
    const { name } = polled.node;
    if (this.#source === undefined || this.#polled.get(name) !== polled) return;
    polled.misses = answer === 'silent' ? polled.misses + 1 : 0;
    const view = viewAfter(answer, polled);
    if (view === undefined || JSON.stringify(view) === JSON.stringify(this.#answers.get(name))) return;
    this.#answers.set(name, view);
    // Most answers of a round arrive together, and each look at the pool goes through all nodes.
    this.#notice ??= this.#after(intervals / 10, () => {
      this.#notice = undefined;
      this.#changed();
    });
  }

  #after(intervals: number, work: () => void): NodeJS.Timeout {
    const guarded = (): void => {
      try {
        work();
      } catch (err) {
        this.#logger.error({ err }, 'following the nodes outside the gossip failed');
      }
    };
    return setTimeout(guarded, intervals * (this.#source?.intervalMs ?? 1000)).unref();
  }
}

/** Undefined: the answer changes nothing. */
function viewAfter(answer: MemberAnswer, { node, misses }: Polled): MemberView | undefined {
  const { name, address, incarnation, since } = node;
  const same = { name, address, incarnation, since };
  if (typeof answer !== 'string') return { ...same, state: 'alive', tags: answer };
  // It can't withdraw its claim to be a primary.
  const { pri: _, ...tags } = node.tags;
  if (misses === 0) return 'role' in tags ? { ...same, state: 'alive', tags } : undefined;
  return misses >= missesUntilLost && node.state === 'alive' ? { ...same, state: 'dead', tags } : undefined;
}
