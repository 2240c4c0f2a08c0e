import type { ServiceView, TrafficFigures, TrafficView } from '@shoal/common';
import type { AllOperationDeps } from '../../features.js';

const figures: TrafficFigures = {
  requests: 120,
  perSecond: 2,
  errors: 6,
  errorRate: 0.05,
  refused: 0,
  p50: 0.01,
  p95: 0.2,
  p99: null,
};

/** A service on one node, behind a load balancer. */
export const service: ServiceView = {
  name: 'web',
  blueprint: 'nginx@1.1.0',
  verdict: 'healthy',
  members: { serving: 1 },
  serving: { healthy: 1 },
  hasTraffic: true,
  traffic: figures,
  notices: [],
  nodes: [
    {
      node: 'web1',
      site: 'berlin',
      state: 'serving',
      health: 'healthy',
      reason: '',
      since: 1,
      traffic: figures,
    },
  ],
  backends: [
    {
      balancer: 'lb',
      balancerNode: 'web1',
      address: '127.30.0.1:8080',
      node: 'web1',
      state: 'up',
      connections: 3,
      traffic: figures,
    },
  ],
};

export const traffic: TrafficView = {
  since: 0,
  until: 10_000,
  stepMs: 10_000,
  groups: [{ name: 'web', total: figures, points: [{ at: 0, ...figures }] }],
};

/** Parts with fixed traffic. */
export function fakeTraffic(
  note: (what: string, input: unknown) => void,
): Pick<AllOperationDeps, 'topology' | 'liveTraffic' | 'services'> {
  const { nodes: _nodes, backends: _backends, ...summary } = service;
  return {
    topology: {
      view: async () => ({ vertices: [], edges: [], faults: [] }),
      traffic: async (query) => {
        note('traffic.query', query);
        return traffic;
      },
    },
    liveTraffic: { watch: () => undefined },
    services: {
      list: async () => [summary],
      logNotes: async () => [],
      get: async (name) => {
        note('services.get', name);
        return { ...service, name };
      },
      report: async ({ name, report = '' }) => {
        note('services.report', name);
        const table = { columns: ['lag'], rows: [{ node: 'web1', values: { lag: 1 } }], failures: [] };
        return {
          service: name,
          name: report,
          description: '',
          from: 'each',
          ...table,
          omittedRows: 0,
          omittedNodes: 0,
        };
      },
    },
  };
}
