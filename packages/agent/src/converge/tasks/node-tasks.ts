import {
  type Logger,
  SerialQueue,
  type TaskClaim__Output,
  type TaskOutputPart,
  type TaskVerdict__Output,
  taskVerdict,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { showActivity } from '../../supervise/systemctl.js';
import type { HostAccess } from '../context/host-access.js';
import type { TaskController } from '../context/task-controller.js';
import type { Encryption } from '../model/encryption.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedTask } from '../model/rendered.js';
import { isStopped } from '../model/state.js';
import type { StreamEnds } from '../model/stream-ends.js';
import { inputHeader, type Terminal } from '../model/task-arguments.js';
import {
  liveOutputDirectory,
  recorderUnit,
  sessionDirectory,
  type TaskName,
  taskKey,
} from '../model/task-names.js';
import { LiveOutput } from './live-output.js';
import { type RecordedRun, RunFiles, type RunName } from './run-files.js';
import { markChosen } from './task-node.js';
import { withSession } from './task-session.js';
import { TaskTurn, turnIntervalMs } from './task-turn.js';

export interface NodeTasksOptions {
  readonly host: Pick<HostAccess, 'run' | 'clock' | 'state' | 'paths'>;
  readonly secrets: Encryption;
  readonly facts: () => TemplateFacts;
  /** Absent without a cluster. */
  readonly controller: TaskController | undefined;
  readonly stopping: AbortSignal;
  readonly logger: Logger;
}

/** What the caller of a task with input brings. */
export interface Attachment {
  readonly args: readonly string[];
  readonly terminal: Terminal | null | undefined;
  readonly ends: StreamEnds;
}

/** The time between two looks at a run whose caller waits, ms. */
const attachedIntervalMs = 200;
/** The shortest time between two looks at the turns, however often the members change. */
const leastIntervalMs = 200;
/** How many runs of a task wait for the controller. */
const mostWaiting = 200;

/** The tasks of this host: starts runs, tells timers whose turn it is, and reports runs to the controller. */
export class NodeTasks {
  readonly #options: NodeTasksOptions;
  readonly #files: RunFiles;
  readonly #live = new LiveOutput(liveOutputDirectory);
  /** A run that is being started must not look lost. */
  readonly #queue = new SerialQueue();
  /** The result that the controller has, by id. */
  readonly #reported = new Map<string, string>();
  #turns = new Map<string, TaskTurn>();
  #factsChanged = new AbortController();
  #loops: Promise<unknown> | undefined;

  constructor(options: NodeTasksOptions) {
    this.#options = options;
    this.#files = new RunFiles(options.host.paths.taskRuns);
  }

  /** Call it when the services in force may have changed. A host that never had tasks does nothing. */
  watch(): void {
    if (this.#inForce().length > 0) this.#beginLoops();
  }

  /** Members have changed, so another node may be about to take a turn over. */
  factsChanged(): void {
    this.#factsChanged.abort();
  }

  /** Resolves once the agent is stopping and others can take over. */
  async ended(): Promise<void> {
    this.#factsChanged.abort();
    await this.#loops;
    for (const task of this.#loops ? this.#inForce() : []) await markChosen(task, false).catch(() => {});
  }

  /** Without a controller, this host is the whole cluster. */
  async claim(claim: TaskClaim__Output): Promise<TaskVerdict__Output> {
    return (await this.#options.controller?.claim(claim)) ?? taskVerdict('run');
  }

  /** Starts a task in force for an operator. Throws StepError. */
  async startByHand(run: RunName, args: readonly string[]): Promise<void> {
    this.#require(run, args, false);
    await this.start(run, 'manual', args);
  }

  /** Runs a task with input to its end, and reports that. Resolves with its last error output. Throws StepError. */
  async runAttached(run: RunName, { args, terminal, ends }: Attachment): Promise<string> {
    const { host, stopping } = this.#options;
    const session = { header: inputHeader(args, terminal), ends, command: host.run };
    try {
      this.#require(run, args, true);
      return await withSession(sessionDirectory(run), session, async () => {
        await this.start(run, 'manual');
        // Asking systemd each time would cost more than the task.
        while ((await this.#files.read(run))?.result === 'running') {
          if (stopping.aborted) throw new StepError('the agent is stopping');
          await host.clock.sleep(attachedIntervalMs, stopping);
        }
      });
    } catch (thrown) {
      // The controller has been told that it started.
      if ((await this.#files.read(run)) === undefined) await this.#recordCanceled(run);
      throw thrown;
    } finally {
      const ended = await this.#files.read(run);
      if (ended !== undefined) await this.report(ended);
    }
  }

  async #recordCanceled(run: RunName): Promise<void> {
    const now = this.#options.host.clock.now();
    this.#beginLoops();
    await this.#files.begin(run, 'manual', now, []);
    await this.#files.end(run, 'canceled', now);
  }

  #require(run: RunName, args: readonly string[], hasInput: boolean): void {
    const task = this.#inForce().find((one) => taskKey(one) === taskKey(run));
    if (task === undefined)
      throw new StepError(`the node runs ${run.service} without this task, or not at all`);
    if (args.length > 0 && !task.arguments)
      throw new StepError('the node runs a revision in which this task takes no arguments');
    if (hasInput !== (task.input ?? false))
      throw new StepError(
        `the node runs a revision in which this task ${hasInput ? 'takes no' : 'needs'} input`,
      );
  }

  /** The run is on disk first, so that it can't be forgotten. */
  start(run: RunName, trigger: 'rollout' | 'manual', args: readonly string[] = []): Promise<void> {
    const { clock, run: command } = this.#options.host;
    this.#beginLoops();
    return this.#queue.run(async () => {
      await this.#files.begin(run, trigger, clock.now(), args);
      const unit = recorderUnit(run, run.id);
      const { code } = await command(['systemctl', 'start', '--no-block', '--', unit], { timeoutMs: 60_000 });
      if (code !== 0 && code !== null) await this.#files.end(run, 'canceled', clock.now());
    });
  }

  /** Undefined if it wasn't started. */
  look(run: RunName): Promise<RecordedRun | undefined> {
    this.#beginLoops();
    return this.#settle(run, false);
  }

  /** Without secrets. */
  async output(run: RunName): Promise<string> {
    return this.#options.secrets.redactor.text(await this.#files.output(run));
  }

  /** The lines after a byte offset, by default the last ones, without secrets. Undefined if they aren't kept. */
  async liveOutput(run: RunName, offset: number | undefined): Promise<TaskOutputPart | undefined> {
    const hasEnded = (await this.#files.read(run))?.result !== 'running';
    const part = await this.#live.read(run, offset, hasEnded);
    return part && { ...part, text: this.#options.secrets.redactor.text(part.text) };
  }

  /** Resolves with whether the controller has the run as it is now. */
  async report(run: RecordedRun): Promise<boolean> {
    const { controller } = this.#options;
    if (this.#reported.get(run.id) === run.result) return true;
    const { timeoutMs = 0 } = this.#inForce().find((task) => taskKey(task) === taskKey(run)) ?? {};
    const output = run.result === 'running' ? '' : await this.output(run);
    if (controller === undefined) this.#log(run, output);
    else if (!(await controller.report({ ...run, output, timeoutMs }).catch(() => undefined))) return false;
    this.#reported.set(run.id, run.result);
    return true;
  }

  #log({ service, task, result, detail }: RecordedRun, output: string): void {
    const level = result === 'running' || result === 'succeeded' ? 'info' : 'warn';
    this.#options.logger[level]({ service, task, detail, output }, `task ${result}`);
  }

  #inForce(): (RenderedTask & TaskName)[] {
    return this.#options.host.state.current.services.flatMap(({ name: service, tasks = [] }) =>
      tasks.map((task) => ({ ...task, service, task: task.name })),
    );
  }

  /** Turns have a loop of their own, so that a slow controller can't delay them. */
  #beginLoops(): void {
    const { host, stopping } = this.#options;
    this.#loops ??= Promise.all([
      this.#repeat(
        () => this.#markTurns(),
        () => this.#awaitTurns(),
      ),
      this.#repeat(
        () => this.#collect(),
        () => host.clock.sleep(turnIntervalMs, stopping),
      ),
    ]);
  }

  async #awaitTurns(): Promise<void> {
    const { host, stopping } = this.#options;
    const ms = Math.min(turnIntervalMs, ...[...this.#turns.values()].map(({ againInMs }) => againInMs));
    await Promise.all([
      host.clock.sleep(ms, this.#factsChanged.signal),
      host.clock.sleep(leastIntervalMs, stopping),
    ]);
  }

  async #repeat(work: () => Promise<void>, pause: () => Promise<void>): Promise<void> {
    const { stopping, logger } = this.#options;
    while (!stopping.aborted) {
      await work().catch((err: unknown) => logger.warn({ err }, 'tasks could not be checked'));
      if (!stopping.aborted) await pause();
    }
  }

  async #markTurns(): Promise<void> {
    const { host, facts } = this.#options;
    if (this.#factsChanged.signal.aborted) this.#factsChanged = new AbortController();
    const [tasks, former] = [this.#inForce(), this.#turns];
    this.#turns = new Map(
      tasks
        .filter(({ scheduledOn }) => scheduledOn === 'one')
        .map((task) => [taskKey(task), former.get(taskKey(task)) ?? new TaskTurn(task, host.clock)]),
    );
    for (const [key, { task }] of former) if (!this.#turns.has(key)) await markChosen(task, false);
    for (const task of tasks) {
      const turn = this.#turns.get(taskKey(task));
      if (turn !== undefined) await markChosen(task, turn.look(facts()));
      if (task.scheduledOn) await this.#files.pause(task, isStopped(task.service, host.state.current));
    }
  }

  async #collect(): Promise<void> {
    const runs = await this.#files.list();
    await this.#live.prune(
      runs.filter(({ result }) => result === 'running'),
      this.#options.host.clock.now(),
    );
    let isReachable = true;
    for (const [index, listed] of runs.entries()) {
      const later = runs.slice(index + 1).filter((other) => taskKey(other) === taskKey(listed));
      const isFollowed = later.some(({ trigger }) => trigger === listed.trigger);
      const run =
        listed.result === 'running'
          ? await this.#settle(listed, isFollowed && listed.trigger === 'schedule')
          : listed;
      if (run === undefined) continue;
      isReachable &&= await this.report(run);
      // An attempt that is resumed must find its run, or it would start another.
      if (run.result === 'running' || (run.trigger === 'rollout' && !isFollowed)) continue;
      if (!isReachable && later.length < mostWaiting) continue;
      // On a read-only disk, the later runs must still be reported.
      await this.#files.remove(run).then(
        () => this.#reported.delete(run.id),
        (err: unknown) => this.#options.logger.warn({ err }, "a run's record could not be removed"),
      );
    }
  }

  /** Ends a run whose recorder is gone. `isReplaced`: its unit has been started again since. */
  #settle(name: RunName, isReplaced: boolean): Promise<RecordedRun | undefined> {
    const { run: command, clock } = this.#options.host;
    return this.#queue.run(async () => {
      const run = await this.#files.read(name);
      if (run?.result !== 'running') return run;
      const unit = recorderUnit(run, run.trigger === 'schedule' ? 'schedule' : run.id);
      if (!isReplaced && (await isBusy(command, unit))) return run;
      // It may have ended meanwhile.
      if ((await this.#files.read(name))?.result === 'running')
        await this.#files.end(name, 'lost', clock.now());
      return this.#files.read(name);
    });
  }
}

/** A unit whose start is queued, such as during a boot, is still inactive. */
async function isBusy(run: HostAccess['run'], unit: string): Promise<boolean> {
  const isActive = async () => !['inactive', 'failed'].includes((await showActivity(run, unit)).active);
  if (await isActive()) return true;
  const { code, lines } = await run(['systemctl', 'show', '-p', 'Job', '--', unit], { timeoutMs: 20_000 });
  return code !== 0 || /^Job=\d/.test(lines[0] ?? '') || (await isActive());
}
