import type { Address } from '../base/address.js';
import { sameBytes } from '../wire/bytes.js';
import type { NodeState } from '../wire/stream-types.js';
import { hashOf } from './name-hash.js';

/** What a node says about itself, apart from its incarnation. Never changed, only replaced. */
export interface Facts {
  /** The address bytes exactly as they were received. */
  readonly addr: Uint8Array;
  readonly address: Address;
  readonly meta: Uint8Array | null;
  readonly vsn: Uint8Array | null;
}

/** One of the facts that tables hold of a node, for all nodes by their numbers. Nearly all nodes need only one slot. */
interface Slot {
  /** Undefined where the slot is free. */
  readonly facts: (Facts | undefined)[];
  readonly holders: number[];
}

/**
 * Names and facts of nodes, each kept once, as small numbers that tables hold in their columns. A table of its own is
 * what a real node needs; the nodes of a simulation share one. What nobody holds any more is dropped, and its number
 * given to the next that comes.
 */
export class Directory {
  readonly #byName = new Map<string, number>();
  /** For each held facts with this host, the number of their node. */
  readonly #byHost = new Map<string, number[]>();
  readonly #free: number[] = [];
  // Arrays by a node's number instead of an object for each node: in a large cluster, every pointer costs a cache miss.
  readonly #names: (string | undefined)[] = [];
  readonly #holders: number[] = [];
  readonly #hashes: number[] = [];
  readonly #slots: Slot[] = [];
  /** The state that was made last, and what of: slot, incarnation and state in one number. */
  readonly #states: (NodeState | undefined)[] = [];
  readonly #stateKeys: number[] = [];
  /** The version bytes that were seen last. */
  #vsn: Uint8Array | null = null;

  /** How many numbers are or were in use; each number given out is below. */
  get size(): number {
    return this.#names.length;
  }

  /** The number of a name that somebody holds. */
  find(name: string): number | undefined {
    return this.#byName.get(name);
  }

  /** The numbers of the nodes that some table believes to be on a host. */
  at(host: string): readonly number[] {
    return this.#byHost.get(host) ?? [];
  }

  /** The name of a number that somebody holds. */
  name(id: number): string {
    const name = this.#names[id];
    if (name === undefined) throw new RangeError(`nobody holds node ${id}`);
    return name;
  }

  /** Where a number's name stands on the ring, an unsigned 32-bit number. */
  hash(id: number): number {
    return this.#hashes[id] ?? 0;
  }

  /** Holds a name: its number stays the same until `release` was called as often as this. */
  hold(name: string): number {
    let id = this.#byName.get(name);
    if (id === undefined) {
      id = this.#free.pop() ?? this.size;
      this.#byName.set(name, id);
      this.#names[id] = name;
      this.#hashes[id] = hashOf(name);
      this.#states[id] = undefined;
      this.#stateKeys[id] = 0;
    }
    count(this.#holders, id, 1);
    return id;
  }

  release(id: number): void {
    const name = this.name(id);
    if (count(this.#holders, id, -1) > 0) return;
    this.#byName.delete(name);
    this.#names[id] = undefined;
    this.#free.push(id);
  }

  /** Facts of a node by their slot. */
  facts(id: number, slot: number): Facts {
    const facts = this.#slots[slot]?.facts[id];
    if (!facts) throw new RangeError(`node ${id} has no facts in slot ${slot}`);
    return facts;
  }

  /** Holds facts of a node, as `hold` does its name; returns their slot, a small number that only this node has. */
  holdFacts(id: number, facts: Facts): number {
    let slot = this.#slots.findIndex((held) => sameFacts(held.facts[id], facts));
    if (slot < 0) {
      slot = this.#slots.findIndex((held) => held.facts[id] === undefined);
      if (slot < 0) slot = this.#slots.push({ facts: [], holders: [] }) - 1;
      this.#slot(slot).facts[id] = this.#withSharedVersions(facts);
      const ids = this.#byHost.get(facts.address.host);
      if (ids === undefined) this.#byHost.set(facts.address.host, [id]);
      else ids.push(id);
    }
    count(this.#slot(slot).holders, id, 1);
    return slot;
  }

  /** Holds a name and facts of it once more that somebody holds already. */
  holdBoth(id: number, slot: number): void {
    count(this.#holders, id, 1);
    count(this.#slot(slot).holders, id, 1);
  }

  releaseFacts(id: number, slot: number): void {
    const { host } = this.facts(id, slot).address;
    if (count(this.#slot(slot).holders, id, -1) > 0) return;
    this.#slot(slot).facts[id] = undefined;
    this.#states[id] = undefined;
    const ids = this.#byHost.get(host) ?? [];
    if (ids.length === 1) this.#byHost.delete(host);
    else ids.splice(ids.indexOf(id), 1);
  }

  /** A node's state for the wire: the one made last, as long as it is still right. Not to be changed. */
  state(id: number, slot: number, incarnation: number, state: number): NodeState {
    const key = (slot * 4 + state) * 2 ** 32 + incarnation;
    const last = this.#states[id];
    if (last !== undefined && this.#stateKeys[id] === key) return last;
    const { addr, address, meta, vsn } = this.facts(id, slot);
    const made = { name: this.name(id), addr, port: address.port, meta, incarnation, state, vsn };
    this.#states[id] = made;
    this.#stateKeys[id] = key;
    return made;
  }

  /** Almost always all nodes of a cluster have the same versions: six bytes that cost two hundred if kept for each. */
  #withSharedVersions(facts: Facts): Facts {
    if (facts.vsn === this.#vsn) return facts;
    if (facts.vsn && sameBytes(facts.vsn, this.#vsn)) return { ...facts, vsn: this.#vsn };
    this.#vsn = facts.vsn;
    return facts;
  }

  #slot(slot: number): Slot {
    return this.#slots[slot] as Slot;
  }
}

/** Adds to a count; returns the sum. */
function count(counts: number[], id: number, more: number): number {
  const sum = (counts[id] ?? 0) + more;
  counts[id] = sum;
  return sum;
}

/** Says whether two facts are the same, down to the bytes of the address. */
function sameFacts(a: Facts | undefined, b: Facts): boolean {
  if (!a) return false;
  const sameAddress = a.address.port === b.address.port && sameBytes(a.addr, b.addr);
  return sameAddress && sameBytes(a.meta, b.meta) && sameBytes(a.vsn, b.vsn);
}
