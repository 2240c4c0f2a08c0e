import { originalNameOf, presentNameOf, SerialQueue, type Spec } from '@shoal/common';
import { getJson, listJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { type RunRecord, withValidTimes } from './run-record.js';

/** The runs of all tasks: stored, and without their output also in memory. */
export class TaskRuns {
  /** Whoever decides by the runs, and then writes, does so in here. */
  readonly queue: SerialQueue = new SerialQueue();
  readonly #store: Store;
  readonly #specs: () => readonly Spec[];
  /** By `keyOf`, and then by id. */
  readonly #byTask = new Map<string, Map<string, RunRecord>>();

  /** `specs`: those in use, the wanted one first. They say what renamed services are called. */
  constructor(store: Store, specs: () => readonly Spec[] = () => []) {
    this.#store = store;
    this.#specs = specs;
  }

  async load(): Promise<void> {
    for (const run of await listJson<RunRecord>(this.#store, keys.taskRuns))
      this.#remember(withValidTimes(run));
  }

  /** The runs of a task, newest first. */
  of(service: string, task: string): RunRecord[] {
    return newestFirst(this.#byTask.get(keyOf({ service: this.#originalName(service), task })));
  }

  /** The same for each task that has runs, also for removed ones. They have the present name of their service. */
  all(): RunRecord[][] {
    const [wanted = { services: {} }] = this.#specs();
    return [...this.#byTask.values()].map(newestFirst).map((runs) => {
      const originalName = runs[0]?.originalName ?? runs[0]?.service ?? '';
      const service = presentNameOf(wanted, originalName) ?? originalName;
      return runs.map((run) => (run.service === service ? run : { ...run, service, originalName }));
    });
  }

  get(id: string): RunRecord | undefined {
    return [...this.#byTask.values()].find((runs) => runs.has(id))?.get(id);
  }

  async output(id: string): Promise<string> {
    return (await getJson<string>(this.#store, keys.taskOutput(id)))?.value ?? '';
  }

  /** An empty `output` leaves the stored one. */
  async put(given: RunRecord, output = ''): Promise<void> {
    const { originalName = this.#originalName(given.service) } = given;
    const run = originalName === given.service ? given : { ...given, originalName };
    const more = output === '' ? [] : [putJson(keys.taskOutput(run.id), output)];
    await this.#store.transact({ writes: [putJson(keys.taskRun(run.id), run), ...more] });
    this.#remember(run);
  }

  async remove(runs: readonly RunRecord[]): Promise<void> {
    if (runs.length === 0) return;
    const all = runs.flatMap(({ id }) => [keys.taskRun(id), keys.taskOutput(id)]);
    await this.#store.transact({ writes: all.map((key): Write => ({ type: 'delete', key })) });
    for (const run of runs) {
      const kept = this.#byTask.get(keyOf(run));
      if (kept?.delete(run.id) && kept.size === 0) this.#byTask.delete(keyOf(run));
    }
  }

  #originalName(service: string): string {
    const spec = this.#specs().find(({ services }) => Object.hasOwn(services, service));
    return spec ? originalNameOf(spec, service) : service;
  }

  #remember(run: RunRecord): void {
    const key = keyOf(run);
    this.#byTask.set(key, (this.#byTask.get(key) ?? new Map()).set(run.id, run));
  }
}

function keyOf({
  service,
  originalName = service,
  task,
}: Pick<RunRecord, 'service' | 'originalName' | 'task'>): string {
  return `${originalName}/${task}`;
}

function newestFirst(runs: ReadonlyMap<string, RunRecord> = new Map()): RunRecord[] {
  return [...runs.values()].sort((a, b) => b.startedAt - a.startedAt);
}
