import {
  type SealedResult__Output,
  type TaskClaim__Output,
  type TaskTrialView,
  type TaskVerdict__Output,
  taskVerdict,
} from '@shoal/common';
import { trialWords } from '@shoal/common/words';
import { mayBeRunning, type RunRecord } from './run-record.js';

/** A node's request to run a task before its rollout. Times are ms since the epoch. */
export interface Claim extends Pick<TaskClaim__Output, 'id' | 'version'> {
  /** When the node was given its turn. A failure since then belongs to the same attempt. */
  readonly since: number;
  readonly now: number;
}

/** The answer to a claim. `failedRun`: the id of the run whose failure is the reason. */
export type Decision = TaskVerdict__Output & { readonly failedRun?: string };

/** The last run in a rollout that has changed the service's data, or may have. */
export function lastMigration(runs: readonly RunRecord[]): RunRecord | undefined {
  // Not by `startedAt`: the clocks of nodes differ.
  return runs
    .filter(({ version, result }) => version !== undefined && result !== 'failed' && result !== 'missed')
    .sort((a, b) => b.notedAt - a.notedAt)[0];
}

/** A task succeeds at most once for a version, and runs on at most one node at a time. `runs`: all of the task. */
export function decideClaim({ id, version, since, now }: Claim, runs: readonly RunRecord[]): Decision {
  const same = runs.filter((run) => run.version === version);
  const done = same.find(({ result }) => result === 'succeeded');
  if (done !== undefined)
    return {
      ...taskVerdict('done', `${done.task} has already run for this version, on ${done.node}`),
      isOutdated: lastMigration(runs) !== done,
      trial: done.trial?.outcome ?? '',
    };
  // The first answer was lost.
  const own = same.find((run) => run.id === id && run.result === 'running');
  if (own !== undefined) return afterTrial(own);
  const busy = runs.find((run) => mayBeRunning(run, now));
  if (busy !== undefined) return taskVerdict('wait', `${busy.task} is running on ${busy.node}`);
  const unknown = runs.find(
    (run) => run.version !== undefined && (run.result === 'unknown' || run.result === 'running'),
  );
  if (unknown !== undefined) {
    const command = `shoal task resolve ${unknown.service} ${unknown.id} succeeded|failed`;
    return taskVerdict(
      'refused',
      `the result of the task ${unknown.task} on ${unknown.node} is unknown. Check the data, then: ${command}`,
    );
  }
  const failed = same.find(({ notedAt }) => notedAt >= since);
  if (failed === undefined) return taskVerdict('run');
  const refusal = isStoppedByTrial(failed)
    ? afterTrial(failed)
    : taskVerdict('refused', `the task ${failed.task} failed on ${failed.node}: ${failed.detail}`);
  return { ...refusal, failedRun: failed.id };
}

/** Whether only its trial has run, because that went badly. */
export function isStoppedByTrial({ result, durationMs, trial }: RunRecord): boolean {
  return (
    result === 'failed' &&
    durationMs === null &&
    (trial?.outcome === 'failed' || trial?.outcome === 'old-broken')
  );
}

/** The verdict for a run that has just been recorded. */
export function afterTrial({ task, result, trial }: RunRecord): TaskVerdict__Output {
  const verdict = result === 'running' ? 'run' : 'refused';
  if (trial === undefined) return taskVerdict(verdict);
  return { ...taskVerdict(verdict, `the task ${task} ${trialWords(trial)}`), trial: trial.outcome };
}

/** What a node reports about a trial, as it is recorded. Undefined: it was canceled. */
export function trialOf({ outcome, text }: SealedResult__Output): TaskTrialView | undefined {
  const known = (['passed', 'not-tried', 'failed', 'old-broken'] as const).find((one) => one === outcome);
  return known && { outcome: known, text: text.slice(0, 500) };
}
