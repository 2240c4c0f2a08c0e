import { readdirSync } from 'node:fs';
import { uptime } from 'node:os';
import { coded } from '@shoal/common';
import { readStat } from '../../host/proc-stat.js';
import { StepError } from '../../host/step-error.js';
import type { StepContext } from '../context/step-handler.js';

const msPerTick = 10;
const reloadTimeoutMs = 30_000;

/** The ids of all processes. */
export function processIds(): number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

/** When a program last loaded its configuration, in ms since boot: the start of its newest process. */
function lastLoad(main: number | null): number {
  const starts = processIds().flatMap((pid) => {
    const stat = readStat(pid);
    return stat !== undefined && (pid === main || stat.parent === main) ? [Number(stat.startTicks)] : [];
  });
  return Math.max(0, ...starts) * msPerTick;
}

/** When a program last loaded its configuration, in ms since the epoch. */
export function loadedAt(main: number): number {
  return Date.now() - uptime() * 1000 + lastLoad(main);
}

/**
 * Call this before a reload, and its result afterwards. nginx and HAProxy keep their old workers if they can't
 * use the new files, and systemd still reports success. Throws a StepError then.
 */
export async function expectNewWorkers({
  supervisor,
  service,
  clock,
  signal,
}: StepContext): Promise<() => Promise<void>> {
  const measure = async () => lastLoad((await supervisor.status(service.process)).pid);
  const before = await measure();
  return async () => {
    const deadline = clock.elapsed() + reloadTimeoutMs;
    while ((await measure()) <= before) {
      if (clock.elapsed() > deadline || signal.aborted) {
        throw new StepError(
          coded('adopted-not-reloaded', { unit: service.process.unit ?? service.name }),
          await supervisor.lastOutput(service.process),
        );
      }
      await clock.sleep(250, signal);
    }
  };
}
