import { isMapping } from '../../base/config/is-mapping.js';
import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import type { BlueprintKind } from '../kinds/blueprint-kinds.js';
import { withBackendPort } from '../manifest/backend-ports.js';
import { resolveEachLayer, resolveParams, runsOn } from '../manifest/resolve-params.js';
import { isBridged, proxyTarget } from '../references/local-proxy.js';
import { callsAmong, serviceGraph } from '../references/service-graph.js';
import type { ServiceSpec, Spec } from '../spec/spec.js';
import { type InboundPort, inboundPorts } from './inbound-ports.js';
import { type NodeWithAddress, SpecPorts } from './spec-ports.js';

/** A port of another service. */
interface Target {
  readonly service: unknown;
  readonly port: unknown;
}

/** The parameters beside `service` that are ports of that service, by kind. */
const clientPortKeys: ReadonlyMap<BlueprintKind, readonly string[]> = new Map([
  ['load-balancer', ['port', 'backendPort', 'checkPort']],
  ['directory-client', ['tlsPort']],
  ['key-value-client', ['redisPort', 'sentinelPort', 'redisHealthPort']],
]);
/** Nodes that are listed for each service. All of them for each host would be quadratic. */
const mostNodes = 32;

function targetsIn(value: unknown, keys: readonly string[]): Target[] {
  if (typeof value !== 'object' || value === null) return [];
  const own =
    isMapping(value) && 'service' in value
      ? keys.map((key) => ({ service: value['service'], port: value[key] }))
      : [];
  return [...own, ...Object.values(value).flatMap((inner) => targetsIn(inner, keys))];
}

function targetsOf(name: string, client: ServiceSpec, spec: Spec, blueprints: BlueprintSet): Target[] {
  const blueprint = blueprints.get(client.blueprint);
  if (blueprint === undefined) return [];
  const keys = clientPortKeys.get(kindOf(blueprint)) ?? ['backendPort'];
  const layers = resolveEachLayer(blueprint, withBackendPort(client, spec, blueprints));
  const edges = serviceGraph({ spec, blueprints }).from(name, 'address', 'call');
  return [
    ...layers.flatMap(({ params }) => targetsIn(params, keys)),
    ...edges.flatMap(({ to, port, reference }) => [
      { service: to, port },
      { service: to, port: reference?.via && proxyTarget(spec, to, blueprints)?.checkPort },
    ]),
  ];
}

/** Returns a function that finds who must reach which ports on a host. `nodes`: all of the cluster. */
export function specInbound(
  spec: Spec,
  blueprints: BlueprintSet,
  nodes: readonly NodeWithAddress[],
): (host: NodeWithAddress) => Promise<InboundPort[]> {
  const services = Object.entries(spec.services).flatMap(([name, service]) => {
    const blueprint = blueprints.get(service.blueprint);
    if (blueprint === undefined) return [];
    const addresses = nodes
      .flatMap((node) => (runsOn(service, node) && node.address) || [])
      .slice(0, mostNodes);
    const [ports, targets] = [
      new SpecPorts(name, service, blueprint),
      targetsOf(name, service, spec, blueprints),
    ];
    return { name, service, blueprint, addresses, ports, targets };
  });
  const clientsOf = (name: string) =>
    services.flatMap(({ targets, addresses }) => {
      const ports = targets.flatMap(({ service, port }) =>
        service === name && typeof port === 'number' ? port : [],
      );
      return [...new Set(ports)].map((port) => ({ port, from: addresses, fromEach: true }));
    });
  const calls = callsAmong(serviceGraph({ spec, blueprints }).edges());
  return async (host) => {
    const found: InboundPort[] = [];
    for (const { name, service, blueprint, addresses, ports } of services) {
      // A container's published ports are forwarded, so the rules for input don't apply.
      if (!runsOn(service, host) || isBridged(blueprint, resolveParams(blueprint, service, host))) continue;
      const peers = blueprint.peers === undefined ? [] : addresses;
      const declared = await ports.on(host, 'systemd');
      // A program may listen on more ports than its blueprint knows.
      const called = new Set(calls.flatMap((call) => (call.service === name ? call.port : [])));
      const others = [...called]
        .filter((port) => !declared.some((one) => one.port === port))
        .map((port) => ({ name: 'calls', protocol: 'tcp', port, address: '' }) as const);
      found.push(
        ...inboundPorts({
          name,
          kind: kindOf(blueprint),
          ports: [...declared, ...others],
          peers,
          clients: clientsOf(name),
        }),
      );
    }
    return found;
  };
}
