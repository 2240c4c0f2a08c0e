import type { Logger } from '@shoal/common';
import type { RunCommand } from '../../host/command.js';
import { reviveUnit } from '../../supervise/revive.js';
import type { ServiceInForce } from '../model/state.js';

/**
 * Starts those units of a service again that systemd gave up on. Does nothing unless `isIdle`, because files may be
 * half changed. `isRunning`: its main unit is known to run. Never rejects.
 */
export async function reviveService(
  { name: service, supervised, process, units }: ServiceInForce,
  isRunning: boolean,
  {
    run,
    isIdle,
    logger,
  }: { readonly run: RunCommand; readonly isIdle: () => boolean; readonly logger: Logger },
): Promise<void> {
  const main = supervised && process.unit !== undefined ? [process.unit] : [];
  try {
    for (const unit of new Set([...units.filter((unit) => unit.endsWith('.service')), ...main])) {
      if (isRunning && main.includes(unit)) continue;
      // Other units may be enabled without having to run.
      const states = main.includes(unit) ? (['failed', 'inactive'] as const) : (['failed'] as const);
      if (isIdle() && (await reviveUnit(run, unit, states, isIdle)))
        logger.warn({ service, unit }, 'the unit was down; starting it again');
    }
  } catch (err) {
    logger.debug({ err, service }, 'the units could not be checked');
  }
}
