import type { Clock } from '../../host/clock.js';
import type { TemplateFacts } from '../model/facts.js';
import { type TaskName, taskMarkSeconds } from '../model/task-names.js';
import { taskNode } from './task-node.js';

/** The longest time between two looks at a task's turn, milliseconds. */
export const turnIntervalMs: number = 2000;
const markMs = (taskMarkSeconds + 1) * 1000;
/** How long it takes until the former node has no valid mark any more, milliseconds. */
const waitMs = {
  /** It is online, and removes its mark when it sees the change too. */
  online: 1000,
  /** Its agent has left the gossip, and removes the mark at its next look. */
  left: turnIntervalMs + 500,
  /** Its mark must expire. */
  lost: markMs + 1000,
} as const;

type Facts = Pick<TemplateFacts, 'members' | 'node' | 'isRejoining' | 'hasLeft'>;

/** Decides whether this node runs a task that is scheduled on one node, so that two nodes never have a valid mark. */
export class TaskTurn {
  readonly task: TaskName;
  readonly #clock: Pick<Clock, 'now' | 'elapsed'>;
  #last: { readonly node: string | undefined; readonly now: number; readonly elapsed: number } | undefined;
  #waitsUntil = Number.NEGATIVE_INFINITY;

  constructor(task: TaskName, clock: Pick<Clock, 'now' | 'elapsed'>) {
    this.task = task;
    this.#clock = clock;
  }

  /** When to look again, milliseconds. */
  get againInMs(): number {
    const leftMs = this.#waitsUntil - this.#clock.elapsed();
    return leftMs > 0 ? Math.min(leftMs, turnIntervalMs) : turnIntervalMs;
  }

  /** Whether it is this node's turn. A node that hasn't found the others again after its start leaves it to them. */
  look(facts: Facts): boolean {
    const node = facts.isRejoining ? undefined : taskNode(this.task, facts.members);
    const [now, elapsed] = [this.#clock.now(), this.#clock.elapsed()];
    const last = this.#last;
    this.#last = { node, now, elapsed };
    // Depending on how a host is paused, only one of its clocks may show it.
    const wasPaused = last !== undefined && Math.max(now - last.now, elapsed - last.elapsed) > markMs;
    const wait = node !== last?.node || wasPaused ? this.#waitAfter(last?.node, wasPaused, facts) : 0;
    this.#waitsUntil = Math.max(this.#waitsUntil, elapsed + wait);
    return node === facts.node.name && elapsed >= this.#waitsUntil;
  }

  #waitAfter(former: string | undefined, wasPaused: boolean, { members, node, hasLeft }: Facts): number {
    const isGone =
      former !== undefined && !members.some(({ name, isOffline }) => name === former && !isOffline);
    if (isGone) return hasLeft?.(former) ? waitMs.left : waitMs.lost;
    const others = members.filter(({ name }) => name !== node.name);
    const hasRival = (former ?? node.name) !== node.name || taskNode(this.task, others) !== undefined;
    if (!hasRival) return 0;
    // Another node may have taken over, and this host's timer now starts the run that it has missed.
    return wasPaused ? waitMs.lost : waitMs.online;
  }
}
