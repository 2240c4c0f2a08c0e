import type { Notice, ServiceMember, ServiceVerdict } from '@shoal/common';
import type { Fault } from '../../observe/causes/causes.js';

type Member = Pick<ServiceMember, 'state' | 'health'>;

/** The state of a service in one word. `faults`: those that begin at the service or affect it. */
export function serviceVerdict(
  name: string,
  members: readonly Member[],
  faults: readonly Pick<Fault, 'notice' | 'services' | 'affectedServices'>[],
  notices: readonly Notice[],
): ServiceVerdict {
  const has = (...states: Member['state'][]) => members.some(({ state }) => states.includes(state));
  const own = [
    ...faults.filter(({ services }) => services.includes(name)).map(({ notice }) => notice),
    ...notices.filter(({ isExplained }) => !isExplained),
  ];
  if (members.length > 0 && members.every(({ state }) => state === 'stopped')) return 'stopped';
  if (has('unhealthy', 'offline') && !has('serving', 'draining')) return 'down';
  if (own.some(({ severity }) => severity === 'critical')) return 'failing';
  if (faults.some(({ affectedServices }) => affectedServices.includes(name))) return 'affected';
  if (members.length === 0) return 'empty';
  if (has('unhealthy', 'offline') || own.some(({ severity }) => severity === 'warning')) return 'warning';
  if (has('draining', 'missing')) return 'changing';
  if (has('stopped')) return 'stopped';
  return members.some(({ health }) => health === 'healthy') ? 'healthy' : 'unknown';
}
