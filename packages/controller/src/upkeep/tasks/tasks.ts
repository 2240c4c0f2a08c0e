import { randomBytes, randomUUID } from 'node:crypto';
import {
  meantOrKnown,
  messageOf,
  type NodeView,
  type OperationInput,
  type OperationOutput,
  type RequestBody,
  runsOn,
  ShoalError,
  scopeListHas,
  type TaskOutputPart,
  type TaskRunView,
  type TaskView,
  utcTime,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { chooseNode } from '../../fleet/nodes/choose-node.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { type ServiceTask, tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import { begunRun, mayBeRunning, type RunRecord, runView } from '../../fleet/tasks/run-record.js';
import type { TaskRuns } from '../../fleet/tasks/task-runs.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { exchangePart } from '../service-control/exchange-part.js';
import { checkRequest } from './check-request.js';
import { doubledRuns, scheduledTimes } from './missed-runs.js';
import { openProblems, type TaskCondition, taskConditions } from './task-conditions.js';

export interface TasksDeps {
  readonly taskRuns: TaskRuns;
  readonly nodes: Pick<Nodes, 'views' | 'ask' | 'connection' | 'has' | 'place'>;
  readonly rollouts: Pick<Rollouts, 'running'>;
  /** The newest last. */
  readonly revisionsInUse: (service?: string) => Promise<readonly RevisionContent[]>;
  readonly now: () => number;
}

/** The longest time between two runs: from one 29 February to the next. */
const longestPauseMs = 8 * 366 * 24 * 3_600_000;
const startTimeoutMs = 20_000;
const outputTimeoutMs = 5000;

/** Shows tasks and their runs, and runs them for operators. `reach`: the caller's scope. */
export class Tasks {
  readonly #deps: TasksDeps;

  constructor(deps: TasksDeps) {
    this.#deps = deps;
  }

  async list({ service }: OperationInput<'task.list'>, scope?: ResolvedScope): Promise<TaskView[]> {
    const at = this.#deps.now();
    const { tasks } = await this.#find(service, scope);
    return tasks.map((task) => {
      const { service, name, version, schedule = null, timeZone, nodes } = task;
      const [nextAt = null] = scheduledTimes(task, at, at + longestPauseMs);
      const [lastRun = null] = this.#views(this.#deps.taskRuns.of(service, name), task, scope);
      return {
        service,
        name,
        beforeRollout: version !== undefined,
        schedule,
        timeZone,
        nodes,
        nextAt,
        lastRun,
        ...(task.arguments && { takesArguments: true }),
        ...(task.input && { takesInput: true }),
      };
    });
  }

  /** Includes the runs of a removed task. @throws ShoalError `not_found` */
  async runs(
    { service, task: name, limit = 100 }: OperationInput<'task.runs'>,
    scope?: ResolvedScope,
  ): Promise<TaskRunView[]> {
    const { tasks } = await this.#find(service, scope);
    const groups = this.#deps.taskRuns
      .all()
      .filter(([run]) => run?.service === service && run.task === (name ?? run.task));
    if (groups.length === 0 && name !== undefined) named(tasks, service, name);
    const views = groups.flatMap((runs) =>
      this.#views(
        runs,
        tasks.find((task) => task.name === runs[0]?.task),
        scope,
      ),
    );
    return views.sort((a, b) => b.startedAt - a.startedAt).slice(0, limit);
  }

  /** @throws ShoalError `not_found` */
  async get(input: OperationInput<'task.get'>, scope?: ResolvedScope): Promise<OperationOutput<'task.get'>> {
    const { id, offset } = input;
    const run = this.#view(this.#record(input, scope));
    const output = await this.#deps.taskRuns.output(id);
    if (offset === undefined && run.result !== 'running') return { run, output };
    const part = await this.#liveOutput(run, offset).catch(() => undefined);
    return offset === undefined
      ? { run, output: part?.text ?? output }
      : { run, output, ...(part && { part }) };
  }

  /** The node is only asked while somebody looks, and nothing is stored. */
  async #liveOutput(
    { id, node, service, task }: TaskRunView,
    offset?: number,
  ): Promise<TaskOutputPart | undefined> {
    const taskOutput = { run: id, ...(offset !== undefined && { offset }) };
    const { output: text, nextOffset: next } = await this.#deps.nodes
      .ask(node)
      .action({ service, action: task, taskOutput }, outputTimeoutMs);
    return next === undefined ? undefined : { text, next };
  }

  /** @throws ShoalError `invalid_input`, `not_found`, `conflict`, `failed_precondition` */
  async run(input: OperationInput<'task.run'>, scope?: ResolvedScope): Promise<OperationOutput<'task.run'>> {
    const { service, task: name, node, arguments: args = [], terminal } = input;
    const { taskRuns, rollouts, now } = this.#deps;
    const { tasks, content } = await this.#find(service, scope);
    const placed = this.#placed(service, content, scope);
    const task = named(tasks, service, name);
    checkRequest(task, input);
    if (node !== undefined && !placed.some((one) => one.name === node))
      throw new ShoalError('node-service-unknown', `Node "${node}" doesn't run the service "${service}"`);
    const isOnEach = task.nodes === 'each';
    const chosen =
      node !== undefined ? [node] : isOnEach ? placed.map((one) => one.name) : [chooseNode(placed, service)];
    if (task.version !== undefined && rollouts.running.some(({ services }) => services?.includes(service)))
      throw new ShoalError('task-in-progress', `Task ${name} is part of rollouts, and one is in progress`);
    const begun = await taskRuns.queue.run(async () => {
      const at = now();
      const busy = taskRuns
        .of(service, name)
        .find((run) => mayBeRunning(run, at) && (!isOnEach || chosen.includes(run.node)));
      if (busy !== undefined)
        throw new ShoalError(
          'task-in-progress',
          `Task ${name} of ${service} has been running on ${busy.node} since ${utcTime(busy.startedAt)}`,
          {
            hint: `Wait for it: shoal task show ${service} ${busy.id} --follow`,
          },
        );
      const runs = chosen.map((on) => {
        const id = randomBytes(6).toString('hex');
        return begunRun(
          {
            id,
            service,
            task: name,
            node: on,
            trigger: 'manual',
            ...(args.length > 0 && { arguments: args }),
          },
          task.timeoutMs,
          at,
        );
      });
      for (const run of runs) await taskRuns.put(run);
      return runs;
    });
    const stream = task.input ? { stream: randomUUID() } : {};
    const started = await Promise.all(
      begun.map((run) => this.#start(run, { ...stream, ...(terminal && { terminal }) })),
    );
    return { runs: started.map((run) => this.#view(run)), ...stream };
  }

  /** Each part is checked like the start, so a caller who loses the right loses the task. @throws ShoalError like `run` */
  async stream(
    { service, id, ...part }: OperationInput<'task.stream'>,
    scope?: ResolvedScope,
  ): Promise<OperationOutput<'task.stream'>> {
    this.#placed(service, (await this.#find(service, scope)).content, scope);
    const { node, task } = this.#record({ service, id }, scope);
    const { progress, end } = await exchangePart(this.#deps.nodes.ask(node), { service, action: task }, part);
    if (progress) return progress;
    const run = this.#view(this.#record({ service, id }, scope));
    const unknown = {
      result: 'unknown',
      detail: end.error || "its node hasn't reported the end yet",
    } as const;
    return { result: { run: run.result === 'running' ? { ...run, ...unknown } : run, errors: end.output } };
  }

  /** Without an answer the node may have started it, so the run stays open. */
  async #start(
    run: RunRecord,
    attachment: Pick<RequestBody<'action'>, 'stream' | 'terminal'>,
  ): Promise<RunRecord> {
    const { taskRuns, nodes } = this.#deps;
    let refusal: string;
    try {
      const asked = nodes.ask(run.node).action(
        {
          service: run.service,
          action: run.task,
          taskRun: run.id,
          taskArguments: [...(run.arguments ?? [])],
          ...attachment,
        },
        startTimeoutMs,
      );
      refusal = (await asked.catch(() => undefined))?.error ?? '';
    } catch (thrown) {
      refusal = messageOf(thrown);
    }
    if (refusal === '') return run;
    const missed = { ...run, result: 'missed', detail: refusal } as const;
    await taskRuns.queue.run(() => taskRuns.put(missed));
    return missed;
  }

  /** @throws ShoalError `not_found`, `failed_precondition` */
  async resolve(
    input: OperationInput<'task.resolve'>,
    actor: Actor,
    scope?: ResolvedScope,
  ): Promise<TaskRunView> {
    const { taskRuns, now } = this.#deps;
    this.#placed(input.service, (await this.#find(input.service, scope)).content, scope);
    return taskRuns.queue.run(async () => {
      const run = this.#record(input, scope);
      if (mayBeRunning(run, now()))
        throw new ShoalError('task-not-unknown', `Run ${run.id} may still be in progress on ${run.node}`, {
          hint: `Wait until the node reports its end, or until ${utcTime(run.deadlineAt + 60_000)}, when its timeout has ended it.`,
        });
      if (this.#view(run).result !== 'unknown')
        throw new ShoalError('task-not-unknown', `The result of run ${run.id} is known: ${run.result}`);
      const next = {
        ...run,
        result: input.result,
        detail: `its result was unknown, and ${actor.name} has set it`,
        notedAt: now(),
      };
      await taskRuns.put(next);
      return this.#view(next);
    });
  }

  async conditions(): Promise<TaskCondition[]> {
    const { taskRuns, nodes, now } = this.#deps;
    const { tasks, content } = await this.#find(undefined, undefined);
    return taskConditions(
      // Whoever ran a task with input has seen how it ended.
      tasks
        .filter(({ input }) => !input)
        .flatMap(({ service, name, nodes: on }) => {
          const runs = taskRuns
            .of(service, name)
            .map((run) => ({ ...this.#view(run), notedAt: run.notedAt }));
          const isThere = ({ node }: TaskRunView) => {
            const [place, spec] = [nodes.place(node), content?.spec.services[service]];
            return on === 'one' || (place !== undefined && spec !== undefined && runsOn(spec, place));
          };
          return openProblems(runs.filter(isThere), on === 'each', now());
        }),
    );
  }

  /** The tasks of the newest revision in use. */
  async #find(
    service: string | undefined,
    scope: ResolvedScope | undefined,
  ): Promise<{ readonly tasks: ServiceTask[]; readonly content: RevisionContent | undefined }> {
    scope?.check({ service });
    const content = (await this.#deps.revisionsInUse(service)).at(-1);
    const hasRuns = () => this.#deps.taskRuns.all().some(([run]) => run?.service === service);
    if (service !== undefined && !Object.hasOwn(content?.spec.services ?? {}, service) && !hasRuns())
      throw new ShoalError('service-unknown', `There is no service "${service}"`, {
        hint: 'List them: shoal service ls',
      });
    const isWanted = (task: ServiceTask) =>
      task.service === (service ?? task.service) && scopeListHas(scope?.scope.services, task.service);
    return { tasks: content === undefined ? [] : tasksIn(content).filter(isWanted), content };
  }

  /** The nodes of a service. A task can change what they share, so all must be in the caller's scope. */
  #placed(
    service: string,
    content: RevisionContent | undefined,
    scope: ResolvedScope | undefined,
  ): NodeView[] {
    const spec = content?.spec.services[service];
    const nodes = this.#deps.nodes.views().filter((node) => spec !== undefined && runsOn(spec, node));
    for (const { name } of nodes) scope?.checkChange(name, service);
    return nodes;
  }

  #record({ service, id }: OperationInput<'task.get'>, scope: ResolvedScope | undefined): RunRecord {
    scope?.check({ service });
    const run = this.#deps.taskRuns.get(id);
    if (run?.service === service && isVisible(run, scope)) return run;
    throw new ShoalError('task-run-unknown', `Service "${service}" has no run "${id}"`, {
      hint: `List them: shoal task runs ${service}`,
    });
  }

  #view(run: RunRecord): TaskRunView {
    const { nodes, now } = this.#deps;
    return runView(
      run,
      now(),
      run.result === 'running' && nodes.has(run.node) && nodes.connection(run.node) !== null,
    );
  }

  #views(
    runs: readonly RunRecord[],
    task: ServiceTask | undefined,
    scope: ResolvedScope | undefined,
  ): TaskRunView[] {
    const doubled = doubledRuns(task?.nodes === 'one' ? runs : []);
    return runs
      .filter((run) => isVisible(run, scope))
      .map((run) => ({ ...this.#view(run), ...(doubled.has(run.id) && { doubled: true }) }));
  }
}

function isVisible({ node, service }: RunRecord, scope: ResolvedScope | undefined): boolean {
  return node === '' || (scope?.has(node, service) ?? true);
}

function named(tasks: readonly ServiceTask[], service: string, name: string): ServiceTask {
  const task = tasks.find((one) => one.name === name);
  if (task !== undefined) return task;
  throw new ShoalError(
    'task-unknown',
    `Service "${service}" has no task "${name}"${meantOrKnown(
      name,
      tasks.map((one) => one.name),
    )}`,
  );
}
