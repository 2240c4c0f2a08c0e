import { type ManifestAddress, type ManifestService, originalNameIn, proxyPort, sha256 } from '@shoal/common';
import type { WatchedProxy } from '../model/rendered.js';

/** The start of the names of their units. */
export const proxyUnitPrefix = 'shoal-proxy-';

/** Where the files of a proxy's unit are. */
export const proxyDirectory = (unit: string): string => `/etc/shoal-proxy/${unit}`;

/** A proxy on this host, through which one service reaches the primary of another. */
export interface LocalProxy
  extends Omit<WatchedProxy, 'tls'>,
    Pick<ManifestAddress, 'nodes'>,
    NonNullable<ManifestAddress['proxy']> {
  /** The address for clients. */
  readonly host: string;
}

/** The proxies that a service uses, once each. Their addresses only depend on original names, so they are the same on all nodes. */
export function localProxies(
  user: Pick<ManifestService, 'name' | 'originalNames' | 'addresses'>,
): LocalProxy[] {
  const proxies = (user.addresses ?? []).flatMap(({ service, nodes, proxy }) => {
    if (proxy === undefined) return [];
    const unit = `${proxyUnitPrefix}${originalNameIn(user)}_${originalNameIn(user, service)}${proxy.tls ? '_tls' : ''}${proxy.bridged ? '_bridge' : ''}`;
    // A container has its own 127.0.0.0/8. No router forwards 247.0.0.0/8, which is reserved.
    const host = addressIn(proxy.bridged ? 247 : 127, unit);
    return {
      ...proxy,
      service,
      nodes,
      unit,
      host,
      status: `${addressIn(127, `${unit} status`)}:${proxyPort}`,
    };
  });
  return [...new Map(proxies.map((proxy) => [proxy.unit, proxy])).values()];
}

/** The `status` of each of these proxies, by the address for its clients. */
export function proxyStatuses(service: ManifestService): Record<string, string> {
  return Object.fromEntries(
    localProxies(service).map(({ host, status }) => [`${host}:${proxyPort}`, status]),
  );
}

/** An address in `network`.0.0.0/8 that only depends on the name. */
export function addressIn(network: number, name: string): string {
  return [network, ...Buffer.from(sha256(name).slice(0, 6), 'hex').map((byte) => 1 + (byte % 254))].join('.');
}

/** What a proxy's status answers while it has no primary. */
export const noPrimary = 'no primary';

/** Explains a failed request for a proxy's status. */
export function proxyProblem({ service, unit, checkPort }: WatchedProxy, detail: string): string {
  return detail === noPrimary
    ? `its proxy finds no primary of ${service}. Check that service, and that this node can reach port ${checkPort} of its nodes`
    : `its proxy to ${service} doesn't answer. Restart it on the node: systemctl restart ${unit}`;
}
