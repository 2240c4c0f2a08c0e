import type { Address } from '../base/address.js';
import { pickSome, type Random } from '../base/random.js';
import { sameBytes } from '../wire/bytes.js';
import type { NodeState } from '../wire/stream-types.js';
import { Columns, StatusCode } from './columns.js';
import type { Directory, Facts } from './directory.js';
import { isActive, type NodeRecord, type NodeStatus } from './node-record.js';
import { NodeView } from './node-view.js';
import { RandomOrder } from './random-order.js';

/** Most tombstones kept; the oldest goes first. */
const MAX_TOMBSTONES = 4096;

/** A node to be taken in. */
export interface NewNode {
  name: string;
  facts: Facts;
  incarnation: number;
}

/**
 * All nodes that the protocol works with, in an order for probing, and beside them the tombstones: failed and
 * departed nodes that the protocol has dropped, but that people want to see and rejoin wants to try.
 */
export class NodeTable {
  readonly self: NodeRecord;
  readonly #selfId: number;
  readonly #random: Random;
  readonly #columns: Columns;
  readonly #order: RandomOrder;
  /** Nodes of the protocol that are dead or have left, those gone longest first. */
  readonly #gone = new Set<number>();
  /** Those gone longest first. */
  readonly #tombstones = new Set<number>();
  #active = 1;
  #suspects = 0;

  /**
   * @param self this node itself, alive since `now`.
   * @param directory shared with the other nodes of a simulation; by default one of its own.
   */
  constructor(self: NewNode, random: Random, now = 0, directory?: Directory) {
    this.#random = random;
    this.#order = new RandomOrder(random);
    this.#columns = new Columns(directory);
    this.#selfId = this.#add(self);
    this.#write(this.#selfId, 'alive', now);
    this.self = this.#view(this.#selfId);
  }

  /** Nodes that are alive or suspect, this one included. The dead don't count, so that they don't slow verdicts. */
  get active(): number {
    return this.#active;
  }

  /** Nodes that the protocol works with, this one included. */
  get size(): number {
    return this.#order.length;
  }

  /** The nodes that the protocol works with, this one included. Looks at all of them: for rare occasions. */
  get all(): NodeRecord[] {
    return this.#ids().map((id) => this.#view(id));
  }

  /** How many nodes have each status, tombstones included. */
  counts(): Record<NodeStatus, number> {
    const counts = { alive: this.#active - this.#suspects, suspect: this.#suspects, dead: 0, left: 0 };
    for (const node of [...this.gone, ...this.tombstones]) counts[node.status]++;
    if (!isActive(this.self)) counts[this.self.status]++;
    return counts;
  }

  /** Nodes of the protocol that are dead or have left, those gone longest first; without this one. */
  get gone(): NodeRecord[] {
    return Array.from(this.#gone, (id) => this.#view(id));
  }

  get tombstones(): NodeRecord[] {
    return Array.from(this.#tombstones, (id) => this.#view(id));
  }

  /** All nodes that the protocol works with, as a push-pull carries them. */
  states(): NodeState[] {
    return this.#ids().map((id) => this.#state(id));
  }

  /** Those of another node's states that differ from this table's, or that are suspicions. */
  differing(states: readonly NodeState[]): NodeState[] {
    const { directory } = this.#columns;
    let next = 0;
    return states.filter((state) => {
      // Tables that share a directory list the same objects in the same order, which saves looking up the name.
      const id = this.#isSettled(next) && this.#state(next) === state ? next : directory.find(state.name);
      if (id === undefined) return true;
      next = id + 1;
      return !this.#isSettled(id) || !sameState(this.#state(id), state);
    });
  }

  /** Addresses of the nodes that failed, tombstones last. */
  lostAddresses(): Address[] {
    const lost: Address[] = [];
    for (const ids of [this.#gone, this.#tombstones]) {
      for (const id of ids) {
        const dead = (this.#columns.status(id) & ~StatusCode.tombstone) === StatusCode.dead;
        if (dead) lost.push(this.#facts(id).address);
      }
    }
    return lost;
  }

  /** Says whether an active node has this address. */
  isActiveAt({ host, port }: Address): boolean {
    return this.#columns.directory.at(host).some((id) => {
      const code = this.#columns.status(id);
      if (code !== StatusCode.alive && code !== StatusCode.suspect) return false;
      const { address } = this.#facts(id);
      return address.host === host && address.port === port;
    });
  }

  /** A node that the protocol works with. */
  get(name: string): NodeRecord | undefined {
    const id = this.#columns.directory.find(name);
    if (id === undefined) return undefined;
    const code = this.#columns.status(id);
    return code === StatusCode.unknown || code >= StatusCode.tombstone
      ? undefined
      : new NodeView(this.#columns, id, name);
  }

  /** A node that the protocol has dropped. */
  tombstone(name: string): NodeRecord | undefined {
    const id = this.#columns.directory.find(name);
    return id !== undefined && this.#columns.status(id) >= StatusCode.tombstone ? this.#view(id) : undefined;
  }

  /** A node that the protocol works with, or a tombstone. */
  find(name: string): NodeRecord | undefined {
    const id = this.#columns.directory.find(name);
    return id !== undefined && this.#columns.status(id) ? new NodeView(this.#columns, id, name) : undefined;
  }

  /**
   * The living node that comes next after this one on a ring on which all stand by the hash of their names; undefined
   * if there is no other. Looks at all nodes.
   */
  successor(): NodeRecord | undefined {
    const { directory } = this.#columns;
    const origin = directory.hash(this.#selfId);
    let nearest: number | undefined;
    let least = Number.POSITIVE_INFINITY;
    for (let id = 0; id < directory.size; id++) {
      if (this.#columns.status(id) !== StatusCode.alive || id === this.#selfId) continue;
      const distance = (directory.hash(id) - origin) >>> 0;
      if (distance > least) continue;
      const tie = distance === least && nearest !== undefined;
      if (tie && directory.name(nearest ?? id) < directory.name(id)) continue;
      nearest = id;
      least = distance;
    }
    return nearest === undefined ? undefined : this.#view(nearest);
  }

  /**
   * Takes in a node that the protocol doesn't know, at a random place of the probe order so that first probes spread.
   * It counts as dead until its status is set.
   */
  insert(node: NewNode): NodeRecord {
    const tombstone = this.#columns.directory.find(node.name);
    if (tombstone !== undefined && this.#tombstones.has(tombstone)) this.#drop(tombstone);
    return this.#view(this.#add(node));
  }

  setStatus(node: NodeRecord, status: NodeStatus, now: number): void {
    if (node.status === status) return;
    const id = this.#columns.directory.find(node.name);
    if (id === undefined) return;
    const before = isActive(node);
    this.#suspects += Number(status === 'suspect') - Number(node.status === 'suspect');
    this.#write(id, status, now);
    this.#active += Number(isActive(node)) - Number(before);
  }

  /** The next node of this round of the probe order, or undefined at its end. */
  next(): NodeRecord | undefined {
    const id = this.#order.next();
    return id === undefined ? undefined : this.#view(id);
  }

  /** Begins a new round of the probe order. */
  shuffle(): void {
    this.#order.shuffle();
  }

  /** Up to `count` different random nodes that pass the filter; all of them if there are no more. */
  pick(count: number, eligible: (node: NodeRecord) => boolean): NodeRecord[] {
    const ids = pickSome(this.#random, this.#order, count, (id) => eligible(this.#view(id)));
    return ids.map((id) => this.#view(id));
  }

  /** Turns nodes that have been dead or gone since before `deadline` into tombstones. */
  reap(deadline: number): void {
    for (const id of this.#gone) {
      if (this.#view(id).changedAt >= deadline) return;
      this.#gone.delete(id);
      this.#order.remove(id);
      this.#columns.suspicions.delete(id);
      this.#columns.setStatus(id, this.#columns.status(id) + StatusCode.tombstone);
      this.#tombstones.add(id);
    }
  }

  /** Drops tombstones of nodes gone since before `deadline`, and the oldest beyond the bound; tells of each before. */
  forget(deadline: number, tell: (node: NodeRecord) => void): void {
    for (const id of this.#tombstones) {
      const node = this.#view(id);
      if (node.changedAt >= deadline && this.#tombstones.size <= MAX_TOMBSTONES) return;
      tell(node);
      this.#drop(id);
    }
  }

  /**
   * Takes over what another table on the same directory knows, by copying its columns: for a simulation that begins
   * with a whole cluster. That one must know this node as it is, and none that is not alive.
   */
  copy(other: NodeTable): void {
    if (other.#tombstones.size > 0 || other.#active < other.size) throw new RangeError('not all are alive');
    this.#columns.copy(other.#columns);
    this.#order.copy(other.#order);
    this.#active = other.#active;
    const { directory } = this.#columns;
    for (const id of this.#ids()) {
      if (id === this.#selfId) continue;
      directory.holdBoth(id, this.#columns.slot(id));
    }
  }

  /** Nodes that the protocol works with, in the order in which their entries lie in memory. */
  #ids(): number[] {
    const ids: number[] = [];
    const { size } = this.#columns.directory;
    for (let id = 0; id < size; id++) {
      const code = this.#columns.status(id);
      if (code !== StatusCode.unknown && code < StatusCode.tombstone) ids.push(id);
    }
    return ids;
  }

  /** Says whether the protocol works with a node, and doesn't suspect it. */
  #isSettled(id: number): boolean {
    const code = this.#columns.status(id);
    return code !== StatusCode.unknown && code !== StatusCode.suspect && code < StatusCode.tombstone;
  }

  #state(id: number): NodeState {
    const columns = this.#columns;
    const state = columns.status(id) - StatusCode.alive;
    return columns.directory.state(id, columns.slot(id), columns.incarnation(id), state);
  }

  #facts(id: number): Facts {
    return this.#columns.directory.facts(id, this.#columns.slot(id));
  }

  #view(id: number): NodeRecord {
    return new NodeView(this.#columns, id);
  }

  #add(node: NewNode): number {
    const { directory } = this.#columns;
    const id = directory.hold(node.name);
    this.#columns.reserve(id);
    this.#columns.setSlot(id, directory.holdFacts(id, node.facts));
    this.#columns.setIncarnation(id, node.incarnation);
    this.#order.add(id);
    this.#write(id, 'dead', 0);
    return id;
  }

  #write(id: number, status: NodeStatus, now: number): void {
    this.#columns.setStatus(id, StatusCode[status]);
    this.#columns.changedAt[id] = now;
    this.#gone.delete(id);
    const active = status === 'alive' || status === 'suspect';
    if (!active && id !== this.#selfId) this.#gone.add(id);
  }

  /** Forgets a tombstone. */
  #drop(id: number): void {
    const { directory, suspicions, intents } = this.#columns;
    this.#tombstones.delete(id);
    this.#columns.setStatus(id, StatusCode.unknown);
    suspicions.delete(id);
    intents.delete(id);
    directory.releaseFacts(id, this.#columns.slot(id));
    directory.release(id);
  }
}

function sameState(a: NodeState, b: NodeState): boolean {
  if (a === b) return true;
  const sameBelief = a.state === b.state && a.incarnation === b.incarnation;
  return (
    sameBelief &&
    a.port === b.port &&
    sameBytes(a.addr, b.addr) &&
    sameBytes(a.meta, b.meta) &&
    sameBytes(a.vsn, b.vsn)
  );
}
