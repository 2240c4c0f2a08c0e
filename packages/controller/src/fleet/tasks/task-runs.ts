import { SerialQueue } from '@shoal/common';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { type RunRecord, withValidTimes } from './run-record.js';

/** The runs of all tasks: stored, and without their output also in memory. */
export class TaskRuns {
  /** Whoever decides by the runs, and then writes, does so in here. */
  readonly queue: SerialQueue = new SerialQueue();
  readonly #store: Store;
  /** By `service/task`, and then by id. */
  readonly #byTask = new Map<string, Map<string, RunRecord>>();

  constructor(store: Store) {
    this.#store = store;
  }

  async load(): Promise<void> {
    for (const run of await listJson<RunRecord>(this.#store, keys.taskRuns))
      this.#remember(withValidTimes(run));
  }

  /** The runs of a task, newest first. */
  of(service: string, task: string): RunRecord[] {
    return newestFirst(this.#byTask.get(`${service}/${task}`));
  }

  /** The same for each task that has runs, also for removed ones. */
  all(): RunRecord[][] {
    return [...this.#byTask.values()].map(newestFirst);
  }

  get(id: string): RunRecord | undefined {
    return [...this.#byTask.values()].find((runs) => runs.has(id))?.get(id);
  }

  async output(id: string): Promise<string> {
    return (await getJson<string>(this.#store, keys.taskOutput(id)))?.value ?? '';
  }

  /** An empty `output` leaves the stored one. */
  async put(run: RunRecord, output = ''): Promise<void> {
    const more = output === '' ? [] : [putJson(keys.taskOutput(run.id), output)];
    await this.#store.transact({ writes: [putJson(keys.taskRun(run.id), run), ...more] });
    this.#remember(run);
  }

  async remove(runs: readonly RunRecord[]): Promise<void> {
    if (runs.length === 0) return;
    const all = runs.flatMap(({ id }) => [keys.taskRun(id), keys.taskOutput(id)]);
    await this.#store.transact({ writes: all.map((key): Write => ({ type: 'delete', key })) });
    for (const { service, task, id } of runs) {
      const kept = this.#byTask.get(`${service}/${task}`);
      if (kept?.delete(id) && kept.size === 0) this.#byTask.delete(`${service}/${task}`);
    }
  }

  #remember(run: RunRecord): void {
    const key = `${run.service}/${run.task}`;
    this.#byTask.set(key, (this.#byTask.get(key) ?? new Map()).set(run.id, run));
  }
}

function newestFirst(runs: ReadonlyMap<string, RunRecord> = new Map()): RunRecord[] {
  return [...runs.values()].sort((a, b) => b.startedAt - a.startedAt);
}
