import { appendFile, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  parseRunTime,
  readIfExists,
  type TaskRun__Output,
  taskOutputBytes,
  writeFileAtomic,
} from '@shoal/common';
import { shellWord } from '../model/task-arguments.js';
import { type TaskName, taskKey, unsavedRunsDirectory } from '../model/task-names.js';

/** A run of a task. */
export interface RunName extends TaskName {
  readonly id: string;
}

/** A run as its file describes it. */
export type RecordedRun = Omit<TaskRun__Output, 'output' | 'timeoutMs'>;

const memoryAdvice = 'The service\'s parameter "memory" also limits its tasks';

/** By systemd's `Result`, and those of the recorder. */
const outcomes: Readonly<Record<string, readonly [result: string, detail: string]>> = {
  success: ['succeeded', ''],
  timeout: ['failed', 'it took longer than its timeout and was terminated'],
  'oom-kill': ['failed', `it ran out of memory. ${memoryAdvice}`],
  canceled: ['failed', "it was stopped, or its unit couldn't start"],
  overlap: ['missed', 'the previous run was still in progress'],
  clock: ['missed', "the host's clock was set back, and it has already run for this time"],
  lost: ['unknown', 'the node lost power or restarted during the run'],
};

/** Reads lines `name=value`. A line that a power cut left incomplete is ignored. */
export function parseRun(name: RunName, text: string): RecordedRun {
  const values = new Map([...text.matchAll(/^(\w+)=(.*)\n/gm)].map(([, key, value]) => [key, value]));
  const [startedAtMs, ended] = [parseRunTime(values.get('started') ?? '') ?? 0, values.get('ended')];
  const run = { ...name, trigger: values.get('trigger') ?? 'schedule', startedAtMs };
  if (ended === undefined) return { ...run, result: 'running', detail: '' };
  const [why = 'lost', status] = [values.get('Result'), values.get('ExecMainStatus')];
  const other = { 'exit-code': `it exited with ${status}`, signal: `it was terminated by signal ${status}` }[
    why
  ];
  // With cgroups v1, and through podman, a kill for memory looks like any other.
  const isKilled = (why === 'signal' && status === '9') || (why === 'exit-code' && status === '137');
  const cause = isKilled ? `, as when it runs out of memory. ${memoryAdvice}` : '';
  const [result, detail] = outcomes[why] ?? ['failed', `${other ?? `systemd reports "${why}"`}${cause}`];
  const hasRun = result === 'succeeded' || result === 'failed';
  const durationMs = startedAtMs === 0 ? 0 : Math.max(0, (parseRunTime(ended) ?? 0) - startedAtMs);
  return { ...run, result, detail, ...(hasRun && { durationMs }) };
}

/** The files that `render/task-recorder.ts` writes. */
export class RunFiles {
  readonly #directory: string;
  readonly #unsaved: string;

  constructor(directory: string, unsaved: string = unsavedRunsDirectory) {
    this.#directory = directory;
    this.#unsaved = unsaved;
  }

  /** Oldest first. */
  async list(): Promise<RecordedRun[]> {
    const runs: RecordedRun[] = [];
    const files = await Promise.all(
      [this.#directory, this.#unsaved].map((one) => readdir(one).catch(() => [])),
    );
    for (const file of new Set(files.flat())) {
      const [, service = '', task = '', id] = /^([^_.]+)_([^_.]+)\.(\w+)\.run$/.exec(file) ?? [];
      const run = id === undefined ? undefined : await this.read({ service, task, id });
      if (run !== undefined) runs.push(run);
    }
    return runs.sort((a, b) => a.startedAtMs - b.startedAtMs);
  }

  async read({ service, task, id }: RunName): Promise<RecordedRun | undefined> {
    // The unsaved part repeats a line that the disk has cut short.
    const parts = await this.#texts({ service, task }, `${id}.run`);
    return parts.length === 0 ? undefined : parseRun({ service, task, id }, parts.join('\n'));
  }

  /** If it is cut, its first line goes, which could begin in the middle of a secret. */
  async output(run: RunName): Promise<string> {
    // Both copies get all of it, until one has no more room.
    const [text = ''] = (await this.#texts(run, `${run.id}.out`)).sort((a, b) => b.length - a.length);
    if (Buffer.byteLength(text) <= taskOutputBytes) return text;
    return text.replace(/^.*/, `(earlier output isn't kept; the limit is ${taskOutputBytes / 1024} KiB)`);
  }

  /** Durable when it resolves. */
  async begin(
    run: RunName,
    trigger: 'rollout' | 'manual',
    at: number,
    args: readonly string[],
  ): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    if (args.length > 0)
      await writeFileAtomic(this.#path(run, `${run.id}.args`), args.map(shellWord).join(' '));
    await writeFileAtomic(this.#path(run, `${run.id}.run`), `trigger=${trigger}\nstarted=${at}\n`);
  }

  /** Ends a run that has no recorder. */
  end(run: RunName, why: 'lost' | 'canceled', at: number): Promise<void> {
    return appendFile(this.#path(run, `${run.id}.run`), `\nResult=${why}\nended=${at}\n`);
  }

  async remove(run: RunName): Promise<void> {
    for (const directory of [this.#directory, this.#unsaved])
      for (const ending of ['args', 'out', 'run'])
        await rm(this.#path(run, `${run.id}.${ending}`, directory), { force: true });
  }

  /** While a task is paused, its timer starts nothing. */
  async pause(task: TaskName, isPaused: boolean): Promise<void> {
    if (!isPaused) return rm(this.#path(task, 'paused'), { force: true });
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    await appendFile(this.#path(task, 'paused'), '');
  }

  /** A file on the disk and its namesake in memory, as far as they exist. */
  async #texts(task: TaskName, ending: string): Promise<string[]> {
    const saved = await readIfExists(this.#path(task, ending));
    const unsaved = await readIfExists(this.#path(task, ending, this.#unsaved));
    return [saved, unsaved].filter((text) => text !== undefined);
  }

  #path(task: TaskName, ending: string, directory: string = this.#directory): string {
    return join(directory, `${taskKey(task)}.${ending}`);
  }
}
