import type { TaskRunView, TaskTrialView, TaskView } from '../api/views/task-views.js';
import { hasCode, type MaybeCoded } from '../base/errors/coded-text.js';

/** When a task runs: `30 3 * * * Europe/Berlin, on one node`. */
export function taskWhenWords({ beforeRollout, schedule, timeZone, nodes, takesInput }: TaskView): string {
  if (takesInput) return 'by hand, with input';
  if (schedule !== null) return `${schedule} ${timeZone}, on ${nodes} node`;
  return beforeRollout ? 'before a rollout' : 'by hand';
}

/** Why a run has its result; empty if there is nothing to add. */
export function taskRunDetail({ detail, doubled, trial }: TaskRunView): string {
  return [detail, trial && `it ${trialWords(trial)}`, doubled && 'another node ran it too']
    .filter(Boolean)
    .join('; ');
}

/** How long a run took: `0.4 s`, `3 min 5 s`; `-` if that isn't known. */
export function taskRunDuration({ durationMs }: TaskRunView): string {
  if (durationMs === null) return '-';
  const seconds = Math.round(durationMs / 1000);
  return seconds < 60
    ? `${(durationMs / 1000).toFixed(1)} s`
    : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** A run's task with its arguments, which are cut after `longest` characters. */
export function taskRunTitle({ task, arguments: args = [] }: TaskRunView, longest = 10_000): string {
  const text = args.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : JSON.stringify(word))).join(' ');
  return text === '' ? task : `${task} (${text.slice(0, longest)}${text.length > longest ? '…' : ''})`;
}

/**
 * A time in a node's record of a run, as ms since the epoch; undefined if it isn't one. With Rust's `date`, agents of
 * version 0.2 wrote ten digits of seconds, and then the nanoseconds without their leading zeros.
 */
export function parseRunTime(text: string): number | undefined {
  if (/^[1-9]\d{0,12}$/.test(text)) return Number(text);
  const [, seconds, nanoseconds] = /^([12]\d{9})(\d{4,9})$/.exec(text) ?? [];
  return seconds === undefined ? undefined : Number(seconds) * 1000 + Math.floor(Number(nanoseconds) / 1e6);
}

const trialOutcomes: Readonly<Record<TaskTrialView['outcome'], string>> = {
  passed: 'passed its trial on a copy of the data',
  'not-tried': "wasn't tried on a copy of the data",
  failed: 'failed its trial on a copy of the data',
  'old-broken': 'broke the old release in its trial on a copy of the data',
};

/** Continues a sentence about a task. */
export function trialWords({ outcome, text }: TaskTrialView): string {
  return `${trialOutcomes[outcome]}: ${text}`;
}

/** Whether a rollout has stopped because the old release didn't work after the trial of a migration. */
export function brokeOldRelease({
  status,
  nodes,
}: {
  readonly status: string;
  readonly nodes: readonly { readonly failure: MaybeCoded | null }[];
}): boolean {
  return status === 'failed' && nodes.some(({ failure }) => failure && hasCode(failure, 'trial-broke-old'));
}
