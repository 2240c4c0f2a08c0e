import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { setImmediate as microtasks } from 'node:timers/promises';
import { diskFault, type MemoryDisk } from './memory-disk.test.support.js';

const bootedAt = Date.now();

/** What a killed process waits for. */
export const never = (): Promise<never> => new Promise(() => {});

/**
 * Gives this process a virtual clock and a disk in memory. Nothing waits for the real host then, so a run is the same
 * each time, however busy the machine is.
 */
export class VirtualProcess {
  /** Milliseconds since the boot. */
  now: number;
  /** Like kill -9: calls never return, and timers never fire. */
  isKilled = false;
  readonly #disk: MemoryDisk;
  readonly #beforeWrite: (call: string, path: string) => boolean;
  readonly #timers = new Set<{ readonly at: number; readonly fire: () => void }>();
  readonly #originals: [object, object][] = [];
  readonly #unknownCalls = new Set<string>();

  /** `beforeWrite` is called before a lasting change of the disk, and returns whether that fails. */
  constructor(disk: MemoryDisk, now: number, beforeWrite: (call: string, path: string) => boolean) {
    this.#disk = disk;
    this.now = now;
    this.#beforeWrite = beforeWrite;
  }

  /** Time and disk are virtual while `play` runs. At its end, all that it has started is killed. */
  async during<T>(play: () => Promise<T>): Promise<T> {
    this.#replace(Date, { now: () => bootedAt + this.now });
    this.#replace(performance, { now: () => this.now });
    this.#replace(os, { uptime: () => this.now / 1000 });
    this.#replace(process, { cpuUsage: () => ({ user: 0, system: 0 }) });
    this.#replace(Math, { random: () => 0.5 });
    this.#replace(globalThis, {
      setTimeout: (fire: () => void, ms = 0) => {
        const timer = { at: this.now + Math.max(1, Math.ceil(ms)), fire, unref: () => timer };
        this.#timers.add(timer);
        return timer;
      },
      clearTimeout: (timer: never) => this.#timers.delete(timer),
    });
    this.#replace(fs, { existsSync: (path: string) => this.#disk.text(path) !== undefined });
    for (const [name, value] of Object.entries(fs.promises))
      if (typeof value === 'function')
        this.#replace(fs.promises, { [name]: (...args: unknown[]) => this.#call(name, args) });
    syncBuiltinESMExports();
    try {
      return await play();
    } finally {
      this.isKilled = true;
      await microtasks();
      for (const [target, values] of this.#originals) Object.assign(target, values);
      syncBuiltinESMExports();
    }
  }

  /** Fires the next timer, and runs all that follows from it. */
  async advance(): Promise<void> {
    await microtasks();
    if (this.#unknownCalls.size > 0) throw new Error(`MemoryDisk lacks ${[...this.#unknownCalls]}`);
    if (this.isKilled) return;
    const next = [...this.#timers].reduce((first, timer) => (timer.at < first.at ? timer : first));
    this.#timers.delete(next);
    this.now = next.at;
    next.fire();
    await microtasks();
  }

  /** After a kill: a new process begins, two seconds later. */
  respawn(): void {
    this.#timers.clear();
    this.now += 2000;
    this.isKilled = false;
  }

  #replace(target: object, values: object): void {
    const originals = Object.keys(values).map((name) => [name, Reflect.get(target, name)]);
    this.#originals.push([target, Object.fromEntries(originals)]);
    Object.assign(target, values);
  }

  async #call(name: string, args: unknown[]): Promise<unknown> {
    // Node reads modules this way.
    if (args[0] instanceof URL) return fs.readFileSync(args[0]);
    const path = String(args[name === 'rename' ? 1 : 0]);
    const method = Reflect.get(this.#disk, name);
    if (method === undefined) this.#unknownCalls.add(name);
    const isLasting = name === 'rename' || (name === 'rm' && this.#disk.text(path) !== undefined);
    if (isLasting) this.#write(name, path);
    if (this.isKilled) return never();
    const result = method.apply(this.#disk, args);
    return name === 'open' ? this.#handle(path, result) : result;
  }

  #handle(path: string, file: ReturnType<MemoryDisk['open']>): object {
    const nothing = async () => {};
    const writeFile = async (content: string) => (this.isKilled ? never() : file.writeFile(content));
    const appendFile = async (content: string) => {
      this.#write('append', path);
      await writeFile(content);
    };
    return { ...file, writeFile, appendFile, sync: nothing, datasync: nothing, close: nothing };
  }

  #write(call: string, path: string): void {
    if (!this.isKilled && this.#beforeWrite(call, path)) throw diskFault('EIO', path);
  }
}
