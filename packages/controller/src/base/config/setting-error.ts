import { type ErrorReason, ShoalError } from '@shoal/common';

/**
 * An error about one setting, with a problem whose path lets a form show it beside its field. `place` is written as in
 * `alerts.receivers[0].smtp`. `missing`: the key that the mapping at `place` lacks.
 */
export function settingError(
  reason: ErrorReason,
  place: string,
  text: string,
  { missing, ...options }: { readonly hint?: string; readonly missing?: string } = {},
): ShoalError {
  const message = `${place}: ${text}`;
  const path = `/${place.replaceAll(/[.[]/g, '/').replaceAll(']', '')}`;
  const problem = { message, path, ...(missing && { code: 'key-missing', key: missing }) };
  return new ShoalError(reason, message, { ...options, problems: [problem] });
}
