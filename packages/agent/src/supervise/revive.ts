import type { RunCommand } from '../host/command.js';
import { showActivity } from './systemctl.js';

/** A unit's properties (org.freedesktop.systemd1(5)). Times are microseconds since the boot; 0: never. */
export type UnitHistory = Readonly<Partial<Record<(typeof properties)[number], string>>>;

const properties = [
  'ActiveState',
  'UnitFileState',
  'InactiveExitTimestampMonotonic',
  'ActiveExitTimestampMonotonic',
  'ExecMainExitTimestampMonotonic',
] as const;
const limit = { timeoutMs: 20_000 };

/**
 * Whether a unit is down although nobody stopped it: it crashed and systemd gave up, or it is enabled and didn't
 * start at boot because a unit that it requires failed.
 */
export function isAbandoned(unit: UnitHistory): boolean {
  const started = Number(unit.InactiveExitTimestampMonotonic);
  if (unit.ActiveState === 'inactive') return unit.UnitFileState === 'enabled' && started === 0;
  // A program that answers `systemctl stop` with an error also leaves a failed unit. But it ends after its unit
  // began to stop, whereas a crash comes first.
  const stopped = Number(unit.ActiveExitTimestampMonotonic);
  const wasStopped = started <= stopped && stopped < Number(unit.ExecMainExitTimestampMonotonic);
  return unit.ActiveState === 'failed' && !wasStopped;
}

/**
 * Starts a unit if it is abandoned, without waiting for it, and resolves with whether it did. `states`: those in
 * which it may be. `isAllowed` is asked last. Rejects if systemd can't be queried.
 */
export async function reviveUnit(
  run: RunCommand,
  unit: string,
  states: readonly ('failed' | 'inactive')[],
  isAllowed: () => boolean,
): Promise<boolean> {
  const { active } = await showActivity(run, unit);
  if (!states.some((state) => state === active)) return false;
  if (!isAbandoned(await historyOf(run, unit)) || !isAllowed()) return false;
  // The start limit also refuses starts on request.
  await run(['systemctl', 'reset-failed', '--', unit], limit);
  return (await run(['systemctl', 'start', '--no-block', '--', unit], limit)).code === 0;
}

/** Whether a unit is down, or going down, without having crashed. Rejects if systemd can't be queried. */
export async function wasStoppedByHand(run: RunCommand, unit: string): Promise<boolean> {
  const { found, active } = await showActivity(run, unit);
  const isDown = found && ['inactive', 'failed', 'deactivating'].includes(active);
  return isDown && !isAbandoned(await historyOf(run, unit));
}

async function historyOf(run: RunCommand, unit: string): Promise<UnitHistory> {
  const { lines } = await run(['systemctl', 'show', '--property', properties.join(), '--', unit], limit);
  return Object.fromEntries(lines.map((line) => line.split('=')));
}
