import { isPublicAddress } from '../../base/public-address.js';
import { listed } from '../../base/text/listed.js';
import type { SpecContent } from '../blueprint/blueprint-set.js';
import { kindOf } from '../blueprint/kind.js';
import { firewallOf } from '../compiler/reachability.js';
import { runsOn } from '../manifest/resolve-params.js';
import { exposedPorts } from '../ports/inbound-ports.js';
import { type NodeWithAddress, SpecPorts } from '../ports/spec-ports.js';
import { poolsAmong, serviceGraph } from '../references/service-graph.js';

/** Ports of a service that only the cluster needs, but that any host may connect to. */
export interface OpenPorts {
  readonly service: string;
  readonly ports: readonly number[];
  /** Its nodes with public addresses. */
  readonly nodes: readonly string[];
}

/** A port is internal if its service has peers, or clients in the cluster. `publicPorts` settles the question. */
export async function openPorts(
  content: SpecContent,
  nodes: readonly NodeWithAddress[],
): Promise<OpenPorts[]> {
  const { spec, blueprints } = content;
  const reachable = nodes.filter(({ address = '' }) => isPublicAddress(address));
  if (reachable.length === 0) return [];
  const graph = serviceGraph({ spec, blueprints });
  const used = new Set([
    ...poolsAmong(graph.edges()).map(({ service }) => service),
    ...graph.edges('address').map(({ to }) => to),
  ]);
  const found: OpenPorts[] = [];
  for (const [name, service] of Object.entries(spec.services)) {
    const blueprint = blueprints.get(service.blueprint);
    const own = reachable.filter((node) => runsOn(service, node));
    if (blueprint === undefined || own[0] === undefined || service.publicPorts !== undefined) continue;
    const kind = kindOf(blueprint);
    if (kind === 'load-balancer' || (!used.has(name) && blueprint.peers === undefined)) continue;
    const closed = firewallOf(name, spec, blueprints)?.ports ?? [];
    const declared = await new SpecPorts(name, service, blueprint).on(own[0], 'systemd');
    const ports = exposedPorts(kind, declared).filter((port) => !closed.includes(port));
    if (ports.length > 0) found.push({ service: name, ports, nodes: own.map((node) => node.name) });
  }
  return found;
}

/** What is wrong, and what to do. */
export function openPortsText({ service, ports, nodes }: OpenPorts): string {
  const what = `${ports.length === 1 ? 'port' : 'ports'} ${listed(ports.map(String), 8)}`;
  return `Strangers can connect to ${what} of ${service} on ${listed(nodes, 3)}, unless a firewall stops them. To admit only the cluster's nodes, add "publicPorts: []" to the service`;
}
