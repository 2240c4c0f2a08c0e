import { rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import {
  type ActionRequest__Output,
  type ActionResult,
  actionArguments,
  actionTimeoutMs,
  type Redactor,
  ShoalError,
} from '@shoal/common';
import { failureOf } from '../../host/command.js';
import type { HostAccess } from '../context/host-access.js';
import type { ServiceInForce } from '../model/state.js';
import type { NodeTasks } from '../tasks/node-tasks.js';

export interface ServiceActionsOptions {
  readonly host: Pick<HostAccess, 'run' | 'clock'>;
  readonly services: () => readonly Pick<ServiceInForce, 'name' | 'actions' | 'process'>[];
  readonly tasks: Pick<NodeTasks, 'startByHand' | 'liveOutput'>;
  readonly redactor: () => Redactor;
  /** Ends running commands. */
  readonly stopping: AbortSignal;
}

const longestLine = 1000;

/** Runs the actions and tasks that the services in force declare, and nothing else. */
export class ServiceActions {
  readonly #options: ServiceActionsOptions;
  readonly #busy = new Set<string>();

  constructor(options: ServiceActionsOptions) {
    this.#options = options;
  }

  /** One at a time for each service. An error is part of the result. */
  async run(request: ActionRequest__Output): Promise<ActionResult> {
    const { id, service, action: task, taskRun, taskArguments, taskOutput } = request;
    if (taskOutput) {
      const run = { service, task, id: taskOutput.run };
      const part = await this.#options.tasks.liveOutput(run, taskOutput.offset).catch(() => undefined);
      return { id, ...(part && { output: part.text, nextOffset: part.next }) };
    }
    if (taskRun !== undefined)
      return this.#options.tasks.startByHand({ service, task, id: taskRun }, taskArguments).then(
        () => ({ id }),
        (thrown: unknown) => ({ id, error: ShoalError.from(thrown).message }),
      );
    if (this.#busy.has(service)) return { id, isBusy: true };
    this.#busy.add(service);
    try {
      return { id, ...(await this.#run(request)) };
    } catch (thrown) {
      return { id, error: ShoalError.from(thrown).message };
    } finally {
      this.#busy.delete(service);
    }
  }

  async #run({
    service,
    action: name,
    values,
    file,
    confirmed,
  }: ActionRequest__Output): Promise<ActionResult> {
    const { host, services, redactor, stopping } = this.#options;
    const inForce = services().find((one) => one.name === service);
    const action = inForce?.actions?.find((one) => one.name === name);
    if (inForce === undefined || action === undefined)
      return {
        error: `the node ${inForce === undefined ? `doesn't run ${service}` : `runs ${service} without this action`}`,
      };
    const upload = join(inForce.process.directory, 'upload');
    const words = actionArguments(action, { values, file: file && upload, isConfirmed: confirmed });
    const timeoutMs = actionTimeoutMs(action);
    const begun = host.clock.elapsed();
    try {
      if (file !== undefined) await writeFile(upload, file, { mode: 0o600 });
      const result = await host.run([...action.command, ...words], { timeoutMs, signal: stopping });
      // Commands exit with 1 to say that a preview changed nothing.
      const isPreview = action.previews && !confirmed && result.code === 1;
      const failure = isPreview ? undefined : failureOf(basename(action.command[0] ?? ''), result, timeoutMs);
      const shown = (line: string) =>
        (action.revealsSecrets ? line : redactor().text(line)).slice(0, longestLine);
      const durationMs = Math.round(host.clock.elapsed() - begun);
      return { output: result.lines.map(shown).join('\n'), durationMs, error: failure ?? '' };
    } finally {
      await rm(upload, { force: true });
    }
  }
}
