import { getJson, putJson } from '../../base/store/json.js';
import type { Store, Write } from '../../base/store/store.js';

export const seenLicensesKey = 'license/seen';

/** How many ids are stored; the oldest are dropped. */
const maxSeen = 500;

/** Ids of all licenses that were ever installed or in force. These can't reset the clock. */
export class SeenLicenses {
  #ids: readonly string[];

  private constructor(ids: readonly string[]) {
    this.#ids = ids;
  }

  static async open(store: Store): Promise<SeenLicenses> {
    return new SeenLicenses((await getJson<string[]>(store, seenLicensesKey))?.value ?? []);
  }

  has(id: string): boolean {
    return this.#ids.includes(id);
  }

  /** Adds ids. Store `writes`, then call `apply`. */
  with(ids: readonly string[]): { readonly writes: readonly Write[]; apply(): void } {
    const fresh = [...new Set(ids)].filter((id) => !this.has(id));
    if (fresh.length === 0) return { writes: [], apply: () => undefined };
    const all = [...this.#ids, ...fresh].slice(-maxSeen);
    return {
      writes: [putJson(seenLicensesKey, all)],
      apply: () => {
        this.#ids = all;
      },
    };
  }
}
