import {
  type FirewallPolicy,
  type ListeningPort,
  type NamedPort,
  type PortRule,
  portRule,
  proxyPort,
  type ServiceAccess,
} from '@shoal/common';
import type { Occupant } from '../../converge/model/rendered.js';

/** The addresses in the cluster, as this host sees them. */
export interface Addresses {
  /** This host's announced address, and the one behind it if that is translated. */
  readonly own: readonly string[];
  /** Those of the nodes of a service. */
  readonly hostsOf: (service: string) => readonly string[];
  /** Those of all nodes. */
  readonly nodes: () => readonly string[];
}

/** One port of a service, and who may connect to it. */
export interface Guard extends NamedPort {
  readonly service: string;
  /** The port is on this host, which then also refuses other hosts. Otherwise only services here are kept from it. */
  readonly isOwn: boolean;
  /** Where it listens. `any`: on all addresses of this host. */
  readonly addresses: readonly string[] | 'any';
  /** See `ServiceAccess.foreign`. */
  readonly foreign: readonly string[];
  /** Undefined: it is public. */
  readonly rule: PortRule | undefined;
}

const isWildcard = (address: string): boolean => address === '0.0.0.0' || address === '::';

function ownGuards(
  { name: service, ports, proxies }: Occupant,
  access: ServiceAccess,
  { own }: Addresses,
): Guard[] {
  const place = { service, isOwn: true, foreign: access.foreign };
  const addressesOf = ({ address }: ListeningPort) =>
    isWildcard(address) ? ('any' as const) : own.includes(address) ? own : [address];
  const tolerates = access.recording ? 'neighbors' : 'nobody';
  const proxy = { name: 'proxy', protocol: 'tcp', port: proxyPort, addresses: proxies } as const;
  return [
    ...ports.map((port) => {
      const { name, protocol } = port;
      return {
        ...place,
        name,
        protocol,
        port: port.port,
        addresses: addressesOf(port),
        rule: portRule(access, port),
      };
    }),
    ...(proxies.length === 0
      ? []
      : [{ ...place, ...proxy, rule: { services: [service], networks: [], tolerates } } as const]),
  ];
}

/** Another host admits all of this one, so this one must tell its services apart. */
function remoteGuards(access: ServiceAccess, { own, hostsOf }: Addresses): Guard[] {
  const addresses = hostsOf(access.name).filter((host) => !own.includes(host));
  return access.ports.flatMap((port) => {
    const rule = portRule(access, port);
    const guard = { ...port, service: access.name, isOwn: false, addresses, foreign: [], rule };
    return rule === undefined || addresses.length === 0 ? [] : guard;
  });
}

/** The ports that a host guards. A service that the policy doesn't know, such as an adopted one, has none. */
export function guardsOf(
  policy: FirewallPolicy,
  occupants: readonly Occupant[],
  addresses: Addresses,
): Guard[] {
  return policy.services.flatMap((access) => [
    ...occupants.flatMap((one) => (one.name === access.name ? ownGuards(one, access, addresses) : [])),
    ...remoteGuards(access, addresses),
  ]);
}

/** The new policy, with the old rules of the services that it has dropped although they are still `present`. */
export function withLeftBehind(
  next: FirewallPolicy,
  old: FirewallPolicy,
  present: readonly string[],
): FirewallPolicy {
  const isLeft = ({ name }: ServiceAccess): boolean =>
    present.includes(name) && !Object.hasOwn(next.nodes, name);
  const left = old.services.filter(isLeft);
  return left.length === 0
    ? next
    : { services: [...next.services, ...left], nodes: { ...old.nodes, ...next.nodes } };
}
