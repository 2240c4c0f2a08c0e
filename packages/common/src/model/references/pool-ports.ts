import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';
import type { MainPorts } from '../template/member-ports.js';
import type { Pool } from './pools.js';
import { poolsAmong, serviceGraph } from './service-graph.js';

/** Whether a load balancer sends HTTP to this port of a service, or its health check does. */
export function speaksHttp(
  { service: name, port }: Pick<Pool, 'service' | 'port'>,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): boolean {
  const isPooled = poolsAmong(serviceGraph({ spec, blueprints }).to(name, 'backend')).some(
    (pool) => pool.port === port && pool.protocol !== 'tcp',
  );
  const service = spec.services[name];
  const blueprint = service && blueprints.get(service.blueprint);
  if (isPooled || !blueprint || port !== mainPort(spec, name, blueprints)) return isPooled;
  // Only a node can render the URL of the check.
  const { url = '' } = blueprint.health ?? {};
  if (/^http:\/\/.*\{\{ params\.(listenPort|port) \}\}/.test(url)) return true;
  if (!url.includes('healthPath')) return false;
  return resolveEachLayer(blueprint, service).every(({ params }) => params['healthPath'] !== '');
}

/** The ports of a load balancer's pools that are the main ports of their services. Undefined: none is. */
export function pooledMainPorts(
  balancer: string,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): MainPorts | undefined {
  const pools = poolsAmong(serviceGraph({ spec, blueprints }).from(balancer, 'backend')).filter(
    (pool) => pool.port === mainPort(spec, pool.service, blueprints),
  );
  return pools.length === 0
    ? undefined
    : Object.fromEntries(pools.map(({ service, port }) => [service, port]));
}

/** Warnings about pools with a port that no parameter of their service has. */
export function backendPortWarnings(spec: Pick<Spec, 'services'>, blueprints: BlueprintSet): string[] {
  const pools = poolsAmong(serviceGraph({ spec, blueprints }).edges());
  const warnings = pools.flatMap(({ balancer, service, port }) => {
    const [own, behind] = [mainPort(spec, service, blueprints), spec.services[service]];
    const blueprint = behind && blueprints.get(behind.blueprint);
    if (own === undefined || behind === undefined || blueprint === undefined) return [];
    const params = JSON.stringify(resolveEachLayer(blueprint, behind).map((layer) => layer.params));
    return new RegExp(`\\b${port}\\b`).test(params)
      ? []
      : [`${balancer} sends requests to port ${port} of ${service}, but ${service} listens on ${own}`];
  });
  return [...new Set(warnings)];
}
