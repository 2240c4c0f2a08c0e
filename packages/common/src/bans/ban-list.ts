import type { Ban } from '../api/views/ban-views.js';
import { banLimits } from './ban-rules.js';

/** The latest decision about a network. One that has ended is kept as long as an earlier one could return. */
export interface BanRecord extends Ban {
  readonly keepUntil: number;
}

/** A record as people and programs see it. */
export const banOf = ({ keepUntil: _, ...ban }: BanRecord): Ban => ban;

/** People and programs have separate records, so that a program never shortens an operator's ban. */
const keyOf = ({ network, isAutomatic }: Pick<Ban, 'network' | 'isAutomatic'>): string =>
  `${isAutomatic ? 'program' : 'operator'} ${network}`;

const byText = (a: string, b: string): number => Number(a > b) - Number(a < b);

/** Positive if `a` wins. All nodes must agree on the order, even of decisions at the same time. */
function compare(a: BanRecord, b: BanRecord): number {
  return a.decidedAt - b.decidedAt || b.until - a.until || byText(a.by, b.by) || byText(a.reason, b.reason);
}

/** The bans that a node knows. Nodes that have merged the same records, in any order, have the same list. */
export class BanList {
  readonly #records = new Map<string, BanRecord>();

  /** Returns the records that changed the list. */
  merge(records: readonly BanRecord[], now: number): BanRecord[] {
    const news = new Map<string, BanRecord>();
    for (const record of records) {
      const key = keyOf(record);
      const known = this.#records.get(key);
      const wins = known === undefined || compare(record, known) > 0;
      if (record.keepUntil <= now || (!wins && record.keepUntil <= known.keepUntil)) continue;
      const merged = {
        ...(wins ? record : known),
        keepUntil: Math.max(record.keepUntil, known?.keepUntil ?? 0),
      };
      this.#records.set(key, merged);
      news.set(key, merged);
    }
    if (this.#records.size > banLimits.all) this.#trim(now);
    return [...news].filter(([key]) => this.#records.has(key)).map(([, record]) => record);
  }

  /** Programs' bans give way first, those that end soonest before the others. */
  #trim(now: number): void {
    const ranked = this.records(now).sort(
      (a, b) =>
        Number(b.isAutomatic) - Number(a.isAutomatic) ||
        a.keepUntil - b.keepUntil ||
        byText(a.network, b.network),
    );
    for (const record of ranked.slice(0, Math.max(0, ranked.length - banLimits.all)))
      this.#records.delete(keyOf(record));
  }

  /** All records that still matter. Forgets the others. */
  records(now: number): BanRecord[] {
    for (const [key, { keepUntil }] of this.#records) if (keepUntil <= now) this.#records.delete(key);
    return [...this.#records.values()];
  }

  /** The bans in force, the newest first. Of two for one network, the longer one. */
  active(now: number): Ban[] {
    const longest = new Map<string, Ban>();
    for (const ban of this.records(now).map(banOf)) {
      if (ban.until > (longest.get(ban.network)?.until ?? now)) longest.set(ban.network, ban);
    }
    return [...longest.values()].sort((a, b) => b.decidedAt - a.decidedAt || byText(a.network, b.network));
  }

  /** The record of a decision that is made now. It replaces the known one, even if that is from a faster clock. */
  decide(ban: Omit<Ban, 'decidedAt'>, now: number): BanRecord {
    const known = this.#records.get(keyOf(ban));
    const decidedAt = Math.max(now, (known?.decidedAt ?? 0) + 1);
    return { ...ban, decidedAt, keepUntil: Math.max(ban.until, known?.keepUntil ?? 0) };
  }

  /** The records that end the bans of exactly this network; none if it isn't banned. */
  lift(network: string, by: string, now: number): BanRecord[] {
    const kinds = [false, true];
    const known = kinds.flatMap((isAutomatic) => this.#records.get(keyOf({ network, isAutomatic })) ?? []);
    if (!known.some(({ until }) => until > now)) return [];
    const keepUntil = Math.max(...known.map((record) => record.keepUntil));
    // Both kinds, because an earlier decision of the other one may still be on its way.
    return kinds.map((isAutomatic) => ({
      ...this.decide({ network, isAutomatic, by, reason: '', until: 0 }, now),
      keepUntil,
    }));
  }

  /** Whether it has a record of this network. */
  knows(network: string): boolean {
    return [true, false].some((isAutomatic) => this.#records.has(keyOf({ network, isAutomatic })));
  }
}
