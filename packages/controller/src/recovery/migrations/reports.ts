import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { MeasuredState } from '../../fleet/nodes/report.js';
import type { TaskReport } from '../../fleet/nodes/task-report.js';
import { type Lacking, rewrite } from './rewrite.js';

type OldState = Omit<Lacking<MeasuredState, 'gossipKeys' | 'draining' | 'drifts' | 'lease'>, 'tasks'> & {
  readonly tasks?: Lacking<TaskReport, 'others'>;
};

/** An offline node keeps its last report, which can be as old as the cluster. Since format 6, it has all these fields. */
export function completeReports(store: Store): Promise<void> {
  return rewrite<{ readonly measured: OldState }>(store, keys.reports, (report) => {
    const { gossipKeys = null, draining = [], drifts = [], lease = null, tasks, ...rest } = report.measured;
    const measured = { ...rest, gossipKeys, draining, drifts, lease };
    return { ...report, measured: tasks ? { ...measured, tasks: { others: [], ...tasks } } : measured };
  });
}
