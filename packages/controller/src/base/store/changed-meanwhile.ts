import { ShoalError } from '@shoal/common';

/** For a request whose base is outdated. `change`: what has happened since. */
export function changedMeanwhile(
  change: string,
  reason: 'changed-meanwhile' | 'setting-changed' = 'changed-meanwhile',
): ShoalError {
  return new ShoalError(reason, `${change} meanwhile`, {
    hint: 'Nothing was saved. Check the current state, and repeat your change.',
  });
}

/**
 * Checks a `VersionBase`. `what`: such as `The secret api-key`. `version`: undefined if it doesn't exist.
 * @throws ShoalError `changed-meanwhile`
 */
export function checkVersionBase(
  what: string,
  basedOn: string | undefined,
  version: string | undefined,
): void {
  if (basedOn === undefined || basedOn === (version ?? 'none')) return;
  const change = version === undefined ? 'removed' : basedOn === 'none' ? 'added' : 'changed';
  throw changedMeanwhile(`${what} was ${change}`);
}
