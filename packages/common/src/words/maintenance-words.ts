import type { MaintenanceNodeStatus, MaintenanceRunView } from '../api/views/maintenance-views.js';

const runWords: Readonly<Record<MaintenanceRunView['status'], string>> = {
  running: 'in progress',
  stopping: 'stopping',
  undoing: 'rolling back',
  succeeded: 'finished',
  failed: 'failed',
  aborted: 'aborted',
};

/** The states of nodes in a maintenance run, for people. */
export const maintenanceNodeWords: Readonly<Record<MaintenanceNodeStatus, string>> = {
  done: 'done',
  unchanged: 'unchanged',
  undone: 'rolled back',
  failed: 'failed',
  checking: 'checking',
  working: 'updating',
  preparing: 'preparing',
  pending: 'waiting',
  skipped: 'skipped',
};

/** `Security updates finished: 4 done, 1 skipped` */
export function maintenanceSummary({ title, status, nodes }: MaintenanceRunView): string {
  const counts = Object.entries(maintenanceNodeWords).flatMap(([state, word]) => {
    const count = nodes.filter((node) => node.status === state).length;
    return count === 0 ? [] : [`${count} ${word}`];
  });
  return `${title} ${runWords[status]}: ${counts.join(', ') || 'no nodes'}`;
}
