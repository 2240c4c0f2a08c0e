import { join } from 'node:path';
import { formatBytes, type Logger } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { tryRead } from '../../host/try-read.js';
import { MemoryGrowth, otherPrograms } from './growth.js';
import { HostMemory, type MemoryLevel } from './host-memory.js';
import { type Role, type RunningService, rank, roleOf, scores } from './ranking.js';
import { stopNotesDirectory, writeStopNote } from './stop-notes.js';

const mebibyte = 2 ** 20;
/** How often units are measured while the host's memory stays about the same, milliseconds. */
const surveyMs = 10_000;
/** About what one thread can take. The next look comes before that has used up the memory. */
const fastestBytesPerMs = 2 * mebibyte;
const shortestPauseMs = 50;
/** On a host that is full, but has no application to blame. */
const fullPauseMs = 250;
/** How long the kernel gets to free the memory of a stopped application, milliseconds. */
const releaseMs = 1000;

/** With less than this available, the kernel drops the code of running programs, and all of them stall. */
const reserveOf = (total: number): number => Math.min(Math.max(0.04 * total, 64 * mebibyte), 1024 * mebibyte);

export interface MemoryGuardDeps {
  /** The directory that has `proc`, `sys` and `run`. */
  readonly root: string;
  readonly services: () => readonly RunningService[];
  /** Sends SIGKILL. It may throw. */
  readonly kill: (pid: number) => void;
  readonly clock: Pick<Clock, 'elapsed'>;
  readonly logger: Pick<Logger, 'warn'>;
}

interface Survey {
  readonly at: number;
  readonly available: number;
  readonly hasApplications: boolean;
  readonly culprit: string | undefined;
}

/**
 * Stops the application that grew, shortly before the host's memory runs out. In case the kernel is faster, it also
 * keeps the kernel's own order of victims up to date. See decision 0152.
 */
export class MemoryGuard {
  readonly #deps: MemoryGuardDeps;
  readonly #host: HostMemory;
  readonly #growth = new MemoryGrowth();
  #last: Survey | undefined;
  /** What each process was last given, so that an idle host costs no writes. */
  #scored = new Map<number, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: MemoryGuardDeps) {
    this.#deps = deps;
    this.#host = new HostMemory(deps.root);
  }

  start(): void {
    this.#timer = setTimeout(() => this.start(), this.look()).unref();
  }

  /** Services stay protected. An application's mark goes, because nobody would move it if another one grew. */
  stop(): void {
    clearTimeout(this.#timer);
    const culprit = this.#last?.culprit;
    if (culprit !== undefined) this.#score(new Map([[culprit, scores.usual]]));
  }

  /** Checks the memory once. Returns the milliseconds until the next look. */
  look(): number {
    const level = this.#host.level();
    if (level === undefined) return surveyMs;
    const reserve = reserveOf(level.total);
    const spare = level.available - reserve;
    const now = this.#deps.clock.elapsed();
    let last = this.#last;
    if (
      last === undefined ||
      spare < 0 ||
      now - last.at >= surveyMs ||
      Math.abs(level.available - last.available) >= reserve
    )
      last = this.#last = this.#survey(level, reserve / 2, now);
    if (!last.hasApplications) return surveyMs;
    if (spare >= 0) return Math.min(Math.max(spare / fastestBytesPerMs, shortestPauseMs), surveyMs);
    if (last.culprit === undefined) return fullPauseMs;
    this.#stopUnit(last.culprit);
    return releaseMs;
  }

  #survey({ used, available }: MemoryLevel, leastBytes: number, now: number): Survey {
    const services = this.#deps.services();
    const roles = new Map<string, Role>();
    for (const unit of this.#host.units()) {
      const role = roleOf(unit, services);
      if (role !== undefined) roles.set(unit, role);
    }
    const usage = new Map([...roles.keys()].map((unit) => [unit, this.#host.usage(unit)]));
    usage.set(otherPrograms, used - [...usage.values()].reduce((sum, bytes) => sum + bytes, 0));
    const ranking = rank(roles, this.#growth.measure(usage, now), leastBytes);
    this.#score(ranking.scores);
    const hasApplications = [...roles.values()].includes('application');
    return { at: now, available, hasApplications, culprit: ranking.culprit };
  }

  #score(wanted: ReadonlyMap<string, number>): void {
    const ours: readonly (number | undefined)[] = Object.values(scores);
    const scored = new Map<number, number>();
    for (const [unit, score] of wanted) {
      for (const pid of this.#host.processes(unit)) {
        scored.set(pid, score);
        if (this.#scored.get(pid) === score) continue;
        const present = this.#host.score(pid);
        // Any other value was chosen by the unit or its program.
        if (present !== score && (score === scores.grown || ours.includes(present)))
          this.#host.setScore(pid, score);
      }
    }
    this.#scored = scored;
  }

  /** systemd starts it again. A graceful stop would let it grow on. */
  #stopUnit(unit: string): void {
    const { root, kill, logger } = this.#deps;
    const size = formatBytes(this.#host.usage(unit));
    const reason = `the node ran out of memory, and it had grown most, to ${size}. Look for a leak, or give the node more memory`;
    writeStopNote(join(root, stopNotesDirectory), unit, reason);
    for (const pid of this.#host.processes(unit)) tryRead(() => kill(pid));
    logger.warn({ unit, size }, 'memory ran out, so the application that grew most was killed');
  }
}
