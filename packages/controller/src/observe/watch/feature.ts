import type {
  BalancerUsage,
  DrainAnswer__Output,
  DrainObstacle,
  DrainQuestion,
  OpenRequestsView,
  PoolOperations,
} from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import type { Timeline } from '../timeline/timeline.js';
import { DrainChecks, type DrainChecksDeps, type Visibility } from './drain-checks.js';
import { balancerUsage, checkDrain, openRequests } from './pool-membership.js';
import { Topology } from './topology.js';
import type { Watcher } from './watcher.js';

export interface WatchDeps extends Pick<DrainChecksDeps, 'drains' | 'stats'> {
  readonly watcher: Watcher;
  readonly nodes: DrainChecksDeps['nodes'] & Pick<Nodes, 'primaries'>;
  readonly revisionsInUse: () => Promise<readonly RevisionContent[]>;
  readonly timeline: Pick<Timeline, 'add'>;
  readonly isPaused: () => boolean;
}

export interface OperationDeps {
  readonly pools: {
    usage(node: string): Promise<readonly BalancerUsage[]>;
    openRequests(node: string): Promise<readonly OpenRequestsView[]>;
    checkDrain(node: string, service?: string, visible?: Visibility): Promise<readonly DrainObstacle[]>;
  };
}

const operations: Rows<PoolOperations, OperationDeps> = {
  'node.balancers': {
    summary: "Ask the load balancers whether they send requests to a node's services",
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/nodes/:name/balancers' },
    run: async ({ name, openRequests }, { parts }) => ({
      balancers: await parts.pools.usage(name),
      ...(openRequests && { openRequests: await parts.pools.openRequests(name) }),
    }),
  },
  'node.check-drain': {
    summary: 'Check whether requests, primaries and addresses have left a drained node',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/nodes/:name/drain' },
    run: async ({ name, service }, { parts }) => ({ obstacles: await parts.pools.checkDrain(name, service) }),
  },
};

/** Judges changes by what clients get. */
export const watch = feature({
  name: 'watch of changes',
  operations,
  open({ watcher, nodes, revisionsInUse, timeline, isPaused, drains, stats }: WatchDeps) {
    nodes.primaries.on('switchover', (service, node, text) =>
      timeline.add({ kind: 'service-switchover', service, node, text, link: `/services/${service}` }),
    );
    // A draining node asks several times a second.
    const known = new WeakMap<RevisionContent, Topology>();
    const topologies = async () =>
      (await revisionsInUse()).map((content) => {
        const topology = known.get(content) ?? new Topology(content);
        known.set(content, topology);
        return topology;
      });
    const usage: OperationDeps['pools']['usage'] = async (node) =>
      balancerUsage(nodes, await topologies(), nodes.view(node).name);
    const check = async (node: string, question: DrainQuestion): Promise<DrainAnswer__Output> =>
      checkDrain(nodes, await topologies(), node, question);
    const checks = new DrainChecks({ nodes, drains, stats, topologies });
    return {
      parts: {
        pools: {
          usage,
          openRequests: (node: string) => openRequests(nodes, nodes.view(node).name),
          checkDrain: checks.check.bind(checks),
        },
        drainChecks: { check },
      },
      running: { start: () => watcher.start(isPaused), stop: () => watcher.stop() },
    };
  },
  scoped: ({ pools }, reach) => {
    const mask = (one: BalancerUsage) =>
      reach.has(one.node, one.balancer) ? one : { ...one, balancer: '', node: '' };
    return {
      pools: {
        async openRequests(node: string) {
          reach.check({ node });
          return (await pools.openRequests(node)).filter(({ service }) => reach.has(node, service));
        },
        async usage(node: string) {
          reach.check({ node });
          return (await pools.usage(node)).filter(({ service }) => reach.has(node, service)).map(mask);
        },
        async checkDrain(node: string, service?: string) {
          reach.check({ node, service });
          return pools.checkDrain(node, service, { has: (name) => reach.has(node, name), mask });
        },
      },
    };
  },
});
