import { ShoalError } from '@shoal/common';

/** The error for a secret or certificate that doesn't exist. It suggests no similar name, which may be another service's. */
export function unknownName(kind: 'secret' | 'certificate', name: string): ShoalError {
  const hint = `List them: shoal ${kind} ls`;
  const reason = kind === 'secret' ? 'secret-unknown' : 'certificate-unknown';
  return new ShoalError(reason, `There is no ${kind} "${name}"`, { hint });
}
