import { Gauge, type Registry } from 'prom-client';
import type { Alerts } from '../../observe/alerts/alerts.js';

/** Adds a series for each active alert. */
export function addAlertMetrics(
  registry: Registry,
  { alerts }: { readonly alerts: Pick<Alerts, 'notices'> },
): void {
  new Gauge({
    name: 'shoal_alerts',
    help: 'Active alerts by code, and by node, service or certificate.',
    labelNames: ['code', 'severity', 'kind', 'name'],
    registers: [registry],
    collect() {
      // Removes the series of alerts that ended.
      this.reset();
      for (const { code, severity, subject } of alerts.notices()) {
        this.inc({ code, severity, kind: subject.kind, name: subject.name });
      }
    },
  });
}
