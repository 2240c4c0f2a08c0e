import { isMapping } from '../../base/config/is-mapping.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import type { Params, ParamValue, ServiceSpec, Spec } from '../spec/spec.js';
import { resolveEachLayer } from './resolve-params.js';

const mappings = (list: unknown) => (Array.isArray(list) ? list.filter(isMapping) : []);

/**
 * A load balancer with the default of `sticky`: `cookie` for services whose nodes each have their own sessions. Other
 * services stay as they are.
 */
export function withSessionAffinity(
  balancer: ServiceSpec,
  { services }: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): ServiceSpec {
  const { sticky, service: reference } = blueprints.get(balancer.blueprint)?.parameters ?? {};
  if (sticky === undefined || reference?.['refersTo'] !== 'service') return balancer;
  const needsCookie = ({ service }: Readonly<Record<string, unknown>>): boolean =>
    typeof service === 'string' &&
    Object.hasOwn(services, service) &&
    hasSeparateSessions(services[service], blueprints);

  const { params = {} } = balancer;
  // A TCP port can't set a cookie.
  const tcp = mappings(params['tcp']).flatMap((port) => [port, ...mappings(port['routes'])]);
  const overTcp = new Set(tcp.map((one) => one['backend']));
  const backends = isMapping(params['backends']) ? params['backends'] : {};
  const changed = Object.entries(backends).flatMap(([name, backend]) =>
    isMapping(backend) && needsCookie(backend) && !overTcp.has(name)
      ? [[name, { sticky: 'cookie', ...backend }]]
      : [],
  );
  const isOwnSticky = [params, ...mappings(params['paths'])].some(needsCookie);
  if (!isOwnSticky && changed.length === 0) return balancer;
  const completed: Params = {
    ...(isOwnSticky && { sticky: 'cookie' }),
    ...params,
    ...(changed.length > 0 && { backends: { ...backends, ...Object.fromEntries(changed) } as ParamValue }),
  };
  return { ...balancer, params: completed };
}

function hasSeparateSessions(service: ServiceSpec | undefined, blueprints: BlueprintSet): boolean {
  const blueprint = service && blueprints.get(service.blueprint);
  if (service === undefined || blueprint?.parameters['phpSessions'] === undefined) return false;
  const isAlone = Array.isArray(service.nodes) && service.nodes.length === 1 && service.count === undefined;
  return (
    !isAlone &&
    resolveEachLayer(blueprint, service).some(
      ({ params }) => params['phpRoot'] !== '' && params['phpSessions'] === 'local',
    )
  );
}
