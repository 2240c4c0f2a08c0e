import { formatAddress, plainAddress } from '@shoal/common';
import type { RenderedService } from '../model/rendered.js';
import type { Origin } from '../model/state.js';

/** Ports that are for Shoal or for other nodes, not for clients. */
const internal = /^(admin|health|management|metrics|monitor|peers|statistics)$/;

/** Where clients reach a service: its ports `http` and `https`, or else the port of its health check. */
export function originsOf({ ports, health }: Pick<RenderedService, 'ports' | 'health'>): Origin[] {
  const named = (ports ?? []).flatMap(({ name, address, port }): Origin[] => {
    const host = address === '0.0.0.0' || address === '::' ? '' : address;
    return name === 'http' || name === 'https' ? [{ name, protocol: name, host, port }] : [];
  });
  const url = URL.parse(health?.url ?? '');
  const protocol = url?.protocol.slice(0, -1);
  if (named.length > 0 || url === null || (protocol !== 'http' && protocol !== 'https')) return named;
  const port = Number(url.port || (protocol === 'http' ? 80 : 443));
  const isPublic = ports?.some((one) => one.port === port && !internal.test(one.name)) ?? true;
  return isPublic ? [{ name: protocol, protocol, host: plainAddress(url.hostname), port }] : [];
}

/** Where an origin is before and after a change. */
export interface Stage {
  readonly before: string;
  readonly after: string;
}

/**
 * The URLs to rehearse at. Load balancers keep using `backendPorts` (`http:8080`) at the node's `address`, wherever the
 * service moves, so these come first. `old`: undefined if unknown. `main`: pools do follow the service's main port.
 */
export function stagesOf(
  old: readonly Origin[] | undefined,
  next: readonly Origin[],
  backendPorts: readonly string[],
  address: string,
  main: Partial<Record<keyof Stage, number | undefined>> = {},
): Stage[] {
  const urlOf = ({ protocol, host, port }: Omit<Origin, 'name'>): string =>
    `${protocol}://${formatAddress({ host: host || address, port })}`;
  const pooled = backendPorts.map((text): Stage => {
    const [scheme, port] = text.split(':');
    const origin = { protocol: scheme === 'https' ? 'https' : 'http', host: '', port: Number(port) } as const;
    const former = (origin.port === main.after && main.before) || origin.port;
    return { before: urlOf({ ...origin, port: former }), after: urlOf(origin) };
  });
  const own = next.map((origin) => ({
    before: urlOf(old?.find(({ name }) => name === origin.name) ?? origin),
    after: urlOf(origin),
  }));
  return [...new Map([...pooled, ...own].map((stage) => [`${stage.before} ${stage.after}`, stage])).values()];
}
