import { runsOn } from '@shoal/common';
import { Instances } from './instances.js';
import type { Demand, Host, Placed } from './model.js';
import { Occupancy } from './occupancy.js';

/**
 * Chooses the nodes of all services with a count, at most one instance on each. Running instances stay unless they
 * must go, and are never moved to make room. If two of them no longer fit on a node, the earlier demand keeps it.
 * The results are in the order of the demands.
 */
export function place(hosts: readonly Host[], demands: readonly Demand[]): Placed[] {
  const nodes = hosts.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map((host) => new Occupancy(host));
  for (const demand of demands.filter(({ count }) => count === undefined))
    for (const node of nodes) if (runsOn(demand, node.host)) node.add(demand);
  const services = demands.flatMap((demand) => {
    if (demand.count === undefined) return [];
    return [{ demand, instances: new Instances(demand, demand.count, nodes) }];
  });
  // Those with the fewest alternatives choose first, and large ones before small ones.
  const inTurn = services
    .map((service) => ({ ...service, slack: service.instances.slack() }))
    .sort((a, b) => a.slack - b.slack || b.demand.memoryBytes - a.demand.memoryBytes);
  // A move frees a place that another service may be waiting for.
  do for (const { instances } of inTurn) instances.fill();
  while (inTurn.some(({ instances }) => instances.spread()));
  return services.map(({ instances }) => instances.result());
}
