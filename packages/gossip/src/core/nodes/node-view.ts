import type { Address } from '../base/address.js';
import { type Columns, type Intent, StatusCode } from './columns.js';
import type { Facts } from './directory.js';
import type { NodeRecord, NodeStatus } from './node-record.js';
import type { Suspicion } from './suspicion.js';

const STATUSES: readonly NodeStatus[] = ['alive', 'suspect', 'dead', 'left'];

const NO_INTENT: Intent = { leaving: false, ltime: -1 };

/** A node's record in the columns of a table. */
export class NodeView implements NodeRecord {
  readonly name: string;
  /** The directory's number of the node. */
  readonly id: number;
  readonly #columns: Columns;

  constructor(columns: Columns, id: number, name: string = columns.directory.name(id)) {
    this.#columns = columns;
    this.id = id;
    this.name = name;
  }

  get facts(): Facts {
    return this.#columns.directory.facts(this.id, this.#columns.slot(this.id));
  }

  set facts(facts: Facts) {
    const { directory } = this.#columns;
    const before = this.#columns.slot(this.id);
    this.#columns.setSlot(this.id, directory.holdFacts(this.id, facts));
    directory.releaseFacts(this.id, before);
  }

  get addr(): Uint8Array {
    return this.facts.addr;
  }

  get address(): Address {
    return this.facts.address;
  }

  get meta(): Uint8Array | null {
    return this.facts.meta;
  }

  get vsn(): Uint8Array | null {
    return this.facts.vsn;
  }

  get incarnation(): number {
    return this.#columns.incarnation(this.id);
  }

  set incarnation(incarnation: number) {
    this.#columns.setIncarnation(this.id, incarnation);
  }

  get status(): NodeStatus {
    const code = this.#columns.status(this.id) & ~StatusCode.tombstone;
    return STATUSES[code - 1] ?? 'dead';
  }

  get changedAt(): number {
    return this.#columns.changedAt[this.id] ?? 0;
  }

  get suspicion(): Suspicion | undefined {
    return this.status === 'suspect' ? this.#columns.suspicions.get(this.id) : undefined;
  }

  set suspicion(suspicion: Suspicion | undefined) {
    if (suspicion) this.#columns.suspicions.set(this.id, suspicion);
    else this.#columns.suspicions.delete(this.id);
  }

  get leaving(): boolean {
    return this.#intent.leaving;
  }

  set leaving(leaving: boolean) {
    if (leaving !== this.leaving) this.#columns.intents.set(this.id, { leaving, ltime: this.intentTime });
  }

  get intentTime(): number {
    return this.#intent.ltime;
  }

  set intentTime(ltime: number) {
    this.#columns.intents.set(this.id, { leaving: this.leaving, ltime });
  }

  get #intent(): Intent {
    return this.#columns.intents.get(this.id) ?? NO_INTENT;
  }
}
