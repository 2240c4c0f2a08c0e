import type { DrillOperations, DrillResultView, NodeView } from '@shoal/common';
import type { Registry } from 'prom-client';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import { Drills, type DrillsDeps, drillsPrefix } from './drills.js';
import { drillsSection } from './settings.js';

export interface OperationDeps {
  readonly drills: Pick<Drills, 'request'>;
}

const operations: Rows<DrillOperations, OperationDeps> = {
  'backup.drill': {
    summary: 'Start restoring the newest backups into sealed copies, to prove them',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/backups/drills' },
    audit: { input: (input) => input },
    run: async (input, { parts }) => ({ drills: parts.drills.request(input) }),
  },
};

function addDrillMetrics(registry: Registry, drills: Drills): void {
  const add = (
    name: string,
    help: string,
    read: (verdict: DrillResultView) => number | boolean | undefined,
  ) =>
    addSeries(registry, name, help, ['service'], () =>
      drills.views().map(({ service, verdict }) => [{ service: service ?? '' }, verdict && read(verdict)]),
    );
  const of = "The controller's own has an empty service.";
  add(
    'shoal_drill_failed',
    `1 if the last restore drill of a backup failed. ${of}`,
    ({ outcome }) => outcome === 'failed',
  );
  add(
    'shoal_drill_restored_timestamp_seconds',
    `When a drill last restored a backup. ${of}`,
    ({ outcome, at }) => (outcome === 'restored' ? at / 1000 : undefined),
  );
  add(
    'shoal_drill_restore_seconds',
    `How long that restore took. ${of}`,
    ({ seconds }) => seconds ?? undefined,
  );
}

export const drills = feature({
  name: 'drills',
  storeKeys: [drillsPrefix],
  settings: drillsSection,
  operations,
  open(deps: DrillsDeps) {
    const drills = new Drills(deps);
    const scopedNotices = (nodes: readonly NodeView[]) => {
      const seen = new Set(nodes.flatMap(({ services }) => services.map(({ service }) => service)));
      return drills.notices().filter(({ subject }) => seen.has(subject.name));
    };
    return {
      parts: { drills },
      running: drills,
      notices: () => drills.notices(),
      scopedNotices,
      metrics: (registry) => addDrillMetrics(registry, drills),
    };
  },
  scoped: ({ drills }, reach) => ({ drills: { request: (input) => drills.request(input, reach) } }),
});
