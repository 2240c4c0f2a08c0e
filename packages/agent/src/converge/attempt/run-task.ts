import {
  coded,
  messageOf,
  type SealedResult__Output,
  sha256,
  type TaskVerdict__Output,
  taskVerdict,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { Interrupted, throwIfStopped } from '../context/signals.js';
import type { RenderedService, RenderedTask } from '../model/rendered.js';
import { taskStep } from '../model/task-names.js';
import type { RunName } from '../tasks/run-files.js';
import type { AttemptContext } from './attempt-context.js';
import { validateService } from './step-context.js';
import { tryTask } from './try-task.js';

const claimEveryMs = 1000;
const lookEveryMs = 250;
/** The events of a rollout are stored. Of a longer output, they get only the start and the end. */
const mostStreamedLines = 100;

/** By the outcome of a trial. */
const refusalCodes: Readonly<Record<string, 'trial-failed' | 'trial-broke-old'>> = {
  failed: 'trial-failed',
  'old-broken': 'trial-broke-old',
};

const linesOf = (output: string): string[] => output.split('\n').filter((line) => line !== '');

/**
 * Returns once a task has succeeded for the service's new version, on this node or another. An attempt starts it at
 * most once, also if it is resumed. Throws StepError, Superseded or Interrupted.
 */
export async function runBeforeRollout(
  task: RenderedTask,
  service: RenderedService,
  attempt: AttemptContext,
): Promise<void> {
  const { journal, host, progress, tasks } = attempt;
  const { name, version } = task;
  const before = host.state.current.services.find((one) => one.name === service.name);
  if (version === undefined || before?.tasks?.some((old) => old.name === name && old.version === version))
    return;
  const step = taskStep(name);
  const run = {
    service: service.name,
    task: name,
    id: sha256(`${journal.begin.id} ${service.name} ${name}`).slice(0, 12),
  };
  const isStarted = (await tasks.look(run)) !== undefined;
  // A program that can't run at all gets a clearer error here.
  if (!isStarted) await validateService(service, step, attempt);
  const answer = isStarted ? undefined : await claim(run, version, service, attempt);
  if (answer?.verdict === 'run' && answer.trial !== '')
    progress.event(service.name, step, answer.trial === 'passed' ? 'output' : 'warning', answer.text);
  if (answer?.verdict === 'run') await tasks.start(run, 'rollout');
  progress.event(
    service.name,
    step,
    'done',
    answer?.verdict === 'done' ? answer.text : await follow(run, attempt),
  );
  const oldVersionWorks = task.oldVersionWorks && answer?.trial !== 'old-broken';
  if (before !== undefined && !oldVersionWorks && !answer?.isOutdated)
    await journal.append({ kind: 'migrated', service: service.name, step });
}

async function claim(
  run: RunName,
  version: string,
  service: RenderedService,
  attempt: AttemptContext,
): Promise<TaskVerdict__Output> {
  const { host, signals, progress, tasks } = attempt;
  let trial: SealedResult__Output | null = null;
  for (let shown = ''; ;) {
    // The controller must learn that a trial is over, because it holds the copies.
    if (trial?.outcome !== 'canceled') throwIfStopped(signals);
    const answer: TaskVerdict__Output = await tasks
      .claim({ ...run, version, trial })
      .catch((thrown: unknown) => taskVerdict('wait', messageOf(thrown)));
    if (trial?.outcome === 'canceled') throwIfStopped(signals);
    if (answer.verdict === 'try') {
      trial = await tryTask(run.task, service, answer.copies, attempt);
      continue;
    }
    if (answer.verdict === 'refused') {
      const code = refusalCodes[answer.trial] ?? 'task-refused';
      throw new StepError(coded(code, { detail: answer.text }), linesOf(answer.output));
    }
    if (answer.verdict !== 'wait') return answer;
    if (answer.text !== shown)
      progress.event(run.service, taskStep(run.task), 'started', `waiting: ${answer.text}`);
    shown = answer.text;
    await host.clock.sleep(claimEveryMs, signals.wakes);
  }
}

/** Another revision has to wait: a migration must not be cut short. */
async function follow(name: RunName, attempt: AttemptContext): Promise<string> {
  const { host, signals, progress, tasks } = attempt;
  const step = taskStep(name.task);
  progress.event(name.service, step, 'started', `running the task ${name.task}`, { code: 'task-run' });
  const stream = streamOutput(name, attempt);
  let run = await tasks.look(name);
  while (run?.result === 'running') {
    if (signals.stopping.aborted) throw new Interrupted();
    await stream();
    await host.clock.sleep(lookEveryMs, signals.stopping);
    run = await tasks.look(name);
  }
  if (run === undefined) throw new StepError(coded('task-record-deleted', { task: name.task }));
  // The rollout depends on it, so it must arrive before this node's result.
  await tasks.report(run);
  const lines = linesOf(await tasks.output(name));
  if (run.result === 'unknown')
    throw new StepError(
      coded('task-result-unknown', {
        task: name.task,
        detail: run.detail,
        service: name.service,
        run: name.id,
      }),
    );
  if (run.result !== 'succeeded')
    throw new StepError(
      coded('task-failed', { task: name.task, detail: run.detail }),
      await keptLines(name, attempt, lines),
    );
  if (!(await stream()))
    for (const line of lines.slice(-20)) progress.event(name.service, step, 'output', line);
  return `the task ${name.task} succeeded in ${((run.durationMs ?? 0) / 1000).toFixed(1)} s`;
}

/** All that the node still has, because the error may be before the `recorded` end. */
async function keptLines(name: RunName, { tasks }: AttemptContext, recorded: string[]): Promise<string[]> {
  let text = '';
  for (let offset = 0; ;) {
    const part = await tasks.liveOutput(name, offset);
    if (part === undefined || part.next <= offset) return text === '' ? recorded : linesOf(text);
    [text, offset] = [text + part.text, part.next];
  }
}

/** Returns a function that reports a run's new lines, and resolves with whether none are left out. */
function streamOutput(name: RunName, attempt: AttemptContext): () => Promise<boolean> {
  let [offset, count] = [0, 0];
  return async () => {
    const part = count > mostStreamedLines ? undefined : await attempt.tasks.liveOutput(name, offset);
    if (part === undefined) return false;
    const lines = linesOf(part.text);
    [offset, count] = [part.next, count + lines.length];
    if (count > mostStreamedLines) return false;
    for (const line of lines)
      attempt.progress.event(name.service, taskStep(name.task), 'output', line.slice(0, 1000));
    return true;
  };
}
