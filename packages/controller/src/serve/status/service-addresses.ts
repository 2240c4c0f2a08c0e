import {
  type Blueprint,
  balancerParamsOf,
  type ListeningPort,
  type NodeView,
  proxiedSites,
  renderTemplate,
  resolveParams,
  runsOn,
  type ServiceSpec,
  type SpecContent,
  SpecPorts,
  withReferencesAsText,
} from '@shoal/common';

type Host = Pick<NodeView, 'name' | 'site' | 'address'>;

const mostNodes = 10;
/** Names of ports that are also schemes of URLs, the best first. */
const schemes = ['https', 'http', 'ldaps', 'ldap'];

/** The URLs or `host:port` at which people reach a service on these nodes, the best first. */
export async function serviceAddresses(
  name: string,
  service: ServiceSpec,
  blueprint: Blueprint,
  nodes: readonly Host[],
): Promise<string[]> {
  const ports = new SpecPorts(name, service, blueprint);
  const lines: string[] = [];
  for (const node of nodes.filter(({ address }) => address !== '').slice(0, mostNodes)) {
    const host = hostOf(node);
    const params = withReferencesAsText(blueprint, resolveParams(blueprint, service, node));
    if (blueprint.addresses === undefined) {
      const address = host.replace(/^\[|\]$/g, '');
      const open = (await ports.on({ ...node, address }, 'systemd')).filter(
        (port) => port.protocol === 'tcp' && ['0.0.0.0', '::', address].includes(port.address),
      );
      lines.push(...portAddresses(host, open, params['listenPort'] ?? params['port']));
    } else {
      // A mistake in this template must not hide the service's state.
      const text = await renderTemplate(blueprint.addresses, 'addresses', { params, host }).catch(() => '');
      lines.push(...text.split('\n').map((line) => line.trim()));
    }
  }
  return withoutDefaultPorts(lines);
}

/** The URLs at which load balancers lead to a service: their host names, then the addresses of their nodes. */
export function publicAddresses(
  name: string,
  { spec, blueprints }: SpecContent,
  nodes: readonly NodeView[],
): string[] {
  const named: string[] = [];
  const unnamed: string[] = [];
  for (const [balancer, service] of Object.entries(spec.services)) {
    const routing = balancerParamsOf({ spec: { services: { [balancer]: service } }, blueprints });
    for (const { hosts, protocol, port, routes } of proxiedSites(name, routing)) {
      // The last route is the most general one.
      const path = routes.findLast(({ own }) => own)?.path.replace(/^\/$/, '');
      const urlOf = (host: string) => `${protocol}://${host}:${port}${path}`;
      named.push(...hosts.filter((host) => !host.includes('*')).map(urlOf));
      if (hosts.length > 0) continue;
      const own = nodes.filter(
        (node) => node.address !== '' && node.status !== 'down' && runsOn(service, node),
      );
      unnamed.push(...own.slice(0, mostNodes).map(hostOf).map(urlOf));
    }
  }
  return withoutDefaultPorts([...named, ...unnamed]);
}

function hostOf({ address }: Host): string {
  return address.replace(/:\d+$/, '');
}

function withoutDefaultPorts(lines: readonly string[]): string[] {
  const short = lines.map((line) =>
    line.replace(/^(http:\/\/[^/]+):80(?=\/|$)|^(https:\/\/[^/]+):443(?=\/|$)/, '$1$2'),
  );
  return [...new Set(short)].filter((line) => line !== '');
}

/** Other ports are for health checks and peers. */
function portAddresses(host: string, ports: readonly ListeningPort[], main: unknown): string[] {
  return [
    ...schemes.flatMap((scheme) =>
      ports.filter(({ name }) => name === scheme).map(({ port }) => `${scheme}://${host}:${port}`),
    ),
    ...ports
      .filter(({ name, port }) => name === 'tcp' || (port === main && !schemes.includes(name)))
      .map(({ port }) => `${host}:${port}`),
  ];
}
