import { Counter, Gauge, type Registry } from 'prom-client';
import type { Exports } from '../../observe/export/exports.js';
import type { SenderState } from '../../observe/export/sender.js';

/** Adds what was sent to each destination of `export`, and what wasn't. */
export function addExportMetrics(registry: Registry, exports: Pick<Exports, 'states'>): void {
  const add = (name: string, help: string, read: (state: SenderState) => number): void => {
    const options = {
      name,
      help,
      labelNames: ['destination', 'data'],
      registers: [registry],
      collect(this: Counter | Gauge) {
        this.reset();
        for (const state of exports.states())
          this.inc({ destination: state.name, data: state.data }, read(state));
      },
    };
    if (name.endsWith('_total')) new Counter(options);
    else new Gauge(options);
  };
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
