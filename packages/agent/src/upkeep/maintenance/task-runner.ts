import {
  type HostTask,
  type Logger,
  type NodeReport,
  type SignedDocument__Output,
  verifyDocument,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { NodeIdentity } from '../../trust/enroll/stored-identity.js';
import type { ServiceChecks } from './service-checks.js';
import type { TaskContext, TaskHandler } from './task-handler.js';
import { TaskRecord } from './task-record.js';

/** How much output is reported, and how often at most. */
const keptLines = 20;
const longestLine = 200;
const outputEveryMs = 500;

type Recipient = Pick<NodeIdentity, 'node' | 'clusterId' | 'manifestPublicKeyPem'>;

export interface TaskRunnerOptions {
  readonly dataDir: string;
  /** By kind of maintenance. */
  readonly handlers: Readonly<Record<string, TaskHandler>>;
  readonly checks: Pick<
    ServiceChecks,
    'baseline' | 'balancers' | 'silence' | 'finishRequests' | 'handOver' | 'health' | 'compare'
  >;
  readonly logger: Logger;
  /** Removes secrets from a text. */
  redact(text: string): string;
  /** `report` returns something else now. */
  changed(): void;
}

interface Outcome {
  readonly state: 'running' | 'done' | 'unchanged' | 'skipped' | 'failed';
  readonly message: string;
}

/** A stage of a task in this process. */
interface Current {
  readonly task: HostTask;
  readonly abort: AbortController;
  readonly lines: string[];
  outcome: Outcome;
}

/**
 * Runs the stage of a task that the controller asks for. The controller asks again on each connection, which
 * continues the task after a restart or reboot.
 */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  #current: Current | undefined;
  #outputTimer: NodeJS.Timeout | undefined;

  constructor(options: TaskRunnerOptions) {
    this.#options = options;
  }

  report(): NonNullable<NodeReport['tasks']> {
    const kinds = Object.keys(this.#options.handlers);
    if (this.#current === undefined) return { kinds };
    const { task, outcome, lines } = this.#current;
    return { kinds, id: task.id, stage: task.stage, ...outcome, output: lines.join('\n') };
  }

  /** Replaces the current task; null: there is none. Tasks that aren't signed for this node are ignored. */
  receive(signed: SignedDocument__Output | null, recipient: Recipient): void {
    const task = signed === null ? undefined : this.#verify(signed, recipient);
    if (signed !== null && task === undefined) return;
    const present = this.#current?.task;
    if (task?.id === present?.id && task?.stage === present?.stage) return;
    this.stop();
    this.#current = task && {
      task,
      abort: new AbortController(),
      lines: [],
      outcome: { state: 'running', message: '' },
    };
    if (this.#current !== undefined) void this.#run(this.#current);
    this.#options.changed();
  }

  /** Doesn't wait for the handler, which may be what restarts this agent. */
  stop(): void {
    this.#current?.abort.abort();
    clearTimeout(this.#outputTimer);
    this.#outputTimer = undefined;
  }

  #verify(
    signed: SignedDocument__Output,
    { node, clusterId, manifestPublicKeyPem }: Recipient,
  ): HostTask | undefined {
    try {
      const task = verifyDocument<HostTask>(signed, manifestPublicKeyPem, 'task');
      if (task.kind === 'task' && task.node === node && task.clusterId === clusterId) return task;
      this.#options.logger.error('task refused: it is not meant for this node');
    } catch (error) {
      this.#options.logger.error({ err: error }, 'task refused');
    }
    return undefined;
  }

  async #run(current: Current): Promise<void> {
    try {
      this.#set(current, await this.#stage(current));
    } catch (thrown) {
      const { message, output } = StepError.of(thrown);
      if (output !== '') current.lines.splice(0, keptLines, this.#options.redact(output));
      this.#set(current, { state: 'failed', message });
    }
  }

  async #stage(current: Current): Promise<Outcome> {
    const { dataDir, handlers, checks } = this.#options;
    const { id, stage, silence, gate, handler: kind } = current.task;
    const handler = handlers[kind];
    if (handler === undefined) throw new StepError(`this agent can't do a task of kind ${kind}`);
    const record = await TaskRecord.open(dataDir, id, stage === 'prepare');
    const context = this.#context(current, record);
    context.signal.throwIfAborted();
    if (stage === 'prepare') {
      const result = await handler.prepare(context);
      if (result !== undefined) return { state: 'unchanged', message: result.unchanged };
      context.signal.throwIfAborted();
      await record.save({ baseline: checks.baseline() });
      return { state: 'done', message: '' };
    }
    if (stage === 'check') {
      const message = await checks.compare(record.current.baseline ?? {}, gate, silence !== 'none', context);
      await checks.health(context);
      await handler.passed?.(context);
      return { state: 'done', message };
    }
    if (silence !== 'none' && !record.current.hasBegun) {
      const busy = await checks.silence(context);
      if (busy.length > 0 && silence === 'required') {
        const message = `${busy.join(', ')} still got requests while drained; send them elsewhere, or allow downtime`;
        return { state: 'skipped', message };
      }
      const awaited = await checks.balancers(context);
      if (awaited !== undefined && silence === 'required')
        return {
          state: 'skipped',
          message: `${awaited}. Start or repair that node's agent, or allow downtime`,
        };
      await checks.finishRequests(context);
      const refusal = await checks.handOver(context, silence === 'preferred');
      if (refusal !== undefined) return { state: 'skipped', message: refusal };
      context.signal.throwIfAborted();
      await record.save({ hasBegun: true });
    }
    const message = await handler.work(context);
    await checks.health(context);
    return { state: 'done', message };
  }

  #context(current: Current, record: TaskRecord): TaskContext {
    const { id, params } = current.task;
    const { signal } = current.abort;
    return {
      id,
      params,
      signal,
      saved: (name) => record.current.values[name],
      save: async (values) => {
        signal.throwIfAborted();
        await record.save({ values: { ...record.current.values, ...values } });
      },
      progress: (message) => this.#set(current, { state: 'running', message }),
      output: (line) => this.#output(current, line),
    };
  }

  #output({ lines, abort }: Current, line: string): void {
    if (abort.signal.aborted) return;
    if (lines.push(this.#options.redact(line).slice(0, longestLine)) > keptLines) lines.shift();
    this.#outputTimer ??= setTimeout(() => {
      this.#outputTimer = undefined;
      this.#options.changed();
    }, outputEveryMs);
  }

  #set(current: Current, { state, message: text }: Outcome): void {
    const { logger, redact, changed } = this.#options;
    const { task, outcome, abort } = current;
    const message = redact(text);
    if (abort.signal.aborted || (state === outcome.state && message === outcome.message)) return;
    current.outcome = { state, message };
    logger[state === 'failed' ? 'error' : 'info'](
      { task: task.handler, stage: task.stage, state, detail: message },
      'maintenance',
    );
    changed();
  }
}
