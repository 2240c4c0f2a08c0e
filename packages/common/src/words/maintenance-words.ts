import type {
  MaintenanceNodeStatus,
  MaintenanceRunView,
  UpdatesView,
} from '../api/views/maintenance-views.js';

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

/** What is worth knowing about a host's updates, besides their numbers. */
export function updateDetails({ security, other, packages, pinned, reboot, error }: UpdatesView): string {
  const shown = packages.slice(0, 5);
  const more = security + other - shown.length;
  return [
    error && `check failed: ${error}`,
    shown.join(', ') + (more > 0 ? ` and ${more} more` : ''),
    reboot && `needs a reboot: ${reboot}`,
    pinned.length > 0 && `pinned by the spec: ${pinned.join(', ')}`,
  ]
    .filter(Boolean)
    .join('; ');
}
