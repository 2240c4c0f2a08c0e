import type { MaintenanceOperations } from '@shoal/common';
import { listed, type MaintenanceRunView } from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import { scopedRun } from '../../changes/scopes/scoped-views.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { Maintenance } from './maintenance.js';

export interface OperationDeps {
  readonly maintenance: Pick<Maintenance, 'get' | 'abort'>;
}

/** Work that is done on one host after another. */
const operations: Rows<MaintenanceOperations, OperationDeps> = {
  'maintenance.get': {
    summary: 'Show the progress of a system update, an upgrade of the agents, or a restart of a service',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/maintenance' },
    run: async ({ id }, { parts }) => ({ run: await parts.maintenance.get(id) }),
  },
  'maintenance.abort': {
    summary: 'Stop the current system update, upgrade of the agents, or restart of a service',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/maintenance/abort' },
    audit: { input: ({ now = false }) => ({ now }) },
    run: ({ now = false }, { parts, actor }) => parts.maintenance.abort({ now, by: actor.name }),
  },
};

function checkRun(run: MaintenanceRunView, scope: ResolvedScope): void {
  if (run.kind === 'upgrade') throw outsideScope(scope.caller, 'the upgrade of the cluster');
  const outside = run.nodes.map(({ node }) => node).filter((node) => !scope.has(node, run.params['service']));
  if (outside.length > 0) throw outsideScope(scope.caller, `the maintenance of ${listed(outside, 5)}`);
}

export const maintenance = feature({
  name: 'maintenance',
  operations,
  open: ({ maintenance }: { readonly maintenance: Maintenance }) => ({
    parts: { maintenance },
    notices: () => maintenance.notices(),
    // The others quote the host that failed.
    scopedNotices: () => maintenance.notices().filter(({ severity }) => severity === 'info'),
    metrics(registry) {
      const help = '1 if the newest system update or upgrade has this status.';
      addSeries(registry, 'shoal_maintenance', help, ['status'], async () => {
        const run = await maintenance.get();
        return [
          [{ status: 'in-progress' }, run?.endedAt === null],
          [{ status: 'failed' }, run?.status === 'failed'],
        ];
      });
    },
  }),
  scoped: ({ maintenance }, reach) => ({
    maintenance: {
      abort: (request) => maintenance.abort(request, (run) => checkRun(run, reach)),
      async get(id) {
        const run = await maintenance.get(id);
        return run && scopedRun(run, reach);
      },
    },
  }),
});
