import { readdir, readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type TaskOutputPart, taskOutputBytes } from '@shoal/common';
import { segmentBytes, taskKey } from '../model/task-names.js';
import type { RunName } from './run-files.js';

/** The most that one answer has, and so the longest line. */
const partBytes = 512 * 1024;
/** How long followers have to read the rest of a run, ms. */
const keptMs = 60_000;

const nameOf = (run: RunName): string => `${taskKey(run)}.${run.id}`;

/** The recent output of runs, which `render/task-recorder.ts` writes. */
export class LiveOutput {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /**
   * Only whole lines, whatever the offset: a part of a secret couldn't be recognized.
   * @param offset in bytes; undefined: the last lines
   * @returns undefined if the run's output isn't here
   */
  async read(
    run: RunName,
    offset: number | undefined,
    hasEnded: boolean,
  ): Promise<TaskOutputPart | undefined> {
    const wanted = offset === undefined ? undefined : Math.floor((offset - 1) / segmentBytes);
    const found = await this.#segments(run, wanted);
    if (found === undefined) return undefined;
    const { start, bytes } = found;
    const from = offset ?? Math.max(0, start + bytes.length - taskOutputBytes);
    const at = Math.max(0, from - start);
    const part = bytes.subarray(at, at + partBytes);
    const isLineStart = start + at === 0 || bytes[at - 1] === 0x0a;
    const begin = isLineStart ? 0 : part.indexOf('\n') + 1 || part.length;
    const isLast = hasEnded && part.length < partBytes;
    const end = isLast ? part.length : Math.max(begin, part.lastIndexOf('\n') + 1);
    if (end === 0 && part.length === partBytes)
      return { text: `(a line of over ${partBytes / 1024} KiB is left out)\n`, next: from + partBytes };
    const gap = from <= start && start > 0 ? '(some output is no longer kept)\n' : '';
    return { text: gap + part.toString('utf8', begin, end), next: start + at + end };
  }

  /** Deletes the output of runs that ended a while before `now`. */
  async prune(running: readonly RunName[], now: number): Promise<void> {
    for (const name of await readdir(this.#directory).catch(() => [])) {
      const path = join(this.#directory, name);
      if (running.some((run) => nameOf(run) === name)) continue;
      const { mtimeMs = now } = (await stat(path).catch(() => undefined)) ?? {};
      if (now - mtimeMs > keptMs) await rm(path, { recursive: true, force: true });
    }
  }

  /** Up to three segments, from this one or the oldest; by default the last ones. `start`: their offset. */
  async #segments(run: RunName, wanted?: number): Promise<{ start: number; bytes: Buffer } | undefined> {
    const directory = join(this.#directory, nameOf(run));
    const numbers = (await readdir(directory).catch(() => [])).map(Number);
    const first = Math.max(Math.min(...numbers), wanted ?? Math.max(...numbers) - 2);
    const segments: Buffer[] = [];
    for (let number = first; number < first + 3; number += 1) {
      const segment = await readFile(join(directory, String(number))).catch(() => undefined);
      if (segment !== undefined) segments.push(segment);
      if (segment?.length !== segmentBytes) break;
    }
    return segments.length === 0
      ? undefined
      : { start: first * segmentBytes, bytes: Buffer.concat(segments) };
  }
}
