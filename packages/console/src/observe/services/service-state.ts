import type { ServiceSummary } from '@shoal/common';
import { compareNames } from '../../data/lib/names.js';
import { isFailing } from '../traffic/failing.js';

/** How much attention a service needs, most first. */
const serviceStates = ['down', 'problem', 'warning', 'changing', 'stopped', 'ok', 'empty'] as const;

export type ServiceState = (typeof serviceStates)[number];

type Judged = Pick<ServiceSummary, 'members' | 'notices' | 'traffic'>;

/**
 * `down`: no node serves it; `problem`: something critical; `warning`: a node or something else needs
 * attention; `changing`: nodes are drained or don't run it yet; `empty`: it has no nodes.
 */
export function serviceState({ members, notices, traffic }: Judged): ServiceState {
  const { serving = 0, draining = 0, missing = 0, unhealthy = 0, offline = 0 } = members;
  const lost = unhealthy + offline;
  if (serving + draining + missing + lost === 0) return 'empty';
  if (serving + draining === 0 && lost > 0) return 'down';
  if (notices.some(({ severity }) => severity === 'critical')) return 'problem';
  // The cause may be another service: a load balancer passes errors on.
  if (lost > 0 || isFailing(traffic) || notices.some(({ severity }) => severity === 'warning'))
    return 'warning';
  if (draining + missing > 0) return 'changing';
  return (members['stopped'] ?? 0) > 0 ? 'stopped' : 'ok';
}

/** Services with problems first, then by name. */
export function sortServices<Service extends Judged & Pick<ServiceSummary, 'name'>>(
  services: readonly Service[],
): readonly Service[] {
  const rank = (service: Service) => serviceStates.indexOf(serviceState(service));
  return services.toSorted((a, b) => rank(a) - rank(b) || compareNames(a.name, b.name));
}

const memberStates = ['serving', 'draining', 'unhealthy', 'offline', 'missing', 'stopped'] as const;

/** `3 of 4 healthy, 1 offline` */
export function memberWords(members: ServiceSummary['members']): string {
  const total = Object.values(members).reduce((sum, number) => sum + number, 0);
  const { serving = 0 } = members;
  if (total === 0) return 'none';
  const others = memberStates.slice(1).flatMap((state) => {
    const number = members[state] ?? 0;
    return number === 0 ? [] : [`${number} ${state}`];
  });
  return [others.length === 0 ? `${serving} healthy` : `${serving} of ${total} healthy`, ...others].join(
    ', ',
  );
}
