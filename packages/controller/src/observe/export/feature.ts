import type { SenderState } from '@shoal/common/export';
import type { Registry } from 'prom-client';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { Exports } from './exports.js';
import { exportSection } from './settings.js';

/** Adds what was sent to each destination of `export`, and what wasn't. */
export function addExportMetrics(registry: Registry, exports: Pick<Exports, 'states'>): void {
  const add = (name: string, help: string, read: (state: SenderState) => number): void =>
    addSeries(registry, name, help, ['destination', 'data'], () =>
      exports.states().map((state) => [{ destination: state.name, data: state.data }, read(state)]),
    );
  add('shoal_export_sent_total', 'Log lines or data points that a destination accepted.', ({ sent }) => sent);
  add(
    'shoal_export_dropped_total',
    'Log lines or data points that a destination rejected permanently.',
    ({ dropped }) => dropped,
  );
  add('shoal_export_gaps_total', 'How often data was deleted before it was sent.', ({ gaps }) => gaps);
  add(
    'shoal_export_backlog_seconds',
    'How far a destination is behind.',
    ({ backlogMs }) => backlogMs / 1000,
  );
  add('shoal_export_failing', '1 while requests to a destination fail, else 0.', ({ failure }) =>
    Number(failure !== undefined),
  );
}

/** Every controller exports, so `process-modules.ts` opens it. */
export const exporting = feature({
  name: 'export',
  settings: exportSection,
  open: ({ exports }: { readonly exports: Exports }) => ({
    parts: {},
    // Not with a scope: a destination's error can quote log lines of any node.
    notices: () => exports.notices(),
    metrics: (registry) => addExportMetrics(registry, exports),
  }),
});
