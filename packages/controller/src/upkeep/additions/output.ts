import { type AdditionLine, plainText, SerialQueue } from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import { redact } from '../../records/audit/redact.js';
import { additionOutputKey } from './addition-store.js';

const most = { lines: 200, characters: 300 };

/** The last lines of each host's installation. They are stored in batches, because apt prints many. */
export class AdditionOutput {
  readonly #store: Store;
  readonly #id: number;
  readonly #lines = new Map<string, AdditionLine[]>();
  readonly #unsaved = new Set<string>();
  readonly #queue = new SerialQueue();

  constructor(store: Store, id: number) {
    this.#store = store;
    this.#id = id;
  }

  /** Oldest first. */
  async read(name: string): Promise<AdditionLine[]> {
    const key = additionOutputKey(this.#id, name);
    return this.#lines.get(name) ?? (await getJson<AdditionLine[]>(this.#store, key))?.value ?? [];
  }

  /** Prepares `add` for a host, so that a retry continues its output. */
  async load(name: string): Promise<void> {
    this.#lines.set(name, await this.read(name));
  }

  latest(name: string): AdditionLine | null {
    return this.#lines.get(name)?.at(-1) ?? null;
  }

  add(name: string, line: AdditionLine): void {
    const lines = this.#lines.get(name);
    if (lines === undefined) return;
    lines.push({ ...line, text: plainText(redact(line.text), most.characters) });
    if (lines.length > most.lines) lines.shift();
    this.#unsaved.add(name);
  }

  /** Stores what is new. */
  save(): Promise<void> {
    return this.#queue.run(async () => {
      for (const name of [...this.#unsaved]) {
        const last = this.latest(name);
        await this.#store.transact({
          writes: [putJson(additionOutputKey(this.#id, name), this.#lines.get(name))],
        });
        if (this.latest(name) === last) this.#unsaved.delete(name);
      }
    });
  }
}
