import type { MaintenanceOperations } from '@shoal/common';
import { listed, type MaintenanceRunView, type ShoalError } from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import { scopedRun } from '../../changes/scopes/scoped-views.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { Maintenance } from './maintenance.js';

export interface OperationDeps {
  readonly maintenance: Pick<Maintenance, 'get' | 'current' | 'abort'>;
}

/** Work that is done on one host after another. */
const operations: Rows<MaintenanceOperations, OperationDeps> = {
  'maintenance.get': {
    summary: 'Show the progress of a system update, an upgrade of the agents, or a restart of a service',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/maintenance' },
    async run({ id }, { parts: { maintenance } }) {
      const run = await maintenance.get(id);
      const others = id === undefined ? maintenance.current().filter((one) => one.id !== run?.id) : [];
      return { run, ...(others.length > 0 && { others }) };
    },
  },
  'maintenance.abort': {
    summary: 'Stop a system update, an upgrade of the agents, or a restart of a service',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/maintenance/abort' },
    audit: { input: ({ id, now = false }) => ({ ...(id && { id }), now }) },
    run: ({ id, now = false }, { parts, actor }) => parts.maintenance.abort({ id, now, by: actor.name }),
  },
};

function refusal(run: MaintenanceRunView, scope: ResolvedScope): ShoalError | undefined {
  if (run.kind === 'upgrade') return outsideScope(scope.caller, 'the upgrade of the cluster');
  const outside = run.nodes.map(({ node }) => node).filter((node) => !scope.has(node, run.params['service']));
  return outside.length > 0
    ? outsideScope(scope.caller, `the maintenance of ${listed(outside, 5)}`)
    : undefined;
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
      const help = '1 if a current system update, upgrade or restart has this status.';
      addSeries(registry, 'shoal_maintenance', help, ['status'], () => {
        const runs = maintenance.current();
        return [
          [{ status: 'in-progress' }, runs.some(({ endedAt }) => endedAt === null)],
          [{ status: 'failed' }, runs.some(({ status }) => status === 'failed')],
        ];
      });
    },
  }),
  scoped: ({ maintenance }, reach) => ({
    maintenance: {
      abort: (request) => maintenance.abort(request, (run) => refusal(run, reach)),
      current: () => maintenance.current().map((run) => scopedRun(run, reach)),
      async get(id) {
        const run = await maintenance.get(id);
        return run && scopedRun(run, reach);
      },
    },
  }),
});
