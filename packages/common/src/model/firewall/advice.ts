import { listed } from '../../base/text/listed.js';
import { isForClients, isForPeers, type ServiceAccess } from './policy.js';
import type { Visitor } from './visitors.js';

/** A node that a visitor came from, and the services there that it may have been. */
export interface VisitorOrigin {
  readonly node: string;
  readonly services: readonly string[];
}

/** Who it was: `shop on web-1`, `10.0.0.7`. `origin`: undefined for a host outside the cluster. */
export function visitorName({ address, caller }: Visitor, origin: VisitorOrigin | undefined): string {
  if (origin === undefined) return caller || address;
  if (caller !== '') return `${caller} on ${origin.node}`;
  const [only, ...others] = origin.services;
  if (only === undefined) return `node ${origin.node}`;
  return `${origin.node} (which runs ${listed([only, ...others], 4)})`;
}

/** `port 5432`, `UDP port 53`, or `a local proxy`. */
export function visitedPort({ portName, protocol, port }: Visitor): string {
  return portName === 'proxy' ? 'a local proxy' : `${protocol === 'udp' ? 'UDP ' : ''}port ${port}`;
}

/** The line that would admit a visitor, and where to write it. */
export function admittingLine(
  visitor: Visitor,
  access: ServiceAccess,
  origin: VisitorOrigin | undefined,
): string {
  const { service, portName, port, address, caller, isElsewhere } = visitor;
  const add = (owner: string, key: string, entry: string) =>
    `in services.${owner}, add to ${key}: [${entry}]`;
  if (portName === 'proxy') return `give ${caller} its own { address: SERVICE, via: proxy }`;
  if (caller !== '') {
    // Either line would otherwise close the public ports of a way in.
    const isLinkEnough = !access.isWayIn && access.restricted === undefined && !isForPeers(portName);
    return isLinkEnough
      ? add(caller, 'needs', service)
      : add(service, 'reachableFrom', `${access.isWayIn ? 'all, ' : ''}${caller}`);
  }
  const quoted = address.includes(':') ? `"${address}"` : address;
  const line =
    isForClients(access.kind, portName) && !access.isWayIn
      ? add(service, 'reachableFrom', quoted)
      : add(service, 'publicPorts', `{ port: ${port}, from: [${quoted}] }`);
  return origin?.services.length && !isElsewhere
    ? `${line}; or if a service connects, add to its needs: [${service}]`
    : line;
}
