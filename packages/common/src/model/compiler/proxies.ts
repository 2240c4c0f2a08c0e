import { formatPath } from '../../base/config/describe-mistake.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { reachable } from '../../base/graph-walks.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { serviceGraph } from '../references/service-graph.js';
import type { NodeSelector, Spec } from '../spec/spec.js';
import { usesVariable } from '../template/uses-variable.js';

/**
 * Whether a blueprint's templates use the built-in variable `proxies`. A variable with the same name in the
 * blueprint hides it.
 */
export const usesProxies: (blueprint: Blueprint) => boolean = memoizeByIdentity(
  ({ checks: _, ...templates }: Blueprint) => usesVariable(templates, 'proxies'),
);

/**
 * The nodes of services that send requests to this service, directly or through others, according to their
 * parameters.
 */
export function proxiesOf(service: string, spec: Spec, blueprints: BlueprintSet): NodeSelector[] {
  const graph = serviceGraph({ spec, blueprints });
  const sendersOf = (name: string): string[] => graph.to(name, 'backend').map(({ from }) => from);
  const found = new Set(reachable(sendersOf(service), sendersOf));
  // In the spec's order: a manifest's hash depends on it.
  const selectors = Object.entries(spec.services).flatMap(([name, { nodes }]) =>
    found.has(name) ? [nodes] : [],
  );
  const distinct = new Map(selectors.map((nodes) => [JSON.stringify(nodes), nodes]));
  return [...distinct.values()];
}

/** Warnings about parameters that refer to unknown services. */
export function unknownServiceWarnings(spec: Spec, blueprints: BlueprintSet): string[] {
  const names = Object.keys(spec.services);
  const warnings = serviceGraph({ spec, blueprints })
    .edges('backend')
    .filter(({ to }) => !Object.hasOwn(spec.services, to))
    .map(({ from, to, path }) => {
      const where = formatPath(['services', from, ...path]);
      return `${where}: unknown service "${to}"${meantOrKnown(to, names)}`;
    });
  return [...new Set(warnings)];
}
