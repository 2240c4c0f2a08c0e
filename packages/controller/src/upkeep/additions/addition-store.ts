import { SerialQueue, ShoalError } from '@shoal/common';
import { byController } from '../../base/callers/actor.js';
import { listJson, numberKey, putJson } from '../../base/store/json.js';
import { isRestored } from '../../base/store/restored.js';
import type { Store, Write } from '../../base/store/store.js';
import type { Timeline } from '../../observe/timeline/timeline.js';
import { auditWrite } from '../../records/audit/audit.js';
import { type Addition, isOpen, startClosing } from './addition.js';
import { eventOf, keyLeftOn } from './view.js';

export const additionsPrefix = 'additions/';
export const additionKey = (id: number): string => `additions/${numberKey(id)}`;
export const additionOutputKey = (id: number, host: string): string =>
  `addition-output/${numberKey(id)}/${host}`;
const most = { open: 5, stored: 20 };

/** What an `AdditionStore` needs. */
export interface AdditionStoreDeps {
  readonly store: Store;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly now: () => number;
}

/** The latest additions. A change is stored before anyone can read it. */
export class AdditionStore {
  readonly #deps: AdditionStoreDeps;
  readonly #byId = new Map<number, Addition>();
  readonly #queue = new SerialQueue();

  constructor(deps: AdditionStoreDeps) {
    this.#deps = deps;
  }

  /** Additions from a backup are canceled, because that may have happened after the backup. */
  async load(): Promise<void> {
    const { store } = this.#deps;
    for (const addition of await listJson<Addition>(store, additionsPrefix)) {
      const isStale = isOpen(addition) && (await isRestored(store, additionKey(addition.id)));
      this.#byId.set(addition.id, isStale ? startClosing(addition, 'canceled') : addition);
    }
  }

  /** Oldest first. */
  all(): Addition[] {
    return [...this.#byId.values()];
  }

  /** @throws ShoalError `addition-unknown` */
  get(id: number): Addition {
    const addition = this.#byId.get(id);
    if (addition !== undefined) return addition;
    throw new ShoalError('addition-unknown', `There is no addition ${id}`, {
      hint: `Only the last ${most.stored} are kept.`,
    });
  }

  /**
   * Returns its id. If there are too many, the oldest one that has ended is deleted.
   * @throws ShoalError `addition-limit`, `addition-busy`
   */
  add(draft: Omit<Addition, 'id'>): Promise<number> {
    return this.#queue.run(async () => {
      const all = this.all();
      checkRoom(all.filter(isOpen), draft);
      const addition = { ...draft, id: (all.at(-1)?.id ?? 0) + 1 };
      const oldest = all.length < most.stored ? undefined : all.find((one) => !isOpen(one));
      await this.#put(addition, oldest === undefined ? [] : deletesOf(oldest));
      if (oldest !== undefined) this.#byId.delete(oldest.id);
      return addition.id;
    });
  }

  /** Stores what `change` returns, with its event. The end is also audited. */
  change(id: number, change: (addition: Addition) => Addition): Promise<void> {
    return this.#queue.run(async () => {
      const before = this.get(id);
      const after = change(before);
      if (after === before) return;
      await this.#put(after, isOpen(before) && !isOpen(after) ? [endRecord(after, this.#deps.now())] : []);
      const event = eventOf(before, after);
      if (event !== undefined) this.#deps.timeline.add(event);
    });
  }

  async #put(addition: Addition, alongside: readonly Write[]): Promise<void> {
    await this.#deps.store.transact({
      writes: [putJson(additionKey(addition.id), addition), ...alongside],
    });
    this.#byId.set(addition.id, addition);
  }
}

function checkRoom(open: readonly Addition[], { hosts }: Pick<Addition, 'hosts'>): void {
  const names = new Set(hosts.map(({ target }) => target.name));
  for (const other of open) {
    const same = other.hosts.find(({ target, status }) => status !== 'added' && names.has(target.name));
    if (same !== undefined)
      throw new ShoalError('addition-busy', `${same.target.name} is already part of addition ${other.id}`, {
        hint: 'Continue or cancel that one.',
      });
  }
  if (open.length >= most.open)
    throw new ShoalError('addition-limit', `${most.open} additions are already in progress`, {
      hint: 'Finish or cancel one of them.',
    });
}

function deletesOf({ id, hosts }: Addition): Write[] {
  const outputs = hosts.map(({ target }) => additionOutputKey(id, target.name));
  return [additionKey(id), ...outputs].map((key) => ({ type: 'delete', key }));
}

function endRecord(addition: Addition, at: number): Write {
  return auditWrite({
    at,
    actor: byController,
    operation: 'addition.end',
    input: { id: addition.id, state: addition.state, keyLeftOn: keyLeftOn(addition) },
    outcome: 'ok',
  });
}
