import { addGauge } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import { Overload, type OverloadDeps } from './overload.js';

/** Slows agents down when the controller can't keep up with them. */
export const overload = feature({
  name: 'overload',
  open(deps: OverloadDeps) {
    const running = new Overload(deps);
    const notices = () => running.notices();
    return {
      parts: {},
      running,
      notices,
      scopedNotices: notices,
      metrics(registry) {
        const loadHelp = 'Share of the last ten seconds in which the main thread was busy.';
        addGauge(registry, 'shoal_event_loop_utilization_ratio', loadHelp, () => running.load);
        const help = 'Interval of samples that an overloaded controller asks for; 0: it is not overloaded.';
        addGauge(
          registry,
          'shoal_sample_interval_floor_seconds',
          help,
          () => running.minSampleIntervalMs / 1000,
        );
      },
    };
  },
});
