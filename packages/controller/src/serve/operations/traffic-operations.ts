import type { OperationInput, TrafficOperations, TrafficView } from '@shoal/common';
import { checkRange } from '../../base/store/check-range.js';
import { isLinkDivision } from '../../observe/telemetry/traffic/period-counts.js';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/** @throws ShoalError `not_found` for an unknown node without stored traffic */
async function query(input: OperationInput<'traffic.query'>, deps: CoreOperationDeps): Promise<TrafficView> {
  checkRange(input.since, input.until);
  // Calls to a service are counted on the nodes of its callers.
  const { service: _, ...anyService } = input;
  deps.liveTraffic.watch(isLinkDivision(input.by) ? anyService : input);
  const view = await deps.topology.traffic(input);
  const isEmpty = view.groups.every(({ total }) => total.requests === 0);
  if (isEmpty && input.node !== undefined) deps.nodes.view(input.node);
  return view;
}

/** Services and their traffic. */
export const trafficOperations: Rows<TrafficOperations, CoreOperationDeps> = {
  'traffic.query': {
    summary: 'Show requests, errors and latency over time',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/traffic' },
    run: (input, { parts }) => query(input, parts),
  },
  'topology.get': {
    summary: 'Show how requests flow through the cluster, and the causes of its faults',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/topology' },
    run: (_input, { parts }) => parts.topology.view(),
  },
  'service.list': {
    summary: 'List the services with their traffic in the last minute',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/services' },
    run: async (_input, { parts }) => ({ services: await parts.services.list() }),
  },
  'service.get': {
    summary: 'Show a service with its nodes, its backends and their traffic',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/services/:name' },
    run: ({ name }, { parts }) => parts.services.get(name),
  },
  'service.report': {
    summary: "Get a live report from a service's nodes, such as the lag of its replicas",
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/services/:name/report' },
    run: (input, { parts }) => parts.services.report(input),
  },
};
