import {
  type Blueprint,
  type ListeningPort,
  type NodeView,
  renderTemplate,
  resolveParams,
  type ServiceSpec,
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
    const host = node.address.replace(/:\d+$/, '');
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
