import type { FirewallOperations, NodeView } from '@shoal/common';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { firewallKey } from './cluster-firewall.js';
import { FirewallReports, type FirewallReportsDeps } from './firewall-reports.js';

export interface OperationDeps {
  readonly firewallReports: Pick<FirewallReports, 'view' | 'close'>;
}

const operations: Rows<FirewallOperations, OperationDeps> = {
  'firewall.get': {
    summary: 'Show who may connect to each service, and who was refused',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/firewall' },
    run: (input, { parts }) => parts.firewallReports.view(input),
  },
  'firewall.close': {
    summary: 'End the recording of services, and refuse their undeclared clients',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/firewall/close' },
    audit: { input: (input) => input },
    run: async ({ services = [] }, { parts }) => ({ closed: await parts.firewallReports.close(services) }),
  },
};

/** Who may connect to each service. The rules themselves belong to the core, because rollouts wait for them. */
export const firewall = feature({
  name: 'firewall',
  storeKeys: [firewallKey],
  operations,
  open(deps: FirewallReportsDeps) {
    const firewallReports = new FirewallReports(deps);
    const isAmong = (nodes: readonly NodeView[]) => {
      const names = new Set(nodes.flatMap(({ services }) => services.map(({ service }) => service)));
      return (service: string) => names.has(service);
    };
    return {
      parts: { firewallReports },
      notices: () => firewallReports.notices(),
      scopedNotices: (nodes) => firewallReports.notices(isAmong(nodes)),
    };
  },
  scoped: ({ firewallReports, firewall }, reach) => {
    const isVisible = (service: string) =>
      firewall.nodesOf(service, false).some((node) => reach.has(node, service));
    return {
      firewallReports: {
        view: (input) => firewallReports.view(input, isVisible),
        async close(named) {
          const services = named.length > 0 ? named : Object.keys(firewall.policy.nodes).filter(isVisible);
          for (const service of services) {
            reach.check({ service });
            for (const node of firewall.nodesOf(service, false)) reach.checkChange(node, service);
          }
          return services.length === 0 ? [] : firewallReports.close(services);
        },
      },
    };
  },
});
