import {
  type Blueprint,
  type BlueprintSet,
  evaluateCondition,
  resolveEachLayer,
  type ServiceSpec,
  type Spec,
} from '@shoal/common';

/** The console asks every few seconds, and a revision never changes. */
const cache = new WeakMap<Spec['services'], ReadonlySet<string>>();

/** The names of the services whose logs can report requests, given their parameters. */
export async function servicesWithAccessLog(
  services: Spec['services'],
  blueprints: BlueprintSet,
): Promise<ReadonlySet<string>> {
  const cached = cache.get(services);
  if (cached !== undefined) return cached;
  const names = new Set<string>();
  for (const [name, service] of Object.entries(services)) {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint !== undefined && (await hasAccessLog(blueprint, service))) names.add(name);
  }
  cache.set(services, names);
  return names;
}

/** A condition that only a node can evaluate counts as true. */
async function hasAccessLog(blueprint: Blueprint, service: ServiceSpec): Promise<boolean> {
  for (const { traffic, when } of blueprint.logs ?? []) {
    if (traffic === undefined) continue;
    if (when === undefined || !usesOnlyParams(when)) return true;
    for (const { params } of resolveEachLayer(blueprint, service))
      if (await evaluateCondition(when, { params }).catch(() => true)) return true;
  }
  return false;
}

function usesOnlyParams(condition: string): boolean {
  return !/[a-z]/i.test(condition.replaceAll(/'[^']*'|\b(params\.[\w.]+|and|or)\b/g, ''));
}
