import {
  createNotice,
  type EventView,
  type MaintenanceRunView,
  maintenanceSummary,
  type Notice,
} from '@shoal/common';
import type { Run } from './run.js';

/** How long a failed run is reported, ms. */
const reportedMs = 7 * 86_400_000;
const link = '/maintenance';

/** An entry for the timeline. */
export type RunEvent = Omit<EventView, 'id' | 'at' | 'service'>;

/** What happened between two states of a run. `before` undefined: it has just started. */
export function runEvents(before: Run | undefined, run: Run): RunEvent[] {
  const event = (text: string, status: string, node: string | null = null): RunEvent => ({
    kind: 'maintenance',
    severity: status === 'failed' ? 'warning' : 'info',
    node,
    by: run.by,
    text,
    link,
  });
  if (before === undefined) return [event(`${run.title} started`, run.status)];
  const events = run.nodes
    .filter(({ status }, index) => status !== before.nodes[index]?.status)
    .filter(({ status }) => status === 'done' || status === 'failed' || status === 'undone')
    .map(({ node, status, message }) => event(`${run.title} ${status} on ${node}: ${message}`, status, node));
  return run.endedAt === null ? events : [...events, event(maintenanceSummary(run), run.status)];
}

/** A notice for a run that is in progress or has failed. `command`: the one that starts it again. */
export function runNotices(run: MaintenanceRunView, command: string | undefined, at: number): Notice[] {
  const hasFailed = run.status === 'failed';
  if (run.endedAt !== null && !(hasFailed && at - run.endedAt < reportedMs)) return [];
  const show = {
    code: 'maintenance-show',
    text: 'Show details',
    command: `shoal maintenance show --run ${run.id}`,
    link,
  };
  const retry =
    hasFailed && command !== undefined
      ? [{ code: 'maintenance-retry', text: 'Fix the cause, then try again', command, link: null }]
      : [];
  return [
    createNotice({
      code: hasFailed ? 'maintenance-failed' : 'maintenance-in-progress',
      severity: run.status === 'running' ? 'info' : 'warning',
      subject: { kind: 'controller', name: '' },
      text: [maintenanceSummary(run), run.cause, run.waits].filter(Boolean).join('. '),
      actions: [show, ...retry],
    }),
  ];
}
