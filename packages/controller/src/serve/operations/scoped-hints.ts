import { isMapping, ShoalError } from '@shoal/common';
import { unknownName } from '../../base/store/unknown-name.js';
import type { CoreOperationDeps } from './deps.js';

/**
 * What an operation has thrown, with a hint that suggests only secrets and certificates that the caller can
 * list. `parts`: those limited to the caller's scope.
 */
export async function withScopedHint(
  thrown: unknown,
  input: unknown,
  { secrets, certificates }: Pick<CoreOperationDeps, 'secrets' | 'certificates'>,
): Promise<unknown> {
  const reason = ShoalError.is(thrown) ? thrown.reason : undefined;
  if (reason !== 'secret-unknown' && reason !== 'certificate-unknown') return thrown;
  const kind = reason === 'secret-unknown' ? 'secret' : 'certificate';
  const visible = await (kind === 'secret' ? secrets : certificates).list();
  const name = isMapping(input) ? String(input['name']) : '';
  return unknownName(
    kind,
    name,
    visible.map((one) => one.name),
  );
}
