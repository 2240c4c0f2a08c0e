import { formatPath } from '../../base/config/describe-mistake.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { reachable } from '../../base/graph-walks.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet, SpecContent } from '../blueprint/blueprint-set.js';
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

/** A parameter that sends requests to a service that the spec lacks. */
export interface DanglingTarget {
  readonly from: string;
  readonly to: string;
  /** From the spec's root. */
  readonly path: readonly (string | number)[];
  readonly text: string;
}

/** The parameters that refer to unknown services. */
export function danglingTargets(content: SpecContent): DanglingTarget[] {
  const { services } = content.spec;
  return serviceGraph(content)
    .edges('backend')
    .filter(({ to }) => !Object.hasOwn(services, to))
    .map(({ from, to, path }) => ({
      from,
      to,
      path: ['services', from, ...path],
      text: `unknown service "${to}"${meantOrKnown(to, Object.keys(services))}`,
    }));
}

/** Warnings about parameters that refer to unknown services. */
export function unknownServiceWarnings(spec: Spec, blueprints: BlueprintSet): string[] {
  const warnings = danglingTargets({ spec, blueprints }).map(
    ({ path, text }) => `${formatPath(path)}: ${text}`,
  );
  return [...new Set(warnings)];
}
