import { Gauge, type Registry } from 'prom-client';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Maintenance } from '../../upkeep/maintenance/maintenance.js';

export interface MaintenanceMetricsComponents {
  readonly nodes: Pick<Nodes, 'views'>;
  readonly maintenance: Pick<Maintenance, 'get'>;
}

/** Adds how many hosts need updates, and the state of the newest run. */
export function addMaintenanceMetrics(
  registry: Registry,
  { nodes, maintenance }: MaintenanceMetricsComponents,
): void {
  new Gauge({
    name: 'shoal_nodes_outdated',
    help: 'Hosts that need security updates or a reboot.',
    labelNames: ['needs'],
    registers: [registry],
    collect() {
      const found = nodes.views().flatMap(({ updates }) => updates ?? []);
      this.set({ needs: 'security-updates' }, found.filter(({ security }) => security > 0).length);
      this.set({ needs: 'reboot' }, found.filter(({ reboot }) => reboot !== '').length);
    },
  });
  new Gauge({
    name: 'shoal_maintenance',
    help: '1 if the newest system update or upgrade has this status.',
    labelNames: ['status'],
    registers: [registry],
    async collect() {
      const run = await maintenance.get();
      this.set({ status: 'in-progress' }, Number(run?.endedAt === null));
      this.set({ status: 'failed' }, Number(run?.status === 'failed'));
    },
  });
}
