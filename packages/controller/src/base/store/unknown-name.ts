import { nearest, ShoalError } from '@shoal/common';

/** The error for a secret or certificate that doesn't exist. `known`: the names that it may suggest. */
export function unknownName(
  kind: 'secret' | 'certificate',
  name: string,
  known: Iterable<string>,
): ShoalError {
  const near = nearest(name, known);
  const hint = near === undefined ? `List them: shoal ${kind} ls` : `Did you mean "${near}"?`;
  const reason = kind === 'secret' ? 'secret-unknown' : 'certificate-unknown';
  return new ShoalError(reason, `There is no ${kind} "${name}"`, { hint });
}
