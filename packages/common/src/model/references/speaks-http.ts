import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { mainPort } from '../manifest/backend-ports.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Spec } from '../spec/spec.js';
import { knownPoolsOf, type Pool } from './pools.js';

/** Whether a load balancer sends HTTP to this port of a service, or its health check does. */
export function speaksHttp(
  { service: name, port }: Pick<Pool, 'service' | 'port'>,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): boolean {
  const isPooled = knownPoolsOf(spec, blueprints).some(
    (pool) => pool.service === name && pool.port === port && pool.protocol !== 'tcp' && !pool.isCall,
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
