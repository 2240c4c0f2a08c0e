import type { TaskClaim__Output, TaskVerdict__Output } from '@shoal/common';
import { mayBeRunning, type RunRecord } from './run-record.js';

/** A node's request to run a task before its rollout. Times are ms since the epoch. */
export interface Claim extends Pick<TaskClaim__Output, 'id' | 'version'> {
  /** When the node was given its turn. A failure since then belongs to the same attempt. */
  readonly since: number;
  readonly now: number;
}

/** The answer to a claim. `failedRun`: the id of the run whose failure is the reason. */
export type Decision = Omit<TaskVerdict__Output, 'output'> & { readonly failedRun?: string };

/** The last run in a rollout that has changed the service's data, or may have. */
export function lastMigration(runs: readonly RunRecord[]): RunRecord | undefined {
  // Not by `startedAt`: the clocks of nodes differ.
  return runs
    .filter(({ version, result }) => version !== undefined && result !== 'failed' && result !== 'missed')
    .sort((a, b) => b.notedAt - a.notedAt)[0];
}

/** A task succeeds at most once for a version, and runs on at most one node at a time. `runs`: all of the task. */
export function decideClaim({ id, version, since, now }: Claim, runs: readonly RunRecord[]): Decision {
  const answer = (verdict: string, text = '') => ({ verdict, text, isOutdated: false });
  const same = runs.filter((run) => run.version === version);
  const done = same.find(({ result }) => result === 'succeeded');
  if (done !== undefined)
    return {
      ...answer('done', `${done.task} has already run for this version, on ${done.node}`),
      isOutdated: lastMigration(runs) !== done,
    };
  // The first answer was lost.
  if (same.some((run) => run.id === id && run.result === 'running')) return answer('run');
  const busy = runs.find((run) => mayBeRunning(run, now));
  if (busy !== undefined) return answer('wait', `${busy.task} is running on ${busy.node}`);
  const unknown = runs.find(
    (run) => run.version !== undefined && (run.result === 'unknown' || run.result === 'running'),
  );
  if (unknown !== undefined) {
    const command = `shoal task resolve ${unknown.service} ${unknown.id} succeeded|failed`;
    return answer(
      'refused',
      `the result of the task ${unknown.task} on ${unknown.node} is unknown. Check the data, then: ${command}`,
    );
  }
  const failed = same.find(({ notedAt }) => notedAt >= since);
  return failed
    ? {
        ...answer('refused', `the task ${failed.task} failed on ${failed.node}: ${failed.detail}`),
        failedRun: failed.id,
      }
    : answer('run');
}
