import { kindOfService } from '../blueprint/kind.js';
import type { Manifest, ManifestService } from '../manifest/manifest.js';
import { runsOn } from '../manifest/resolve-params.js';
import { isBridged } from '../references/local-proxy.js';
import type { NodeSelector } from '../spec/spec.js';
import { type InboundPort, inboundPorts, type PortClients } from './inbound-ports.js';
import type { ListeningPort } from './listening-port.js';
import { type NodeWithAddress, renderKnownPorts } from './spec-ports.js';

function addressesOn(selectors: readonly NodeSelector[], nodes: readonly NodeWithAddress[]): string[] {
  return nodes.flatMap(
    (node) => (selectors.some((one) => runsOn({ nodes: one }, node)) && node.address) || [],
  );
}

/** A manifest only names the load balancers of some services. For the others, any node may be a client. */
function clientsOf(
  service: ManifestService,
  ports: readonly ListeningPort[],
  { services }: Manifest,
  others: readonly NodeWithAddress[],
): PortClients[] {
  const { name, proxies } = service;
  const { port } = ports.find((one) => /^(https?|tcp|login|ldaps|postgresql|redis)$/.test(one.name)) ?? {};
  if (port === undefined || kindOfService(service) === 'load-balancer') return [];
  if (proxies?.length === 0) return [];
  // Several can be a chain, of which only the last connects.
  if (proxies?.length === 1) return [{ port, from: addressesOn(proxies, others), fromEach: true }];
  const reference = new RegExp(`"(service|address|host)":"${name}"`);
  if (services.some(({ params }) => reference.test(JSON.stringify(params))))
    return [{ port, from: [], fromEach: true }];
  const from = addressesOn(proxies ?? ['all'], others);
  return from.length === 0 ? [] : [{ port, from, fromEach: false }];
}

/** Like `specInbound`, with what a node knows without the controller. `others`: the cluster's other nodes. */
export async function manifestInbound(
  manifest: Manifest,
  node: NodeWithAddress,
  others: readonly NodeWithAddress[],
): Promise<InboundPort[]> {
  const found: InboundPort[] = [];
  for (const service of manifest.services.filter((one) => !isBridged(one, one.params))) {
    const { name, params } = service;
    const known = { node: { ...node, listenAddress: node.address }, params, service: { name } };
    const ports = await renderKnownPorts(service, { ...known, supervisor: 'systemd' });
    const peers = addressesOn([service.peers ?? []], others);
    const needs = inboundPorts({
      name,
      kind: kindOfService(service),
      ports,
      peers,
      clients: clientsOf(service, ports, manifest, others),
    });
    const isKnown = (port: number) =>
      needs.some((one) => one.port === port && one.fromEach && one.from.length > 0);
    found.push(...needs.filter(({ port, fromEach }) => fromEach || !isKnown(port)));
  }
  return found;
}
