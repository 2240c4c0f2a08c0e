import type { SystemUpdateOperations } from '@shoal/common';
import { outsideScope } from '../../base/callers/outside-scope.js';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { updateNotices } from './notices.js';
import { SystemUpdates, type SystemUpdatesDeps } from './system-updates.js';

export interface OperationDeps {
  readonly systemUpdates: Pick<SystemUpdates, 'check' | 'plan' | 'start'>;
}

/** Updates of the hosts' own packages. */
const operations: Rows<SystemUpdateOperations, OperationDeps> = {
  'system-update.check': {
    summary: 'Let hosts download their package lists and look for updates',
    role: 'operator',
    scope: 'sites',
    http: { method: 'POST', path: '/system-update/check' },
    audit: { input: (input) => input },
    run: async ({ nodes }, { parts }) => ({ silent: await parts.systemUpdates.check(nodes) }),
  },
  'system-update.plan': {
    summary: 'Show in which order hosts would be updated, and which would be skipped',
    role: 'operator',
    scope: 'sites',
    http: { method: 'POST', path: '/system-update/plan' },
    run: (input, { parts }) => parts.systemUpdates.plan(input),
  },
  'system-update.start': {
    summary: 'Update the hosts one after another: drain, install, reboot if needed, check',
    role: 'operator',
    scope: 'sites',
    http: { method: 'POST', path: '/system-update' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.systemUpdates.start(input, actor),
  },
};

export const systemUpdates = feature({
  name: 'system updates',
  operations,
  open: (deps: SystemUpdatesDeps & { readonly nodes: Nodes }) => ({
    parts: { systemUpdates: new SystemUpdates(deps) },
    notices: updateNotices,
    scopedNotices: updateNotices,
    metrics(registry) {
      addSeries(
        registry,
        'shoal_nodes_outdated',
        'Hosts that need security updates or a reboot.',
        ['needs'],
        () => {
          const found = deps.nodes.views().flatMap(({ updates }) => updates ?? []);
          return [
            [{ needs: 'security-updates' }, found.filter(({ security }) => security > 0).length],
            [{ needs: 'reboot' }, found.filter(({ reboot }) => reboot !== '').length],
          ];
        },
      );
    },
  }),
  scoped({ systemUpdates, nodes }, reach) {
    const hosts = (names: readonly string[] | undefined): readonly string[] => {
      for (const node of names ?? []) reach.checkChange(nodes.view(node).name, undefined);
      const chosen = names ?? nodes.views().flatMap(({ name }) => (reach.has(name) ? name : []));
      if (chosen.length === 0) throw outsideScope(reach.caller, 'all nodes of the cluster');
      return chosen;
    };
    return {
      systemUpdates: {
        check: (names) => systemUpdates.check(hosts(names)),
        plan: (input) => systemUpdates.plan({ ...input, nodes: hosts(input.nodes) }),
        start: (input, actor) => systemUpdates.start({ ...input, nodes: hosts(input.nodes) }, actor),
      },
    };
  },
});
