import type { Position } from '../spool/entry.js';

/** Positions by key, as in the spool. */
export type Positions = Map<string, Position>;

/**
 * How far the lines of all log sources have been counted. It is saved together with the counts, so that after
 * a crash no line is missing in them, and none is in them twice.
 */
export class CountedPositions {
  readonly #places: Positions;
  readonly #moved = new Map<string, Position | null>();

  /** `saved`: from the last run. */
  constructor(saved: ReadonlyMap<string, Position> = new Map()) {
    this.#places = new Map(saved);
  }

  get(key: string): Position | undefined {
    return this.#places.get(key);
  }

  /** Null: the source's file is finished. */
  move(key: string, position: Position | null): void {
    if (position === null) this.#places.delete(key);
    else this.#places.set(key, position);
    this.#moved.set(key, position);
  }

  /** The places whose key is accepted. */
  of(isOwn: (key: string) => boolean): Positions {
    return new Map([...this.#places].filter(([key]) => isOwn(key)));
  }

  /** What has moved since the last call. */
  takeMoved(): Readonly<Record<string, Position | null>> {
    const moved = Object.fromEntries(this.#moved);
    this.#moved.clear();
    return moved;
  }
}

/** Whether both are the same place in a file or journal. */
export function isSamePosition(one: Position | undefined, other: Position | undefined): boolean {
  if (one === other) return true;
  if (one === undefined || other === undefined) return false;
  // The digest changes while it covers more of a growing file. Otherwise, another one means another file.
  const isSameFile = one['n'] !== other['n'] || one['h'] === other['h'];
  return isSameFile && one['o'] === other['o'] && one['c'] === other['c'];
}
