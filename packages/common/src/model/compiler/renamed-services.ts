import { isMapping } from '../../base/config/is-mapping.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { ManifestService } from '../manifest/manifest.js';
import { serviceGraph } from '../references/service-graph.js';
import { originalNameOf } from '../spec/original-names.js';
import type { Params, Spec } from '../spec/spec.js';
import { paramsOf, withParams } from './spec-edits.js';

const hasRenamed = memoizeByIdentity((services: Spec['services']) =>
  Object.values(services).some(({ originalName }) => originalName !== undefined),
);

/** Omitted if empty, so that other manifests keep their content hash. */
export function compileOriginalNames(
  name: string,
  content: SpecContent,
): Pick<ManifestService, 'originalNames'> {
  if (!hasRenamed(content.spec.services)) return {};
  const used = serviceGraph(content).from(name);
  const renamed = [name, ...used.map(({ to }) => to)]
    .map((one) => [one, originalNameOf(content.spec, one)])
    .filter(([one, original]) => one !== original);
  return renamed.length === 0 ? {} : { originalNames: Object.fromEntries(renamed) };
}

/** Sentinels know their Redis by its original name, so its client has to ask for that. */
export function withOriginalStore(params: Params, blueprint: Blueprint, spec: Spec): Params {
  const { service } = params;
  if (typeof service !== 'string' || kindOf(blueprint) !== 'key-value-client') return params;
  const original = originalNameOf(spec, service);
  return original === service ? params : { ...params, service: original };
}

/** The spec in which the parameters that name another service's directory or backups have its original name. */
export function withOriginalSources(spec: Spec): Spec {
  if (!hasRenamed(spec.services)) return spec;
  const originalOf = (name: unknown): string | undefined =>
    typeof name === 'string' && Object.hasOwn(spec.services, name)
      ? spec.services[name]?.originalName
      : undefined;
  return Object.keys(spec.services).reduce((next, name) => {
    const { dataOf, restore } = paramsOf(spec, name);
    const [owner, source] = [originalOf(dataOf), isMapping(restore) && originalOf(restore['service'])];
    if (!owner && !source) return next;
    return withParams(next, name, {
      ...(owner && { dataOf: owner }),
      ...(source && { restore: { ...(restore as Params), service: source } }),
    });
  }, spec);
}
