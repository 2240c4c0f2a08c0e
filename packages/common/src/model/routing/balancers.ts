import type { Blueprint } from '../blueprint/blueprint.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { withBackendPort } from '../manifest/backend-ports.js';
import { type NodePlace, paramLayers, resolveLayers, runsOn } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';
import type { BalancerParams } from './sites.js';

/** A load balancer on those of its nodes that have the same parameters. */
export interface Balancer {
  readonly service: string;
  readonly blueprint: Pick<Blueprint, 'name' | 'version'>;
  readonly nodes: readonly string[];
  readonly params: BalancerParams;
}

/** A spec with the blueprints that it uses. */
export interface SpecContent {
  readonly spec: Pick<Spec, 'services'>;
  readonly blueprints: BlueprintSet;
}

/** The services that run `haproxy`, `nginx-lb` or a copy of them on these nodes. */
export function balancersOf({ spec, blueprints }: SpecContent, nodes: readonly NodePlace[]): Balancer[] {
  return Object.entries(spec.services).flatMap(([service, written]) => {
    const blueprint = blueprints.get(written.blueprint);
    if (blueprint === undefined || !isBalancer(blueprint)) return [];
    const own = withBackendPort(written, spec, blueprints);
    const groups = new Map<string, Balancer & { readonly nodes: string[] }>();
    for (const node of nodes.filter((one) => runsOn(own, one))) {
      const layers = paramLayers(own, node);
      const key = JSON.stringify(layers.map(({ path }) => path));
      const group = groups.get(key) ?? {
        service,
        blueprint,
        nodes: [],
        params: resolveLayers(blueprint, layers).params as BalancerParams,
      };
      groups.set(key, group).get(key)?.nodes.push(node.name);
    }
    return [...groups.values()];
  });
}

function isBalancer({ name, parameters }: Blueprint): boolean {
  return name === 'haproxy' || name === 'nginx-lb' || ('sites' in parameters && 'backends' in parameters);
}
