import type { Position } from '../spool/entry.js';
import type { SourceLine } from '../tail/line-sink.js';
import { type CountedPositions, isSamePosition, type Positions } from './counted-positions.js';

/**
 * Decides which lines of a source are to be counted while two tails read it, so that each line is counted
 * once: a line counts for the tail that read the line before it when that was the last one counted.
 */
export class CountOnce {
  readonly #counted: CountedPositions;
  readonly #isOwn: (key: string) => boolean;
  readonly #main: Positions;
  #second: Positions | undefined;
  /** Files that were counted to their end, and that the other tail may still have to read. */
  readonly #finished = new Set<string>();

  /** `isOwn`: whether a position belongs to this source. `main`: where the main tail starts. */
  constructor(
    counted: CountedPositions,
    {
      isOwn,
      main,
    }: { readonly isOwn: (key: string) => boolean; readonly main: ReadonlyMap<string, Position> },
  ) {
    this.#counted = counted;
    this.#isOwn = isOwn;
    this.#main = new Map([...main].filter(([key]) => isOwn(key)));
    // The source wasn't counted before.
    if (counted.of(isOwn).size === 0) for (const [key, place] of this.#main) counted.move(key, place);
  }

  /** The main tail is exactly where counting is, so that it can count alone. */
  get isTogether(): boolean {
    const counted = this.#counted.of(this.#isOwn);
    if (counted.size !== this.#main.size) return false;
    return [...counted].every(([key, place]) => isSamePosition(place, this.#main.get(key)));
  }

  /** A second tail starts where counting is. Returns its places. */
  startSecond(): Positions {
    this.#second = this.#counted.of(this.#isOwn);
    return this.#second;
  }

  stopSecond(): void {
    this.#second = undefined;
    this.#finished.clear();
  }

  /** The lines to be counted, of those that the main or the second tail has read. They are from one file. */
  uncounted(lines: readonly SourceLine[], tail: 'main' | 'second'): readonly SourceLine[] {
    const places = tail === 'main' ? this.#main : this.#second;
    if (places === undefined) return [];
    if (this.#second === undefined) {
      const { key, position } = lines.at(-1) ?? {};
      if (key !== undefined && position !== undefined) this.#moveBoth(places, key, position);
      return lines;
    }
    return lines.filter(({ key, position }) => {
      if (key === undefined || position === undefined) return true;
      const isNext = !this.#finished.has(key) && isSamePosition(places.get(key), this.#counted.get(key));
      if (isNext) this.#moveBoth(places, key, position);
      else places.set(key, position);
      return isNext;
    });
  }

  #moveBoth(places: Positions, key: string, position: Position): void {
    places.set(key, position);
    this.#counted.move(key, position);
  }

  /** The main or second tail has opened files, or finished them (null). */
  moved(changes: Readonly<Record<string, Position | null>>, tail: 'main' | 'second'): void {
    const places = tail === 'main' ? this.#main : this.#second;
    if (places === undefined) return;
    for (const [key, position] of Object.entries(changes)) {
      if (position === null) this.#finish(places, key);
      else this.#open(places, key, position);
    }
  }

  #open(places: Positions, key: string, position: Position): void {
    places.set(key, position);
    const isNew = this.#counted.get(key) === undefined && !this.#finished.has(key);
    if (this.#second === undefined || isNew) this.#counted.move(key, position);
  }

  #finish(places: Positions, key: string): void {
    const isCounted = isSamePosition(places.get(key), this.#counted.get(key));
    places.delete(key);
    // Both tails are done with it, and a new file may get its inode.
    if (this.#finished.delete(key)) return;
    if (this.#second !== undefined && !isCounted) return;
    if (this.#second !== undefined) this.#finished.add(key);
    this.#counted.move(key, null);
  }
}
