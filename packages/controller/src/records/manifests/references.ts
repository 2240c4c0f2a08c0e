import {
  type Blueprint,
  certificateReferences,
  type Params,
  secretReferences,
  signingKeyReferences,
} from '@shoal/common';

/** What parameters can refer to. Each gives a service something confidential. */
export type ReferenceKind = 'secret' | 'certificate' | 'signing key';

/** The confidential things of one kind that these parameters refer to. */
export function namesIn(kind: ReferenceKind, blueprint: Blueprint, params: Params): string[] {
  if (kind === 'signing key')
    return signingKeyReferences(blueprint, params).flatMap(({ name, isPublic }) => (isPublic ? [] : name));
  const references =
    kind === 'secret' ? [...secretReferences(params)] : certificateReferences(blueprint, params);
  return references.map(({ name }) => name);
}
