import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import type { Params, ServiceSpec, Spec } from '../spec/spec.js';
import { keyIn, paramLayers, resolveEachLayer } from './resolve-params.js';

/** The main port in a service's parameters on one node; undefined if it has none. */
export function mainPortIn({ configuration, listenPort, port }: Params): number | undefined {
  // KrakenD's own configuration comes before its parameters.
  const found = (configuration as Params | undefined)?.['port'] ?? listenPort ?? port;
  return typeof found === 'number' && found > 0 ? found : undefined;
}

/** The port of a service by its parameter `listenPort` or `port`; undefined if it has none, or several. */
export function mainPort(
  { services }: Pick<Spec, 'services'>,
  name: unknown,
  blueprints: BlueprintSet,
): number | undefined {
  const service = typeof name === 'string' && Object.hasOwn(services, name) ? services[name] : undefined;
  const blueprint = service && blueprints.get(service.blueprint);
  if (service === undefined || blueprint === undefined) return undefined;
  const layers = resolveEachLayer(blueprint, service);
  const [port, ...others] = new Set(layers.map(({ params }) => mainPortIn(params)));
  return others.length === 0 ? port : undefined;
}

/** A load balancer with the default of `backendPort`: the port of its `service`. Other services stay as they are. */
export function withBackendPort(
  service: ServiceSpec,
  spec: Pick<Spec, 'services'>,
  blueprints: BlueprintSet,
): ServiceSpec {
  const { backendPort, service: reference } = blueprints.get(service.blueprint)?.parameters ?? {};
  const { params = {} } = service;
  if (backendPort === undefined || reference?.['refersTo'] !== 'service') return service;
  const isOverridden = paramLayers(service).some(
    (layer) => layer.params !== params && 'service' in layer.params,
  );
  if (isOverridden || keyIn(params, 'backendPort', backendPort) !== undefined) return service;
  const port = mainPort(spec, params['service'], blueprints);
  return port === undefined ? service : { ...service, params: { ...params, backendPort: port } };
}
