import { groupBy, parseSchedule, sha256 } from '@shoal/common';
import { dueTimes } from '@shoal/common/due-times';
import type { ServiceTask } from '../../fleet/tasks/rollout-tasks.js';
import type { RunRecord } from '../../fleet/tasks/run-record.js';

/** A run counts for a time of its schedule if it starts within this, by its node's clock, ms. */
export const punctualMs: number = 20_000;
/** How many runs of a task are kept, besides two for each node if it runs on each. */
export const keptRuns: number = 200;
/** After an outage, only the last times are checked: nodes keep no more runs than the controller. */
const mostTimes = keptRuns / 2;
const longestOutageMs = 7 * 24 * 3_600_000;

/** The times of a task's schedule after `after` and up to `until`; none without a schedule. */
export function scheduledTimes(
  { schedule, timeZone }: ServiceTask,
  after: number,
  until: number,
): Iterable<number> {
  const parsed = schedule === undefined ? '' : parseSchedule(schedule);
  return typeof parsed === 'string' ? [] : dueTimes(parsed, timeZone, after, until);
}

/** The last `mostTimes` of them. It looks back in growing steps, because listing a week of minutes takes a second. */
function lastTimes(task: ServiceTask, after: number, until: number, spanMs = mostTimes * 60_000): number[] {
  const times = [...scheduledTimes(task, Math.max(after, until - spanMs), until)].slice(-mostTimes);
  return times.length === mostTimes || until - spanMs <= after
    ? times
    : lastTimes(task, after, until, 4 * spanMs);
}

/** What identifies the time, and for `each` the node, that a run on a schedule counts for; undefined if it is late. */
function turnKey({ trigger, startedAt, node }: RunRecord, isOnEach: boolean): string | undefined {
  const late = startedAt % 60_000;
  return trigger === 'schedule' && late < punctualMs
    ? `${startedAt - late} ${isOnEach ? node : ''}`
    : undefined;
}

const isPlaceholder = ({ result, deadlineAt }: RunRecord): boolean => result === 'missed' && deadlineAt === 0;

/** Records for the times between `after` and `until` that have no run. `nodes`: those that could have run it. */
export function missedRuns(
  task: ServiceTask,
  {
    after,
    until,
    nodes,
  }: { readonly after: number; readonly until: number; readonly nodes: readonly string[] },
  runs: readonly RunRecord[],
): RunRecord[] {
  const isOnEach = task.nodes === 'each';
  const turns = new Set(runs.map((run) => turnKey(run, isOnEach)));
  // Older runs may have been deleted.
  const oldest = runs.length < keptRuns ? 0 : (runs.at(-1)?.startedAt ?? 0);
  const times = lastTimes(task, Math.max(after, oldest, until - longestOutageMs), until);
  const expected = isOnEach || nodes.length === 0 ? nodes : [''];
  const lasting = runs.filter(
    ({ result, durationMs }) => result === 'running' || (durationMs ?? 0) > punctualMs,
  );
  return times.flatMap((at) =>
    expected
      .filter((node) => !turns.has(`${at} ${node}`))
      .map((node): RunRecord => {
        const isOverlap = lasting.some(
          (run) =>
            (!isOnEach || run.node === node) &&
            run.startedAt < at &&
            at < (run.durationMs === null ? run.deadlineAt : run.startedAt + run.durationMs),
        );
        const detail = isOverlap
          ? 'the previous run was still in progress'
          : `${isOnEach ? 'the node reported no' : 'no node reported a'} run`;
        const id = sha256(`${task.service} ${task.name} ${at} ${node}`).slice(0, 12);
        return {
          id,
          service: task.service,
          task: task.name,
          node,
          trigger: 'schedule',
          result: 'missed',
          startedAt: at,
          durationMs: null,
          detail,
          notedAt: until,
          deadlineAt: 0,
        };
      }),
  );
}

/** The runs to delete: the oldest, and missed ones that a node has reported after all. `runs`: newest first. */
export function obsoleteRuns(
  runs: readonly RunRecord[],
  task: ServiceTask | undefined,
  nodes: number,
  now: number,
): RunRecord[] {
  if (task === undefined) return runs.filter(({ notedAt }) => notedAt < now - longestOutageMs);
  const isOnEach = task.nodes === 'each';
  const reported = new Set(runs.filter((run) => !isPlaceholder(run)).map((run) => turnKey(run, isOnEach)));
  const most = keptRuns + (isOnEach ? 2 * nodes : 0);
  // Rollouts depend on earlier results, so runs by hand don't push those out.
  const groups = [true, false].map((isRollout) =>
    runs.filter(({ version }) => (version !== undefined) === isRollout),
  );
  return groups.flatMap((group) =>
    group.filter(
      (run, index) => index >= most || (isPlaceholder(run) && reported.has(turnKey(run, isOnEach))),
    ),
  );
}

/** The ids of runs that another node has also made for the same minute. */
export function doubledRuns(runs: readonly RunRecord[]): ReadonlySet<string> {
  const started = runs.filter(({ trigger, result }) => trigger === 'schedule' && result !== 'missed');
  const byMinute = groupBy(started, ({ startedAt }) => Math.floor(startedAt / 60_000));
  return new Set([...byMinute.values()].flatMap((same) => (same.length > 1 ? same.map(({ id }) => id) : [])));
}
