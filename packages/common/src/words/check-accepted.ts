import type { UpgradeStep } from '../api/views/upgrade-views.js';
import { ShoalError } from '../base/errors/shoal-error.js';
import { stepText } from './upgrade-words.js';

/** @throws ShoalError `upgrade-unconfirmed` if a step stops the upgrade */
export function checkAccepted(steps: readonly UpgradeStep[], accepted: readonly string[]): void {
  const open = steps.filter(({ name, stops }) => stops && !accepted.includes(name));
  if (open.length === 0) return;
  const flags = open.map(({ name }) => `--accept ${name}`).join(' ');
  throw new ShoalError(
    'upgrade-unconfirmed',
    `The upgrade has not started. ${open.map(stepText).join(' ')}`,
    {
      hint: `When that is done, or doesn't matter here, add: ${flags}`,
    },
  );
}
