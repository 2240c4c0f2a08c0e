import { randomUUID } from 'node:crypto';
import { enclosingJoin, type ManifestService } from '@shoal/common';
import { withTexts } from '../../trust/secrets/with-values.js';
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
  const random = (service.secrets ?? []).map(({ path, name }) => ({
    path: enclosingJoin(service.joins ?? [], path)?.path ?? path,
    text: randomUUID(),
    what: `secret "${name}"`,
  }));
  return {
    ...JSON.parse(JSON.stringify(supplied, hide)),
    params: withTexts({ ...service, params }, random).params,
  };
}
