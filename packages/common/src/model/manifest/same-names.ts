import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { memoizeByService } from '../spec/intern-services.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';
import { keyIn, paramLayers } from './resolve-params.js';

/**
 * A copy of `spec` that calls its parameters what `model` calls them: by their present or their former names.
 * `blueprints`: those of `model`.
 */
export function withNamesOf(spec: Spec, model: Spec, blueprints: BlueprintSet): Spec {
  const services = Object.entries(spec.services).map(([name, service]) => {
    const other = Object.hasOwn(model.services, name) ? model.services[name] : undefined;
    const blueprint = other && blueprints.get(other.blueprint);
    return [name, other && blueprint ? renamed(service, keysOf(blueprint, other)) : service];
  });
  return { ...spec, services: Object.fromEntries(services) };
}

/** The key that a service uses for a parameter with two names, by both names. */
const keysOf = memoizeByService((blueprint: Blueprint, service): ReadonlyMap<string, string> => {
  const keys = new Map<string, string>();
  for (const [name, schema] of Object.entries(blueprint.parameters)) {
    const [used] = paramLayers(service).flatMap(({ params }) => keyIn(params, name, schema) ?? []);
    if (used !== undefined && schema.formerName !== undefined)
      keys.set(name, used).set(schema.formerName, used);
  }
  return keys;
});

function renamed(service: ServiceSpec, keys: ReadonlyMap<string, string>): ServiceSpec {
  if (keys.size === 0) return service;
  const rename = (params: Params): Params =>
    Object.fromEntries(Object.entries(params).map(([key, value]) => [keys.get(key) ?? key, value]));
  const renameEach = (layers: Readonly<Record<string, Params>>) =>
    Object.fromEntries(Object.entries(layers).map(([place, params]) => [place, rename(params)]));
  const { params, perSite, perNode } = service;
  return {
    ...service,
    ...(params === undefined ? {} : { params: rename(params) }),
    ...(perSite === undefined ? {} : { perSite: renameEach(perSite) }),
    ...(perNode === undefined ? {} : { perNode: renameEach(perNode) }),
  };
}
