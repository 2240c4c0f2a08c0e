import { ShoalError } from '@shoal/common/log-threads';
import type { LineBlock, PlacedLine } from '../log-line.js';

/** Pieces are gathered until their lines have this many characters. */
const enough = 128 * 1024;

/**
 * Selects the lines of several pieces at once if few of them are left. The time limit of a pattern costs more than
 * matching a few lines.
 */
export class BatchedSelection {
  readonly #select: (blocks: readonly LineBlock[]) => PlacedLine[];
  #pieces: (readonly LineBlock[])[] = [];
  #size = 0;

  /** `select`: see `LineFilter`. */
  constructor(select: (blocks: readonly LineBlock[]) => PlacedLine[]) {
    this.#select = select;
  }

  /** Adds the blocks of a piece. Returns the same as `take` if there are enough lines now, otherwise none. */
  add(blocks: readonly LineBlock[]): PlacedLine[] {
    const before = this.#size;
    for (const { lines } of blocks) for (const line of lines) this.#size += line[4].length + 1;
    if (this.#size > before) this.#pieces.push(blocks);
    return this.#size >= enough ? this.take() : [];
  }

  /** The selected lines of the pieces that were added since the last call. @throws ShoalError `pattern-too-slow` */
  take(): PlacedLine[] {
    const pieces = this.#pieces;
    this.#pieces = [];
    this.#size = 0;
    try {
      return this.#select(pieces.flat());
    } catch (thrown) {
      if (pieces.length < 2 || !ShoalError.is(thrown) || thrown.reason !== 'pattern-too-slow') throw thrown;
      // Each piece has its own time limit.
      return pieces.flatMap((blocks) => this.#select(blocks));
    }
  }
}
