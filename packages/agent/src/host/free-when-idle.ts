import { busyShare, type CpuReading, lookMs, readCpu } from './compile-when-busy.js';

/** How long the process has to be idle, milliseconds. After a start, it renders templates for a minute. */
const restMs = 60_000;
/** An idle process makes garbage too, about 0.5 MB a minute. How often to free that, milliseconds. */
const repeatMs = 300_000;

/** V8's function of that name. It only exists with `--expose-gc`. */
type Collect = (options: { readonly type: 'major'; readonly flavor: 'last-resort' }) => void;

/** Decides when to free memory: after the start, after each time with much work, and rarely in between. */
export class IdleMemory {
  #before: CpuReading | undefined;
  #dueAtMs = 0;

  /** Whether to free memory now. Call `freed` afterwards. */
  isDue(now: CpuReading): boolean {
    const before = this.#before;
    this.#before = now;
    if (before === undefined || now.cpuMs - before.cpuMs > busyShare * (now.atMs - before.atMs)) {
      this.#dueAtMs = now.atMs + restMs;
    }
    return now.atMs >= this.#dueAtMs;
  }

  /** Memory was freed. The time that it took doesn't count as work. */
  freed(now: CpuReading): void {
    this.#before = now;
    this.#dueAtMs = now.atMs + repeatMs;
  }
}

/**
 * Frees unused memory whenever the process becomes idle, above all code that only the start needed. V8 does
 * this only when it needs the memory itself (docs/internals/decisions/0007-agent-footprint.md).
 */
export function freeWhenIdle(): void {
  const { gc: collect } = globalThis as { gc?: Collect };
  if (collect === undefined) return;
  const memory = new IdleMemory();
  const timer = setInterval(() => {
    if (!memory.isDue(readCpu())) return;
    collect({ type: 'major', flavor: 'last-resort' });
    memory.freed(readCpu());
  }, lookMs);
  timer.unref();
}
