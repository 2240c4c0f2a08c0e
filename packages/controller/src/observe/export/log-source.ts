import { mkdir } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Logger, LogLine } from '@shoal/common';
import type { Batch, Source } from '@shoal/common/export';
import type { OpenLogStorage } from '../telemetry/log-storage.js';
import type { ReadPosition } from '../telemetry/read-in-order.js';
import { isBefore, type Position, type Progress, readProgress, writeProgress } from './log-positions.js';
import type { ExportSettings } from './settings.js';

export interface LogSourceDeps {
  readonly logs: Pick<OpenLogStorage, 'ends' | 'read'>;
  /** Holds the positions. */
  readonly file: string;
  readonly filter: Pick<ExportSettings, 'services' | 'sources'>;
  readonly onGap: (text: string) => void;
  readonly logger: Logger;
  /** ms since the epoch. */
  readonly now: () => number;
}

/** The ends of all nodes' lines at one time. */
interface Look {
  readonly at: number;
  readonly ends: ReadonlyMap<string, ReadPosition>;
}

/** A batch ends with the read that reaches one of these. */
const batchLines = 4000;
const batchCharacters = 2 * 1024 * 1024;
/** After a crash, what was sent in this time is sent again. */
const saveEveryMs = 5000;
const beginning: Position = { segment: 0, offset: 0, isLast: false };

/** The log lines that a destination hasn't got yet. They stay in the log storage; nodes take turns. */
export class LogSource implements Source<LogLine> {
  readonly #deps: LogSourceDeps;
  readonly #progress: Progress;
  /** Nodes with unsent lines. The first one is read next. */
  readonly #waiting = new Set<string>();
  #latest: Look;
  /** The oldest look whose lines aren't all sent. */
  #goal: Look;
  #savedAt = Number.NEGATIVE_INFINITY;
  #isChanged = true;
  #lastWarning = '';

  private constructor(deps: LogSourceDeps, progress: Progress, look: Look) {
    this.#deps = deps;
    this.#progress = progress;
    this.#latest = look;
    this.#goal = look;
  }

  /** A new destination starts with the lines that arrive from now on. */
  static async open(deps: LogSourceDeps): Promise<LogSource> {
    const look = { at: deps.now(), ends: deps.logs.ends() };
    const stored = await readProgress(deps.file);
    if (stored === 'damaged') deps.onGap(`${deps.file} is damaged, so the export continues with new lines`);
    const atEnds = [...look.ends].map(([node, end]) => [node, { ...end, isLast: true }] as const);
    const progress =
      typeof stored === 'object' ? stored : { completeAt: look.at, positions: new Map(atEnds) };
    for (const [node, position] of progress.positions) {
      // Somebody deleted the node's lines, and the positions start again.
      const end = look.ends.get(node);
      if (end === undefined || (end.segment > 0 && isBefore(end, position))) progress.positions.delete(node);
    }
    const source = new LogSource(deps, progress, look);
    source.#look();
    await source.#save();
    return source;
  }

  get backlogMs(): number {
    return Math.max(0, this.#latest.at - this.#progress.completeAt);
  }

  async maintain(): Promise<void> {
    const now = this.#deps.now();
    // Each node with new lines costs a read, so a large cluster is looked at less often.
    if (Math.abs(now - this.#latest.at) >= 500 + this.#latest.ends.size) this.#look();
    if (Math.abs(now - this.#savedAt) >= saveEveryMs) await this.#save();
  }

  async take(): Promise<Batch<LogLine> | undefined> {
    const { services, sources } = this.#deps.filter;
    const reached = new Map<string, Position>();
    const items: LogLine[] = [];
    let [count, characters] = [0, 0];
    // The loop also visits nodes that are added again at the end.
    for (const node of this.#waiting) {
      if (count >= batchLines || characters >= batchCharacters) break;
      this.#waiting.delete(node);
      const read = await this.#read(node, reached.get(node) ?? this.#positionOf(node));
      if (read === undefined) continue;
      reached.set(node, read.next);
      if (isBefore(read.next, this.#latest.ends.get(node) ?? beginning)) this.#waiting.add(node);
      count += read.lines.length;
      for (const line of read.lines) {
        characters += line.line.length;
        if ((services?.includes(line.service) ?? true) && (sources?.includes(line.source) ?? true))
          items.push(line);
      }
    }
    if (reached.size === 0) return undefined;
    const done = (): void => {
      for (const [node, position] of reached) {
        // More lines may have arrived while the batch was sent.
        const isLast = position.isLast && !isBefore(position, this.#latest.ends.get(node) ?? beginning);
        this.#move(node, { ...position, isLast });
      }
    };
    return { items, done };
  }

  close(): Promise<void> {
    this.#look();
    this.#isChanged = true;
    return this.#save();
  }

  #positionOf(node: string): Position {
    return this.#progress.positions.get(node) ?? beginning;
  }

  #move(node: string, position: Position): void {
    this.#progress.positions.set(node, position);
    this.#isChanged = true;
  }

  /** Finds the nodes with new lines. */
  #look(): void {
    const look = { at: this.#deps.now(), ends: this.#deps.logs.ends() };
    for (const [node, end] of look.ends) {
      const position = this.#positionOf(node);
      const isBehind = isBefore(position, end);
      if (isBehind) this.#waiting.add(node);
      if (end.segment === position.segment && position.isLast === isBehind)
        this.#move(node, { ...position, isLast: !isBehind });
      if (end.segment === 0 && position.segment > 0 && !position.isLast) {
        this.#reportGap(node);
        this.#move(node, { ...beginning, isLast: true });
      }
    }
    this.#latest = look;
    const isSent = ({ ends }: Look): boolean =>
      [...ends].every(
        ([node, end]) => look.ends.get(node)?.segment === 0 || !isBefore(this.#positionOf(node), end),
      );
    if (!isSent(this.#goal)) return;
    this.#progress.completeAt = isSent(look) ? look.at : this.#goal.at;
    this.#goal = look;
  }

  /** A node that can't be read is tried again after the next look, and doesn't delay the others. */
  async #read(
    node: string,
    from: Position,
  ): Promise<{ lines: readonly LogLine[]; next: Position } | undefined> {
    try {
      const read = await this.#deps.logs.read(node, from);
      if (read === undefined) return undefined;
      const { lines, next, hasGaps } = read;
      if (hasGaps || lines.length === 0 || (await this.#skipsLines(node, from, next))) this.#reportGap(node);
      return { lines, next: { ...next, isLast: !isBefore(next, this.#latest.ends.get(node) ?? beginning) } };
    } catch (err) {
      this.#warn('log lines not read for export', err);
      return undefined;
    }
  }

  /** Whether lines were deleted between a position and the piece that ends at `next`. Segments count from 1. */
  async #skipsLines(node: string, { segment, isLast }: Position, next: ReadPosition): Promise<boolean> {
    if (segment === 0) return !isLast && next.segment > 1;
    if (next.segment !== segment + 1) return next.segment > segment;
    return !isLast && (await this.#deps.logs.read(node, { segment, offset: 0 }))?.next.segment !== segment;
  }

  #reportGap(node: string): void {
    this.#deps.onGap(`lines of ${node} were deleted first. Raise retention.logs to outlast longer outages`);
  }

  /** The export continues on a full disk. Only a restart then repeats lines. */
  async #save(): Promise<void> {
    if (!this.#isChanged) return;
    const { file, now } = this.#deps;
    this.#savedAt = now();
    try {
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      await writeProgress(file, this.#progress);
      this.#isChanged = false;
    } catch (err) {
      this.#warn('position of the export not saved', err);
    }
  }

  #warn(message: string, err: unknown): void {
    if (message !== this.#lastWarning) this.#deps.logger.warn({ err }, message);
    this.#lastWarning = message;
  }
}
