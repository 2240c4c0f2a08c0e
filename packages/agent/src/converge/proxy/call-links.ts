import {
  type ManifestCall,
  type ManifestService,
  originalNameIn,
  parseAddress,
  proxyPort,
} from '@shoal/common';
import type { CallLink } from '../model/rendered.js';
import { addressIn, localProxies, proxyUnitPrefix } from './local-proxy.js';

type Caller = Pick<ManifestService, 'name' | 'originalNames'>;

/** The unit of a caller's proxy, by its original name, without its type. No service's name has a dot. */
export const callsUnit = (caller: string): string => `${proxyUnitPrefix}${caller}.calls`;

/** `host:port`, where that proxy shows its statistics. */
export const callsStatus = (caller: string): string =>
  `${addressIn(127, `${callsUnit(caller)} status`)}:${proxyPort}`;

/** Its address only depends on original names, so it is the same on all nodes and survives a change of the service's port. */
export function linkOf(caller: Caller, call: ManifestCall): CallLink {
  const { path, hostOnly, isPortSet, bridged, ...options } = call;
  const name = originalNameIn(caller, call.service) + (isPortSet ? `:${call.port}` : '');
  const host = addressIn(bridged ? 247 : 127, `${callsUnit(originalNameIn(caller))} ${name}`);
  return { ...options, name, host, ...(bridged && { bridged }) };
}

/** The links of a caller, once each. */
export function callLinks(caller: Caller & Pick<ManifestService, 'calls'>): CallLink[] {
  return mergeLinks((caller.calls ?? []).map((call) => linkOf(caller, call)));
}

/** All addresses on which the proxies of a service listen, for its clients and for their status. */
export function proxyHosts(service: ManifestService): string[] {
  const [primaries, links] = [localProxies(service), callLinks(service)];
  const statuses = [
    ...primaries.map(({ status }) => status),
    ...(service.calls ? [callsStatus(originalNameIn(service))] : []),
  ];
  return [
    ...[...primaries, ...links].map(({ host }) => host),
    ...statuses.map((one) => parseAddress(one).host),
  ];
}

/** Of links with the same address, the last one stays. Sorted by name. */
export function mergeLinks(...lists: readonly (readonly CallLink[])[]): CallLink[] {
  const byHost = new Map(lists.flat().map((link) => [link.host, link]));
  return [...byHost.values()].sort((a, b) => (a.name + a.host < b.name + b.host ? -1 : 1));
}
