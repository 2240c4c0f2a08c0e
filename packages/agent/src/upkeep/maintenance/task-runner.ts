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
import { type TaskRecord, TaskRecords } from './task-record.js';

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
 * Runs the stages of the tasks that the controller asks for, side by side. The controller asks again on each connection,
 * which continues a task after a restart or reboot.
 */
export class TaskRunner {
  readonly #options: TaskRunnerOptions;
  readonly #records: TaskRecords;
  #current: readonly Current[] = [];
  #outputTimer: NodeJS.Timeout | undefined;

  constructor(options: TaskRunnerOptions) {
    this.#options = options;
    this.#records = new TaskRecords(options.dataDir, (id) =>
      this.#current.some(({ task }) => task.id === id),
    );
  }

  report(): NonNullable<NodeReport['tasks']> {
    const kinds = Object.keys(this.#options.handlers);
    const [first, ...others] = this.#current.map(({ task: { id, stage }, outcome, lines }) => ({
      id,
      stage,
      ...outcome,
      output: lines.join('\n'),
    }));
    return first === undefined ? { kinds } : { kinds, ...first, others };
  }

  /** Replaces the current tasks. An order with a task that isn't signed for this node is ignored. */
  receive(order: readonly SignedDocument__Output[], recipient: Recipient): void {
    const tasks = order.flatMap((signed) => this.#verify(signed, recipient) ?? []);
    if (tasks.length < order.length) return;
    const before = this.#current;
    this.#current = tasks.map(
      (task) =>
        before.find((one) => one.task.id === task.id && one.task.stage === task.stage) ?? {
          task,
          abort: new AbortController(),
          lines: [],
          outcome: { state: 'running', message: '' },
        },
    );
    const withdrawn = before.filter((one) => !this.#current.includes(one));
    const added = this.#current.filter((one) => !before.includes(one));
    for (const { abort } of withdrawn) abort.abort();
    for (const one of added) void this.#run(one);
    if (withdrawn.length + added.length > 0) this.#options.changed();
  }

  /** Doesn't wait for the handlers, because one of them may be what restarts this agent. */
  stop(): void {
    for (const { abort } of this.#current) abort.abort();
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
    const { handlers, checks } = this.#options;
    const { id, stage, silence, gate, handler: kind } = current.task;
    const handler = handlers[kind];
    if (handler === undefined) throw new StepError(`this agent can't do a task of kind ${kind}`);
    const record = await this.#records.open(id, stage === 'prepare');
    const context = this.#context(current, record);
    context.signal.throwIfAborted();
    if (stage === 'prepare') {
      const result = await handler.prepare(context);
      if (result !== undefined) return { state: 'unchanged', message: result.unchanged };
      context.signal.throwIfAborted();
      await record.save({ baseline: checks.baseline(context) });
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
