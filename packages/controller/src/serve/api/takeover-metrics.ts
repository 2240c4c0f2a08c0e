import type { Registry } from 'prom-client';
import { addGauge } from '../../base/metrics/metric-kinds.js';
import type { Takeover } from '../../fleet/takeover/takeover.js';

/** Adds this controller's role, and what it knows about other controllers. */
export function addTakeoverMetrics(registry: Registry, takeover: Pick<Takeover, 'view'>): void {
  addGauge(
    registry,
    'shoal_controller_term',
    'Rises with each takeover and each election.',
    () => takeover.view().term,
  );
  addGauge(
    registry,
    'shoal_controller_standby',
    '1 while another controller manages the cluster, else 0.',
    () => Number(takeover.view().role === 'standby'),
  );
  addGauge(
    registry,
    'shoal_controller_duplicates',
    'Other controllers of this cluster that are running on standby.',
    () => takeover.view().standby.length,
  );
}
