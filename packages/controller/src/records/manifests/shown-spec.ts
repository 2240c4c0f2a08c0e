import { type BlueprintSet, hideSecrets, parseSpecAsync, plainSecretValues, type Spec } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';

/** A spec as its author wrote it. */
export interface WrittenSpec {
  readonly text: string;
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

/** Operators see the plain secrets of a spec, because they edit it, and can obtain any secret by applying one. */
export const seesPlainSecrets = ({ role }: Actor): boolean => role !== 'viewer';

/** The spec without its plain secrets. `earlier`: the other side of a diff, so that a changed secret shows as a change. */
export async function withoutPlainSecrets(written: WrittenSpec, earlier?: WrittenSpec): Promise<WrittenSpec> {
  const valuesOf = ({ spec, blueprints }: WrittenSpec) => plainSecretValues(spec, blueprints);
  const text = await hideSecrets(written.text, valuesOf(written), earlier && valuesOf(earlier));
  return text === written.text
    ? written
    : { ...written, text, spec: await parseSpecAsync(text, 'cluster.yaml') };
}
