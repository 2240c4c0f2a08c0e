import { getOrAdd } from '../../base/maps.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { isBalancer } from '../blueprint/kind.js';
import { withBackendPort } from '../manifest/backend-ports.js';
import {
  type NodePlace,
  type ParamLayer,
  paramLayers,
  resolveEachLayer,
  resolveLayers,
  runsOn,
} from '../manifest/resolve-params.js';
import type { BalancerParams } from '../routing/sites.js';
import { readBalancerParams } from './read-params.js';

/** A load balancer on those of its nodes that have the same parameters. */
export interface Balancer {
  readonly service: string;
  readonly blueprint: Pick<Blueprint, 'name' | 'version' | 'parameters' | 'adapter'>;
  readonly nodes: readonly string[];
  readonly params: BalancerParams;
}

/** The load balancers on these nodes. */
export function balancersOf({ spec, blueprints }: SpecContent, nodes: readonly NodePlace[]): Balancer[] {
  return Object.entries(spec.services).flatMap(([service, written]) => {
    const blueprint = blueprints.get(written.blueprint);
    if (blueprint === undefined || !isBalancer(blueprint)) return [];
    const own = withBackendPort(written, spec, blueprints);
    const groups = new Map<string, { layers: ParamLayer[]; names: string[] }>();
    for (const node of nodes.filter((one) => runsOn(own, one))) {
      const layers = paramLayers(own, node);
      const key = JSON.stringify(layers.map(({ path }) => path));
      getOrAdd(groups, key, () => ({ layers, names: [] })).names.push(node.name);
    }
    return [...groups.values()].flatMap(({ layers, names }) => {
      const params = readBalancerParams(resolveLayers(blueprint, layers).params);
      return params === undefined ? [] : { service, blueprint, nodes: names, params };
    });
  });
}

/** The parameters of all load balancers, with each of their overrides, wherever they run. */
export function balancerParamsOf({ spec, blueprints }: SpecContent): BalancerParams[] {
  return Object.values(spec.services).flatMap((service) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined || !isBalancer(blueprint)) return [];
    return resolveEachLayer(blueprint, service).flatMap(({ params }) => readBalancerParams(params) ?? []);
  });
}
