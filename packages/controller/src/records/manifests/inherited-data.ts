import {
  type BlueprintKind,
  type BlueprintSet,
  isMapping,
  isNodeBound,
  kindOf,
  kindOfService,
  type ManifestService,
  type NodePlace,
  originalNameIn,
  originalNameOf,
  type Params,
  runsOn,
  type ServiceSpec,
  type Spec,
  storeKinds,
} from '@shoal/common';

/** The parameter `offSite` of a service that checks for its data before it starts. */
function guarded(kind: BlueprintKind, { offSite }: Params = {}): Params | undefined {
  const settings = isMapping(offSite) ? (offSite as Params) : {};
  return storeKinds.includes(kind) || settings['isGuarded'] ? settings : undefined;
}

/**
 * The original names of the services that must not start empty on a host that enrolls: all with data if it replaces one of the `removed` nodes,
 * and otherwise those whose only copy of the data is, or was, on another node. `spec`: with what it implies.
 */
export function servicesWithData(
  { spec, blueprints }: { readonly spec: Spec; readonly blueprints: BlueprintSet },
  node: NodePlace,
  others: readonly NodePlace[],
  removed: readonly string[],
): string[] {
  const isElsewhere = (service: ServiceSpec): boolean => {
    if (service.params?.['localData'] === 'per-node') return false;
    const copies = others.filter((other) => runsOn(service, other)).length;
    return (
      isNodeBound(service, blueprints.get(service.blueprint)) && (copies || Math.sign(removed.length)) === 1
    );
  };
  return Object.entries(spec.services)
    .filter(([, service]) => runsOn(service, node))
    .filter(([, { blueprint, params }]) => guarded(kindOf(blueprints.get(blueprint)), params))
    .filter(([, service]) => removed.includes(node.name) || isElsewhere(service))
    .map(([name]) => originalNameOf(spec, name));
}

/** Tells the guards of these services that they must find data on a host that has no record of any. */
export function withInheritedData(
  services: readonly ManifestService[],
  inherits: readonly string[],
): readonly ManifestService[] {
  return services.map((service) => {
    const offSite =
      inherits.includes(originalNameIn(service)) && guarded(kindOfService(service), service.params);
    return offSite
      ? { ...service, params: { ...service.params, offSite: { ...offSite, hadData: true } } }
      : service;
  });
}
