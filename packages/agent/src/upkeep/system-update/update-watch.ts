import { messageOf, type NodeReport } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import type { Caller, HostSystem, PendingUpdates } from './host-system.js';

/** The first check comes between this time after the start and twice as late, ms, so that hosts differ. */
const firstCheckMs = 15 * 60_000;
/** How many packages are reported by name. */
const namedPackages = 10;

/** Knows which updates the host needs. */
export class UpdateWatch {
  readonly #system: HostSystem;
  readonly #clock: Clock;
  readonly #changed: () => void;
  readonly #abort = new AbortController();
  #found: NonNullable<NodeReport['updates']> | null = null;
  #request = 0;
  #isChecking = false;

  /** `changed`: `report` returns something else now. */
  constructor(system: HostSystem, clock: Clock, changed: () => void) {
    this.#system = system;
    this.#clock = clock;
    this.#changed = changed;
  }

  /** Null until the first check. */
  report(): NonNullable<NodeReport['updates']> | null {
    return this.#found;
  }

  /** Checks regularly until `stop`, but not while `isBusy`. `everyMs` 0: never. */
  async run(everyMs: number, isBusy: () => boolean): Promise<void> {
    const { signal } = this.#abort;
    if (everyMs === 0) return;
    await this.#clock.sleep(firstCheckMs * (1 + Math.random()), signal);
    while (!signal.aborted) {
      const waits = isBusy();
      if (!waits) await this.check();
      await this.#clock.sleep(waits ? firstCheckMs : everyMs, signal);
    }
  }

  stop(): void {
    this.#abort.abort();
  }

  /** Downloads the package lists and reads them. A failure is reported. `request`: the controller's number. */
  async check(request: number = this.#request): Promise<void> {
    this.#request = request;
    if (this.#isChecking) return;
    this.#isChecking = true;
    const caller = { signal: this.#abort.signal, progress: () => undefined, output: () => undefined };
    let error = '';
    const note = (thrown: unknown): void => {
      error ||= messageOf(thrown);
    };
    // One broken repository must not hide the updates of the others.
    await this.#system.refresh(caller).catch(note);
    await this.look(caller).catch(note);
    this.#isChecking = false;
    if (!caller.signal.aborted) this.#set({ error, request: this.#request });
  }

  /** Reads the package lists that the host has, and reports the result. */
  async look(caller: Caller): Promise<PendingUpdates> {
    const pending = await this.#system.pending(caller);
    const { security, other, pinned } = pending;
    this.#set({
      security: security.length,
      other: other.length,
      packages: [...security, ...other].slice(0, namedPackages),
      pinned: pinned.slice(0, namedPackages),
      reboot: await this.#system.rebootReason(),
      error: '',
    });
    return pending;
  }

  #set(change: NodeReport['updates']): void {
    this.#found = { ...this.#found, ...change, checkedAtMs: this.#clock.now() };
    this.#changed();
  }
}
