import { Directory } from './directory.js';
import type { Suspicion } from './suspicion.js';

/** What a table's status holds for each node: one more than the state on the wire, or 0. */
export const StatusCode = { unknown: 0, alive: 1, suspect: 2, dead: 3, left: 4, tombstone: 8 } as const;

/** What a node has announced about its own going, by Serf's intents. */
export interface Intent {
  leaving: boolean;
  ltime: number;
}

/** Room for so many more nodes than needed, as a share, when columns grow. */
const HEADROOM = 0.25;

/** Least room of a table. */
const LEAST_ROOM = 16;

/** Numbers in `Columns.cells` for each node: its incarnation, then its status code with the slot of its facts above. */
const CELLS = 2;
const STATUS_BITS = 8;
const STATUS_MASK = (1 << STATUS_BITS) - 1;

/**
 * What one table believes of each node: arrays indexed by the directory's number of the node, and maps for what few
 * nodes have. What every message is compared with lies side by side, so that it takes one read from memory. 10,000
 * nodes take 200 KB.
 */
export class Columns {
  readonly directory: Directory;
  #cells = new Uint32Array(CELLS * LEAST_ROOM);
  changedAt: Float64Array = new Float64Array(LEAST_ROOM);
  readonly suspicions: Map<number, Suspicion> = new Map();
  readonly intents: Map<number, Intent> = new Map();

  constructor(directory: Directory = new Directory()) {
    this.directory = directory;
  }

  /** One of StatusCode; with `tombstone` added once the protocol has dropped the node. */
  status(id: number): number {
    return this.#cell(CELLS * id + 1) & STATUS_MASK;
  }

  setStatus(id: number, code: number): void {
    this.#cells[CELLS * id + 1] = (this.slot(id) << STATUS_BITS) | code;
  }

  /** Slot of the node's facts in the directory. */
  slot(id: number): number {
    return this.#cell(CELLS * id + 1) >>> STATUS_BITS;
  }

  setSlot(id: number, slot: number): void {
    this.#cells[CELLS * id + 1] = (slot << STATUS_BITS) | this.status(id);
  }

  incarnation(id: number): number {
    return this.#cell(CELLS * id);
  }

  setIncarnation(id: number, incarnation: number): void {
    this.#cells[CELLS * id] = incarnation;
  }

  /** Makes room for a number. */
  reserve(id: number): void {
    if (id < this.changedAt.length) return;
    const room = Math.ceil(Math.max(id + 1, this.directory.size) * (1 + HEADROOM));
    this.#cells = grown(this.#cells, new Uint32Array(CELLS * room));
    this.changedAt = grown(this.changedAt, new Float64Array(room));
  }

  /** Takes over the arrays of other columns on the same directory, as they are now; maps stay as they are. */
  copy(other: Columns): void {
    this.#cells = other.#cells.slice();
    this.changedAt = other.changedAt.slice();
  }

  /** A shared directory has numbers that this table has no room for yet. */
  #cell(at: number): number {
    return at < this.#cells.length ? (this.#cells[at] as number) : 0;
  }
}

/** Copies an array into a larger one. */
export function grown<T extends Uint16Array | Uint32Array | Float64Array>(from: T, to: T): T {
  to.set(from);
  return to;
}
