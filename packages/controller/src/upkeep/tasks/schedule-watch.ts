import { isDeepStrictEqual } from 'node:util';
import { type Logger, runsOn } from '@shoal/common';
import { listJson, putJson } from '../../base/store/json.js';
import type { Store } from '../../base/store/store.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { type ServiceTask, tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { TaskRuns } from '../../fleet/tasks/task-runs.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { missedRuns, obsoleteRuns, punctualMs, scheduledTimes } from './missed-runs.js';

export const taskSchedulesPrefix = 'task-schedules/';

export interface ScheduleWatchDeps {
  readonly store: Store;
  readonly taskRuns: TaskRuns;
  readonly nodes: Pick<Nodes, 'places' | 'measured'>;
  /** The active revision first. */
  readonly revisionsInUse: (service?: string) => Promise<readonly RevisionContent[]>;
  readonly isPaused: () => boolean;
  readonly startedAt: number;
  readonly logger: Logger;
  readonly now: () => number;
}

/** How far a schedule has been checked. */
interface Checked {
  readonly key: string;
  /** What the times depend on. */
  readonly definition: string;
  /** ms since the epoch. */
  readonly until: number;
  /** The nodes that had the schedule then. */
  readonly nodes: readonly string[];
}

const intervalMs = 5000;
/** Time for the nodes to reconnect to a new leader and report their runs, ms. */
const catchUpMs = 30_000;

const definitionKey = ({ service, name, schedule, timeZone, nodes }: ServiceTask): string =>
  [service, name, schedule, timeZone, nodes].join();

/** Records the runs that schedules have missed, also while the controller was away, and deletes old runs. */
export class ScheduleWatch {
  readonly #deps: ScheduleWatchDeps;
  #checked = new Map<string, Checked>();
  #timer: NodeJS.Timeout | undefined;

  constructor(deps: ScheduleWatchDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { store, taskRuns, logger } = this.#deps;
    this.#checked = new Map(
      (await listJson<Checked>(store, taskSchedulesPrefix)).map((one) => [one.key, one]),
    );
    this.#timer = setInterval(() => {
      taskRuns.queue
        .run(() => this.#check())
        .catch((err: unknown) => logger.error({ err }, 'schedules not checked'));
    }, intervalMs);
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    await this.#deps.taskRuns.queue.idle();
  }

  async #check(): Promise<void> {
    const { store, taskRuns, nodes, revisionsInUse, isPaused, now } = this.#deps;
    if (isPaused()) return;
    const all = (await revisionsInUse()).toReversed().flatMap(tasksIn);
    const unused = new Set(this.#checked.keys());
    for (const service of new Set(all.map((task) => task.service))) {
      const contents = await revisionsInUse(service);
      const [active = [], ...others] = contents.map((one) =>
        tasksIn(one).filter((task) => task.service === service),
      );
      // While a rollout changes a schedule, nodes have different ones.
      const isShared = (task: ServiceTask) =>
        others.every((tasks) => tasks.map(definitionKey).includes(definitionKey(task)));
      for (const task of active.filter((one) => one.schedule !== undefined && isShared(one))) {
        const key = `${taskSchedulesPrefix}${service}/${task.name}`;
        unused.delete(key);
        await this.#checkSchedule(key, task, this.#expected(service, contents));
      }
    }
    for (const key of unused) {
      await store.transact({ writes: [{ type: 'delete', key }] });
      this.#checked.delete(key);
    }
    for (const runs of taskRuns.all()) {
      const task = all.find(({ service, name }) => service === runs[0]?.service && name === runs[0].task);
      await taskRuns.remove(obsoleteRuns(runs, task, nodes.places().length, now()));
    }
  }

  async #checkSchedule(key: string, task: ServiceTask, present: readonly string[]): Promise<void> {
    const { store, taskRuns, startedAt, now } = this.#deps;
    const [known, definition, at] = [this.#checked.get(key), definitionKey(task), now()];
    const until = at - punctualMs;
    let next: Checked = { key, definition, until: at, nodes: present };
    let hasTimes = false;
    if (known?.definition === definition && known.until <= at) {
      if (at < startedAt + catchUpMs) return;
      const has = new Set(present);
      const nodes = known.nodes.filter((node) => has.has(node));
      for (const run of missedRuns(
        task,
        { after: known.until, until, nodes },
        taskRuns.of(task.service, task.name),
      ))
        await taskRuns.put(run);
      const isDue = (after: number, end: number) =>
        !scheduledTimes(task, after, end)[Symbol.iterator]().next().done;
      hasTimes = isDue(known.until, until);
      // A node that has only just got the service can't have run what is due.
      next = { ...next, until: Math.max(until, known.until), nodes: isDue(until, at) ? nodes : present };
    }
    if (hasTimes || !isDeepStrictEqual({ ...known, until: 0 }, { ...next, until: 0 }))
      await store.transact({ writes: [putJson(key, next)] });
    this.#checked.set(key, next);
  }

  /** The nodes that should run a service, had it at their last report, and haven't stopped it. */
  #expected(service: string, contents: readonly RevisionContent[]): string[] {
    const { nodes } = this.#deps;
    const placed = nodes
      .places()
      .filter((place) =>
        contents.every(({ spec }) => runsOn(spec.services[service] ?? { nodes: [] }, place)),
      );
    return placed
      .map(({ name }) => name)
      .filter((name) =>
        nodes.measured(name)?.services.some((one) => one.service === service && !one.stopped),
      );
  }
}
