import { listed, plainText, type TaskRunView } from '@shoal/common';
import type { Condition } from '../../records/feature/condition.js';

export const alertCodes = { 'task-failed': 'warning', 'task-missed': 'warning' } as const;
export type TaskCondition = Condition<keyof typeof alertCodes>;

/** A run, and when the controller learned its result, ms since the epoch. */
export type NotedRun = TaskRunView & { readonly notedAt: number };

/** The next run of a frequent task must not hide a bad one before receivers are told, ms. */
const lingerMs = 5 * 60_000;

/** The bad runs of one task that no success has made up for. `runs`: newest first. */
export function openProblems(runs: readonly NotedRun[], isOnEach: boolean, now: number): NotedRun[] {
  /** By node: whether a person has started the later success. */
  const mended = new Map<string, boolean>();
  return runs.filter((run) => {
    const where = isOnEach ? run.node : '';
    if (run.result === 'succeeded') mended.set(where, mended.get(where) || run.trigger !== 'schedule');
    if (run.result === 'succeeded' || run.result === 'running') return false;
    return !mended.has(where) || (!mended.get(where) && now - run.notedAt < lingerMs);
  });
}

/** One condition for each service and kind of problem. It quotes the newest run. */
export function taskConditions(problems: readonly TaskRunView[]): TaskCondition[] {
  const groups = new Map<string, TaskRunView[]>();
  for (const run of problems.toSorted((a, b) => b.startedAt - a.startedAt)) {
    const key = `${run.service} ${run.result === 'missed'}`;
    groups
      .set(key, groups.get(key) ?? [])
      .get(key)
      ?.push(run);
  }
  return [...groups.values()].flatMap((runs): TaskCondition[] => {
    const [run] = runs;
    if (run === undefined) return [];
    const { service, task, node, result, detail } = run;
    const what = { missed: 'was missed', unknown: 'has an unknown result' }[result as string] ?? 'failed';
    const others = [...new Set(runs.map((one) => one.task))].slice(1);
    return [
      {
        code: result === 'missed' ? 'task-missed' : 'task-failed',
        subject: { kind: 'service', name: service },
        text: `Task ${task} of ${service} ${what}${node === '' ? '' : ` on ${node}`} (${plainText(detail, 500)})`,
        ...(others.length > 0 && { details: `Also affected: ${listed(others, 3)}` }),
        nodes: [...new Set(runs.flatMap((one) => one.node || []))],
      },
    ];
  });
}
