import { isMapping } from '../../base/config/is-mapping.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { resolveEachLayer } from '../manifest/resolve-params.js';
import type { Params, ServiceSpec } from '../spec/spec.js';

/** An endpoint of KrakenD. */
export interface GatewayEndpoint {
  readonly method: string;
  readonly path: string;
  /** A service of the cluster is the host "". */
  readonly backends: readonly { readonly pattern: string; readonly hosts: readonly string[] }[];
}

/** For the service's own parameters, and then for each override. Empty if the blueprint has no endpoints. */
export function endpointsByLayer(
  blueprint: Blueprint | undefined,
  service: ServiceSpec,
): GatewayEndpoint[][] {
  if (!blueprint || !('endpoints' in blueprint.parameters)) return [];
  return resolveEachLayer(blueprint, service).map(({ params }) => endpointsOf(params));
}

/** The parameters have Shoal's names, and `configuration` has KrakenD's. */
function endpointsOf({ endpoints, configuration, service, hosts }: Params): GatewayEndpoint[] {
  const raw = isMapping(configuration) ? configuration : {};
  const defaults = raw['host'] ?? (service ? [''] : hosts);
  return [...mappings(endpoints), ...mappings(raw['endpoints'])].map((endpoint) => ({
    method: String(endpoint['method'] ?? 'GET').toUpperCase(),
    path: String(endpoint['path'] ?? endpoint['endpoint']),
    backends: mappings(endpoint['backends'] ?? endpoint['backend']).map((backend) => ({
      pattern: String(backend['urlPattern'] ?? backend['url_pattern']),
      hosts: [backend['service'] ? '' : (backend['hosts'] ?? backend['host'] ?? defaults)].flat().map(String),
    })),
  }));
}

function mappings(list: unknown): Record<string, unknown>[] {
  return Array.isArray(list) ? list.filter(isMapping) : [];
}
