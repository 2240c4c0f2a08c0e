import type { Stats } from 'node:fs';
import { stat } from 'node:fs/promises';
import type { Logger } from 'pino';
import { eachNameAt, namesAt } from '../../host/name-pattern.js';

/** How often a pattern with too many files is searched, milliseconds. */
const searchMs = 60_000;
/** With very many, it is searched less often, because each one costs CPU time. */
const searchMsPerFile = 3;
/** File times come from a coarser clock, milliseconds. */
const clockSlackMs = 1000;

/** A regular file. */
export interface FoundFile {
  readonly path: string;
  readonly info: Stats;
}

/** The pattern, and how many of its files are followed at most. */
export interface MatchingFilesOptions {
  readonly path: string;
  readonly maxFiles: number;
  readonly logger: Logger;
  readonly now: () => number;
}

/** Lists the files of a pattern. If there are too many, it keeps to those that were changed last. */
export class MatchingFiles {
  readonly #options: MatchingFilesOptions;
  #isSearched = false;
  /** The result of the last search, if it left files out. */
  #chosen: { readonly paths: readonly string[]; readonly at: number; readonly until: number } | undefined;

  constructor(options: MatchingFilesOptions) {
    this.#options = options;
  }

  /** Files from before this time may have been left out of the last list; 0 if it was complete. */
  get leftOutBefore(): number {
    return this.#chosen === undefined ? 0 : this.#chosen.at - clockSlackMs;
  }

  /** The files, by name. */
  async list(signal: AbortSignal): Promise<FoundFile[]> {
    const found: FoundFile[] = [];
    for (const path of await this.#paths(signal)) {
      const info = await stat(path).catch(() => undefined);
      if (info?.isFile()) found.push({ path, info });
    }
    return found;
  }

  async #paths(signal: AbortSignal): Promise<readonly string[]> {
    const { path, maxFiles, now } = this.#options;
    if (this.#chosen !== undefined && now() < this.#chosen.until) return this.#chosen.paths;
    if (this.#isSearched && this.#chosen === undefined) {
      // Reading a small directory at once is cheaper.
      const paths = await namesAt(path);
      if (paths.length <= maxFiles) return paths;
    }
    return this.#search(signal);
  }

  async #search(signal: AbortSignal): Promise<readonly string[]> {
    const { path: pattern, maxFiles, logger, now } = this.#options;
    const at = now();
    const newest: { path: string; mtimeMs: number }[] = [];
    const trim = () =>
      newest.sort((a, b) => b.mtimeMs - a.mtimeMs || (a.path < b.path ? 1 : -1)).splice(maxFiles);
    let matches = 0;
    for await (const path of eachNameAt(pattern)) {
      signal.throwIfAborted();
      matches += 1;
      const info = await stat(path).catch(() => undefined);
      if (info?.isFile() && newest.push({ path, mtimeMs: info.mtimeMs }) >= 2 * maxFiles) trim();
    }
    trim();
    if (matches > maxFiles && this.#chosen === undefined)
      logger.warn(
        { file: pattern, matches },
        `a log pattern matches too many files; only the ${maxFiles} newest are read. Narrow the pattern or delete old files`,
      );
    const paths = newest.map(({ path }) => path).sort();
    const until = at + Math.max(searchMs, matches * searchMsPerFile);
    this.#chosen = matches > maxFiles ? { paths, at, until } : undefined;
    this.#isSearched = true;
    return paths;
  }
}
