import { setTimeout as pause } from 'node:timers/promises';
import { drainingOfTags, type Logger, type MemberView, servicesOfTags } from '@shoal/common';
import type { MemberAnswer } from './ask-member.js';

type Place = Pick<MemberView, 'name' | 'address'>;

export interface RecentMembersDeps {
  /** The nodes that templates see. */
  readonly pool: () => readonly MemberView[];
  /** Whether the gossip doesn't report on this member of the pool. Without one: whether it reports on none. */
  readonly isOutside: (member?: MemberView) => boolean;
  /** The nodes that this node's choices depend on. They needn't be in the pool. */
  readonly wanted: () => readonly Place[];
  readonly ask: (node: Place) => Promise<MemberAnswer>;
  readonly changed: () => void;
  readonly logger: Logger;
  /** Default 1000. */
  readonly intervalMs?: number;
}

interface Asked extends Place {
  readonly answer: MemberAnswer;
  /** How often in a row it was silent. */
  readonly misses: number;
}

const missesUntilLost = 2;

/**
 * Follows the few nodes that addresses and scheduled tasks depend on, while they or this node are outside the gossip.
 * Pools don't use this: without a lease they stay as they were.
 */
export class RecentMembers {
  readonly #deps: RecentMembersDeps;
  readonly #asked = new Map<string, Asked>();
  readonly #asking = new Set<string>();
  readonly #stopped = new AbortController();
  #loop: Promise<void> | undefined;
  #shown = '';

  constructor(deps: RecentMembersDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    this.#loop ??= this.#run();
  }

  async stop(): Promise<void> {
    this.#stopped.abort();
    await this.#loop;
  }

  /** The pool with the tags that its members have answered with, and without those that don't answer. */
  of(pool: readonly MemberView[]): readonly MemberView[] {
    const { isOutside } = this.#deps;
    if (!pool.some(isOutside) && this.#asked.size === 0) return pool;
    const names = new Set(pool.map(({ name }) => name));
    const returned = [...this.#asked.values()].flatMap(({ name, address, answer }): MemberView[] =>
      names.has(name) || typeof answer === 'string'
        ? []
        : [{ name, address, tags: {}, state: 'alive', incarnation: 0, since: 0 }],
    );
    return [...pool, ...returned].flatMap((member) => {
      if (names.has(member.name) && !isOutside(member)) return member;
      const { answer = 'unknown', misses = 0 } = this.#asked.get(member.name) ?? {};
      if (misses >= missesUntilLost) return [];
      if (typeof answer !== 'string') return { ...member, tags: answer };
      // In a frozen pool, it may have stopped being the primary long ago.
      const { pri: _, ...others } = member.tags;
      return isOutside() ? { ...member, tags: others } : member;
    });
  }

  async #run(): Promise<void> {
    const { intervalMs = 1000, logger } = this.#deps;
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      let isNeeded = true;
      try {
        isNeeded = this.#round();
      } catch (err) {
        logger.warn({ err }, "nodes outside the gossip couldn't be asked");
      }
      await pause(isNeeded ? intervalMs : 5 * intervalMs, undefined, { signal, ref: false }).catch(
        () => undefined,
      );
    }
  }

  /** Returns whether any node is outside the gossip. */
  #round(): boolean {
    const { pool, isOutside, wanted } = this.#deps;
    const members = new Map(pool().map((member) => [member.name, member]));
    const isNeeded = isOutside() || [...members.values()].some(isOutside);
    const isAsked = ({ name }: Place) => isOutside(members.get(name));
    for (const node of this.#asked.values()) if (!isAsked(node)) this.#asked.delete(node.name);
    if (!isNeeded) return false;
    // Those that were passed over are still asked, so that they can return.
    for (const node of [...wanted(), ...this.#asked.values()].filter(isAsked)) void this.#ask(node);
    this.#notifyIfChanged();
    return true;
  }

  /** A node that doesn't answer holds up no other. */
  async #ask({ name, address }: Place): Promise<void> {
    if (this.#asking.has(name)) return;
    this.#asking.add(name);
    const answer = await this.#deps.ask({ name, address }).catch(() => 'unknown' as const);
    this.#asking.delete(name);
    const misses = answer === 'silent' ? (this.#asked.get(name)?.misses ?? 0) + 1 : 0;
    this.#asked.set(name, { name, address, answer, misses });
  }

  #notifyIfChanged(): void {
    const shown = JSON.stringify(
      this.of(this.#deps.pool()).map(({ name, tags }) => [
        name,
        servicesOfTags(tags),
        drainingOfTags(tags),
        tags['pri'],
      ]),
    );
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.#deps.changed();
  }
}
