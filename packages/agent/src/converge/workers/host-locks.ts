import { SerialQueue } from '@shoal/common';
import { type RunCommand, wrapping } from '../../host/command.js';
import { type AttemptSignals, throwIfStopped } from '../context/signals.js';
import type { RenderedStep } from '../model/rendered.js';
import { Lock } from './lock.js';

// Locks are taken in this order, so they can't deadlock:
//
// 1. The loop, which gives a service to one part of an offer at a time. Only parts claim ports, paths and units.
// 2. Workers. A part gets those of all its services before it begins, and never another one.
// 3. One of the locks below, or a slot, for the time of one step.
// 4. systemd's reload, or the state file.

/** How many services run a step at once, apart from pool updates, rollbacks, and services whose requests are held. */
export const slots: number = 4;

/** What the services of a host share. */
export class HostLocks {
  readonly #slots = new Lock(slots);
  readonly #byType: Partial<Record<RenderedStep['type'], Lock>>;

  constructor() {
    // Packages add users, and SELinux modules.
    const system = new Lock();
    this.#byType = {
      package: system,
      user: system,
      group: system,
      selinux: system,
      hosts: new Lock(),
      image: new Lock(),
    };
  }

  /** Applies or undoes a step. With `signals`, the wait can end with Interrupted or Superseded. */
  async forStep<T>(
    type: RenderedStep['type'],
    work: () => Promise<T>,
    { needsSlot = false, signals }: { readonly needsSlot?: boolean; readonly signals?: AttemptSignals } = {},
  ): Promise<T> {
    // A wait step may be waiting for another service.
    const lock = this.#byType[type] ?? (needsSlot && type !== 'wait' ? this.#slots : undefined);
    if (lock === undefined) return work();
    if (!(await lock.acquire(signals?.wakes)) && signals) throwIfStopped(signals);
    try {
      return await work();
    } finally {
      lock.release();
    }
  }
}

/** Runs one `systemctl daemon-reload` at a time, so that each reads the files that were written before it was asked for. */
export function withReloadLock(run: RunCommand): RunCommand {
  const reloads = new SerialQueue();
  return wrapping(run, (command, options) =>
    command[0] === 'systemctl' && command[1] === 'daemon-reload'
      ? reloads.run(() => run(command, options))
      : run(command, options),
  );
}
