import type { BalancerUsage } from '../api/views/traffic-views.js';
import type { DrainedNode } from '../api/views.js';
import { listed } from '../base/text/listed.js';

/** Whether a service is in a node's list of drained services. `*` there means all. */
export function drainCovers(drained: readonly string[], service: string): boolean {
  return drained.includes(service) || drained.includes('*');
}

/** Describes how a rollout treats nodes that operators have drained; undefined if there are none. */
export function drainedWords(drained: readonly Pick<DrainedNode, 'node' | 'services'>[]): string | undefined {
  if (drained.length === 0) return undefined;
  const names = drained.map(({ node, services }) =>
    services.includes('*') ? node : `${node} (${services.join(', ')})`,
  );
  const [who, stay] = drained.length === 1 ? ['it is', 'stays'] : ['they are', 'stay'];
  return `drained by an operator: ${listed(names, 8)}; ${who} changed like any other node, and ${stay} drained`;
}

/** `edge on lb1` */
export function balancerName({ balancer, node }: Pick<BalancerUsage, 'balancer' | 'node'>): string {
  return balancer === '' ? 'a load balancer' : `${balancer} on ${node}`;
}

/** Describes whether a load balancer uses a node. */
export function usageWords(usage: BalancerUsage): string {
  const { service, state, reason } = usage;
  const words = {
    used: `still uses it for ${service}`,
    unused: `doesn't use it for ${service}`,
    'last-resort': `keeps using it, because no other node serves ${service}`,
    changing: 'is applying a change',
    unknown: reason,
  };
  return `${balancerName(usage)} ${words[state]}`;
}
