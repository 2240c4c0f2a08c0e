import { listed } from '../../base/text/listed.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { type NodePlace, resolveParams, servicesOn } from '../manifest/resolve-params.js';
import { applicationUser } from '../spec/application-user.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';

/** Warns of applications that run as the user of another service on the same node. */
export function sharedUserWarnings(
  { services }: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
  nodes: readonly NodePlace[],
): string[] {
  const known = Object.entries(services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    return blueprint === undefined ? [] : { name, service, blueprint };
  });
  if (!known.some(({ blueprint }) => kindOf(blueprint) === 'application')) return [];
  const byName = new Map(known.map((one) => [one.name, one]));
  const warnings = nodes.flatMap((node) => {
    const byUser = new Map<string, typeof known>();
    for (const one of servicesOn({ services }, node).flatMap((name) => byName.get(name) ?? []))
      for (const user of usersOf(one, node)) byUser.set(user, [...(byUser.get(user) ?? []), one]);
    return [...byUser]
      .filter(
        ([, all]) => families(all) > 1 && all.some(({ blueprint }) => kindOf(blueprint) === 'application'),
      )
      .map(([user, all]) => {
        const names = listed(
          all.map(({ name }) => name),
          5,
        );
        return `The services ${names} run as the user ${user} on one node, so each can read the secrets and data of the others. Remove the parameter user to give an application its own`;
      });
  });
  return [...new Set(warnings)];
}

/** A service has the secrets of the one that it extends anyway. */
function families(all: readonly { name: string; service: ServiceSpec }[]): number {
  return new Set(all.map(({ name, service }) => service.extends ?? name)).size;
}

/** Without names that only a node can render. */
function usersOf(
  { name, service, blueprint }: { name: string; service: ServiceSpec; blueprint: Blueprint },
  node: NodePlace,
): string[] {
  if (kindOf(blueprint) !== 'application')
    return [...new Set(blueprint.steps.flatMap((step) => (step.type === 'user' ? step.name : [])))];
  const { user } = resolveParams(blueprint, service, node);
  return typeof user === 'string' ? [user || applicationUser(service.originalName ?? name)] : [];
}
