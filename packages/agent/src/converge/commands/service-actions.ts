import { rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  type ActionRequest__Output,
  type ActionResult,
  actionArguments,
  actionTimeoutMs,
  hasStream,
  isCopyAction,
  type Redactor,
  ShoalError,
} from '@shoal/common';
import { failureOf } from '../../host/command.js';
import type { HostAccess } from '../context/host-access.js';
import type { ServiceInForce } from '../model/state.js';
import type { StreamEnds } from '../model/stream-ends.js';
import type { NodeTasks } from '../tasks/node-tasks.js';
import { ActionStream } from './action-stream.js';

export interface ServiceActionsOptions {
  readonly host: Pick<HostAccess, 'run' | 'clock'>;
  readonly services: () => readonly Pick<ServiceInForce, 'name' | 'actions' | 'process'>[];
  readonly tasks: Pick<NodeTasks, 'startByHand' | 'runAttached' | 'liveOutput'>;
  readonly redactor: () => Redactor;
  /** Ends running commands. */
  readonly stopping: AbortSignal;
}

const longestLine = 1000;

/** Runs the actions and tasks that the services in force declare, and nothing else. */
export class ServiceActions {
  readonly #options: ServiceActionsOptions;
  readonly #busy = new Set<string>();
  readonly #streams = new Map<string, ActionStream>();

  constructor(options: ServiceActionsOptions) {
    this.#options = options;
  }

  /** One at a time for each service, and beside it one of each action with a stream. An error is part of the result. */
  async run(request: ActionRequest__Output): Promise<ActionResult> {
    const { id, service, action: task, taskRun, taskArguments, taskOutput } = request;
    if (taskOutput) {
      const run = { service, task, id: taskOutput.run };
      const part = await this.#options.tasks.liveOutput(run, taskOutput.offset).catch(() => undefined);
      return { id, ...(part && { output: part.text, nextOffset: part.next }) };
    }
    const { stream, part } = request;
    if (taskRun !== undefined && stream === undefined)
      return this.#options.tasks.startByHand({ service, task, id: taskRun }, taskArguments).then(
        () => ({ id }),
        (thrown: unknown) => ({ id, error: ShoalError.from(thrown).message }),
      );
    const key = `${service}/${task}/${stream}`;
    if (part) {
      const gone = { error: 'it was terminated, because its caller was away or the agent has restarted' };
      return { id, ...((await this.#streams.get(key)?.exchange(part)) ?? gone) };
    }
    // An export or a drill can take hours, and must not hold up a failover.
    const lock = stream === undefined && !isCopyAction(task) ? service : `${service}/${task}`;
    if (this.#busy.has(lock))
      return { id, ...(taskRun ? { error: 'the previous run is still in progress' } : { isBusy: true }) };
    this.#busy.add(lock);
    const run = (ends?: StreamEnds) =>
      (ends && taskRun ? this.#runTask(request, taskRun, ends) : this.#run(request, ends))
        .catch((thrown: unknown) => ({ error: ShoalError.from(thrown).message }))
        .finally(() => this.#busy.delete(lock));
    if (stream === undefined) return { id, ...(await run()) };
    const started = new ActionStream(run);
    this.#streams.set(key, started);
    void started.expired.then(() => this.#streams.delete(key));
    return { id };
  }

  async #runTask(request: ActionRequest__Output, id: string, ends: StreamEnds): Promise<ActionResult> {
    const { service, action: task, taskArguments: args, terminal } = request;
    return { output: await this.#options.tasks.runAttached({ service, task, id }, { args, terminal, ends }) };
  }

  async #run(request: ActionRequest__Output, ends: StreamEnds | undefined): Promise<ActionResult> {
    const { service, action: name, values, file, confirmed } = request;
    const { host, services, redactor, stopping } = this.#options;
    const inForce = services().find((one) => one.name === service);
    const action = inForce?.actions?.find((one) => one.name === name);
    if (inForce === undefined || action === undefined)
      return {
        error: `the node ${inForce === undefined ? `doesn't run ${service}` : `runs ${service} without this action`}`,
      };
    if (hasStream(action) !== (ends !== undefined))
      return { error: 'the node has another version of this action' };
    const upload = join(inForce.process.directory, ends ? `upload-${name}` : 'upload');
    const words = actionArguments(action, { values, file: file && upload, isConfirmed: confirmed });
    const timeoutMs = actionTimeoutMs(action);
    const begun = host.clock.elapsed();
    try {
      if (file !== undefined) await writeFile(upload, file, { mode: 0o600 });
      const result = await host.run([...action.command, ...words], {
        timeoutMs,
        signal: ends ? AbortSignal.any([stopping, ends.signal]) : stopping,
        ...(ends && action.input !== undefined && { input: ends.input }),
        ...(ends && action.output !== undefined && { output: ends.output }),
      });
      // By default, commands exit with 1 to say that a preview changed nothing.
      const isPreview =
        action.previews === true && !confirmed && result.code === (action.previewExitCode ?? 1);
      const failure = isPreview ? undefined : failureOf(basename(action.command[0] ?? ''), result, timeoutMs);
      const shown = (line: string) =>
        (action.revealsSecrets ? line : redactor().text(line)).slice(0, longestLine);
      const durationMs = Math.round(host.clock.elapsed() - begun);
      const output = result.lines.map(shown).join('\n');
      return {
        output,
        durationMs,
        error: failure ?? '',
        isPreview,
        ...(result.code !== null && { exitCode: result.code }),
      };
    } finally {
      await rm(upload, { force: true });
    }
  }
}
