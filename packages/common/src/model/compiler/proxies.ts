import { formatPath } from '../../base/config/describe-mistake.js';
import { meantOrKnown } from '../../base/config/nearest.js';
import { memoizeByIdentity } from '../../base/memoize.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { callsOf } from '../references/calls.js';
import { serviceReferences } from '../references/service-references.js';
import type { NodeSelector, ServiceSpec, Spec } from '../spec/spec.js';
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
  const targets = Object.entries(spec.services).map(([name, other]) => {
    const blueprint = blueprints.get(other.blueprint);
    const references = blueprint === undefined ? [] : serviceReferences(blueprint, other);
    return { name, nodes: other.nodes, targets: references.map((reference) => reference.service) };
  });
  const reached = new Set([service]);
  const found = new Set<(typeof targets)[number]>();
  // The loop also visits entries that are added to the set.
  for (const target of reached) {
    for (const other of targets.filter((one) => one.targets.includes(target))) {
      found.add(other);
      reached.add(other.name);
    }
  }
  // In the spec's order: a manifest's hash depends on it.
  const selectors = targets.filter((one) => found.has(one)).map(({ nodes }) => nodes);
  const distinct = new Map(selectors.map((nodes) => [JSON.stringify(nodes), nodes]));
  return [...distinct.values()];
}

/** The services that have a pool of a service, such as its load balancers and callers, by the name of that service. */
export function usersByService(
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): ReadonlyMap<string, readonly ServiceSpec[]> {
  const users = new Map<string, ServiceSpec[]>();
  for (const user of Object.values(spec.services)) {
    const blueprint = blueprints.get(user.blueprint);
    for (const { service } of blueprint === undefined ? [] : serviceReferences(blueprint, user))
      users.set(service, [...(users.get(service) ?? []), user]);
  }
  for (const { caller, service } of callsOf(spec, blueprints))
    users.set(service, [users.get(service) ?? [], spec.services[caller] ?? []].flat());
  return users;
}

/** Warnings about parameters that refer to unknown services. */
export function unknownServiceWarnings(spec: Spec, blueprints: BlueprintSet): string[] {
  const names = Object.keys(spec.services);
  return Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) return [];
    return serviceReferences(blueprint, service)
      .filter((reference) => !names.includes(reference.service))
      .map(({ path, service: unknown }) => {
        const where = formatPath(['services', name, ...path]);
        return `${where}: unknown service "${unknown}"${meantOrKnown(unknown, names)}`;
      });
  });
}
