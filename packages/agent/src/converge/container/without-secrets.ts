import { randomUUID } from 'node:crypto';
import type { ManifestService } from '@shoal/common';
import { withValues } from '../../trust/secrets/with-values.js';
import type { TemplateContext } from '../template/context.js';

/** The members of `certificates` and `signingKeys` that hold private keys. */
const privateMembers = ['key', 'privateKey', 'privateJwk'];

/** The variables of templates that hold secrets or private keys, with random texts in their place. */
export function withoutSecrets(
  service: ManifestService,
  { params }: Pick<TemplateContext, 'params'>,
  supplied: Readonly<Record<string, unknown>> = {},
): Readonly<Record<string, unknown>> {
  const hide = (name: string, value: unknown) => (privateMembers.includes(name) ? randomUUID() : value);
  return {
    ...JSON.parse(JSON.stringify(supplied, hide)),
    params: withValues({ ...service, params }, () => randomUUID()).params,
  };
}
