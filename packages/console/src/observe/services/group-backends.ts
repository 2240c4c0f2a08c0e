import type { BackendView, TrafficFigures } from '@shoal/common';
import { addStatuses, groupBy } from '@shoal/common/words';
import { compareNames } from '../../data/lib/names.js';

/** A server behind a load balancer, as all nodes of that load balancer see it together. */
export interface BackendGroup {
  /** The load balancer's service. */
  readonly balancer: string;
  readonly address: string;
  readonly node: string | null;
  /** The services that the load balancer reaches there. */
  readonly services: readonly string[];
  /** The worst state that a node of the load balancer sees. */
  readonly state: BackendView['state'];
  readonly isFailing: boolean;
  /** The load balancer's nodes that see this state. Empty if all do. */
  readonly seenBy: readonly string[];
  readonly connections: number | null;
  /** Latencies are the highest ones: percentiles can't be added up. */
  readonly traffic: TrafficFigures;
}

const severity: readonly BackendView['state'][] = ['down', 'draining', 'unknown', 'up'];

const rank = ({ state }: Pick<BackendView, 'state'>) => severity.indexOf(state);

/** One group for each load balancer and address, those that are down or failing first. */
export function groupBackends(backends: readonly BackendView[]): readonly BackendGroup[] {
  const byAddress = groupBy(backends, ({ balancer, address }) => `${balancer}\n${address}`);
  return [...byAddress.values()]
    .flatMap(groupOf)
    .sort(
      (a, b) =>
        rank(a) - rank(b) ||
        Number(b.isFailing) - Number(a.isFailing) ||
        compareNames(a.balancer, b.balancer) ||
        compareNames(a.services.join(), b.services.join()) ||
        compareNames(a.address, b.address),
    );
}

function groupOf(views: readonly BackendView[]): readonly BackendGroup[] {
  const [worst] = views.toSorted((a, b) => rank(a) - rank(b));
  if (worst === undefined) return [];
  const same = views.filter(({ state }) => state === worst.state);
  const connections = views.flatMap((view) => (view.connections === null ? [] : [view.connections]));
  return [
    {
      balancer: worst.balancer,
      address: worst.address,
      isFailing: views.some(({ isFailing }) => isFailing),
      node: worst.node,
      services: worst.services ?? [],
      state: worst.state,
      seenBy: same.length === views.length ? [] : same.map(({ balancerNode }) => balancerNode),
      connections: connections.length === 0 ? null : sum(connections),
      traffic: addTraffic(views.map(({ traffic }) => traffic)),
    },
  ];
}

const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

/** Adds up requests and errors. Latencies are the highest ones. */
export function addTraffic(all: readonly TrafficFigures[]): TrafficFigures {
  const requests = sum(all.map((one) => one.requests));
  const errors = sum(all.map((one) => one.errors));
  const highest = (key: 'p50' | 'p95' | 'p99') => {
    const values = all.flatMap((one) => one[key] ?? []);
    return values.length === 0 ? null : Math.max(...values);
  };
  return {
    requests,
    errors,
    perSecond: sum(all.map((one) => one.perSecond)),
    refused: sum(all.map((one) => one.refused)),
    ...addStatuses(all),
    errorRate: requests === 0 ? null : errors / requests,
    p50: highest('p50'),
    p95: highest('p95'),
    p99: highest('p99'),
  };
}
