import {
  type Blueprint,
  certificateReferences,
  type LogPolicy,
  type Params,
  secretReferences,
  signingKeyReferences,
} from '@shoal/common';

/** What parameters can refer to. Each gives a service something confidential. */
export type ReferenceKind = 'secret' | 'certificate' | 'signing key';

/** The confidential things of one kind that a service's parameters and `logs` refer to. */
export function namesIn(
  kind: ReferenceKind,
  blueprint: Blueprint,
  params: Params,
  logs: LogPolicy | undefined,
): string[] {
  if (kind === 'signing key')
    return signingKeyReferences(blueprint, params).flatMap(({ name, isPublic }) => (isPublic ? [] : name));
  const references =
    kind === 'secret' ? [...secretReferences([params, logs])] : certificateReferences(blueprint, params);
  return references.map(({ name }) => name);
}
