import {
  errorStatus,
  listed,
  type OperationInput,
  type OperationOutput,
  ShoalError,
  type TaskRunView,
  taskRunDetail,
  taskRunDuration,
  taskRunTitle,
  taskWhenWords,
} from '@shoal/common';
import { Argument, type Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { attachTask, pipedInput } from '../../tasks/actions/attach-task.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime, type Palette, printable } from '../../terminal/output/text.js';
import { followTask } from './follow-task.js';

/** `shoal task`. */
export function addTaskCommands(program: Command): void {
  const task = program
    .command('task')
    .description('Show and run the tasks of services, such as migrations and scheduled jobs');
  task
    .command('ls')
    .argument('[service]', 'List only the tasks of this service')
    .description('List tasks, with their last and next runs')
    .action(action(list));
  task
    .command('runs')
    .argument('<service>', 'The name of the service')
    .argument('[task]', 'List only the runs of this task')
    .description('List runs, newest first')
    .option('-n, --limit <count>', 'Show at most this many', positiveInteger, 20)
    .action(action(runs));
  task
    .command('show')
    .argument('<service>', 'The name of the service')
    .argument('<run>', 'The id of the run, from "shoal task runs"')
    .description('Show a run and its output')
    .option('-f, --follow', 'Stream its output until it ends; exits with 7 unless it succeeds')
    .action(action(show));
  task
    .command('run')
    .argument('<service>', 'The name of the service')
    .argument('<task>', 'The name of the task, from "shoal task ls"')
    .argument(
      '[arguments...]',
      'Arguments to append to the task\'s command. Put -- before them. The task needs "arguments: true" in the spec',
    )
    .description(
      'Run a task now and stream its output; exits with 7 unless it succeeds. A task with "input: true" gets your terminal or pipes',
    )
    .option(
      '--node <name>',
      'Run the task on this node (default: on one node or on each, as set in the spec)',
    )
    .option('--no-wait', "Don't wait for the task to finish")
    .action(action(run));
  task
    .command('resolve')
    .argument('<service>', 'The name of the service')
    .argument('<run>', 'The id of the run, from "shoal task runs"')
    .addArgument(
      new Argument(
        '<result>',
        'What really happened. With failed, the next rollout runs the task again',
      ).choices(['succeeded', 'failed']),
    )
    .description('Record whether a run succeeded, if Shoal could not find out')
    .action(action(resolve));
}

function resultText({ result }: TaskRunView, paint: Palette): string {
  return (result === 'succeeded' ? paint.good : result === 'running' ? paint.bold : paint.bad)(result);
}

async function list(context: CommandContext, service: string | undefined): Promise<void> {
  const { tasks } = await context.withClient((client) =>
    client.call('task.list', service ? { service } : {}),
  );
  context.show(tasks, () =>
    tasks.length === 0
      ? 'No tasks. A service declares them under "tasks" in the spec.\n'
      : formatTable(tasks, [
          { heading: 'SERVICE', cell: (task) => task.service },
          { heading: 'TASK', cell: ({ name }) => name },
          { heading: 'WHEN', cell: (task) => printable(taskWhenWords(task)) },
          {
            heading: 'LAST RUN',
            cell: ({ lastRun: last }) =>
              last ? `${resultText(last, context.paint)}, ${ago(last.startedAt)}` : '-',
          },
          { heading: 'NEXT RUN', cell: ({ nextAt }) => (nextAt === null ? '-' : localTime(nextAt)) },
        ]),
  );
}

function runsText(all: readonly TaskRunView[], paint: Palette): string {
  return formatTable(all, [
    { heading: 'RUN', cell: ({ id }) => id },
    { heading: 'TASK', cell: (one) => printable(taskRunTitle(one, 40)) },
    { heading: 'NODE', cell: ({ node }) => node || '-' },
    { heading: 'BY', cell: ({ trigger }) => trigger },
    { heading: 'STARTED', cell: ({ startedAt }) => localTime(startedAt) },
    { heading: 'TOOK', cell: taskRunDuration, right: true },
    {
      heading: 'RESULT',
      cell: (one) => [resultText(one, paint), printable(taskRunDetail(one))].filter(Boolean).join(': '),
    },
  ]);
}

async function runs(
  context: CommandContext,
  service: string,
  task: string | undefined,
  { limit }: { readonly limit: number },
): Promise<void> {
  const found = await context.withClient((client) =>
    client.call('task.runs', { service, limit, ...(task && { task }) }),
  );
  context.show(found.runs, (all) => runsText(all, context.paint));
}

function runText({ run: one, output }: OperationOutput<'task.get'>, paint: Palette): string {
  const { service, node, startedAt, id, durationMs } = one;
  const detail = taskRunDetail(one);
  return [
    output === '' ? '' : `${printable(output.trimEnd())}\n\n`,
    `Task ${printable(taskRunTitle(one))} of ${service}${node && ` on ${node}`}: ${resultText(one, paint)}`,
    durationMs === null ? '' : ` after ${taskRunDuration(one)}`,
    `${detail && `: ${printable(detail)}`} (run ${id}, ${localTime(startedAt)})\n`,
  ].join('');
}

/** Prints output and result, unless JSON is wanted. Sets the exit code unless it has succeeded. */
async function followRun(
  context: CommandContext,
  client: ControllerClient,
  { service, id }: Pick<TaskRunView, 'service' | 'id'>,
  prefix = '',
): Promise<OperationOutput<'task.get'>> {
  let separator = '';
  const print = (text: string) => {
    if (context.json || text === '') return;
    const lines = printable(text).replace(/\n$/, '').split('\n');
    context.print(lines.map((line) => `${prefix}${line}\n`).join(''));
    separator = prefix === '' ? '\n' : '';
  };
  const found = await followTask((more) => client.call('task.get', { service, id, ...more }), print);
  if (found.run.result !== 'succeeded') process.exitCode = errorStatus.step_failed.exit;
  if (!context.json) context.print(separator + runText({ ...found, output: '' }, context.paint));
  return found;
}

async function show(
  context: CommandContext,
  service: string,
  id: string,
  { follow }: { readonly follow?: boolean },
): Promise<void> {
  const found = await context.withClient((client) =>
    follow ? followRun(context, client, { service, id }) : client.call('task.get', { service, id }),
  );
  context.show(found, () => (follow ? '' : runText(found, context.paint)));
}

async function run(
  context: CommandContext,
  service: string,
  task: string,
  args: readonly string[],
  { node, wait }: { readonly node?: string; readonly wait: boolean },
): Promise<void> {
  const request = { service, task, ...(node && { node }), ...(args.length > 0 && { arguments: args }) };
  const { tasks } = await context.withClient((client) => client.call('task.list', { service }));
  const declared = tasks.find(({ name }) => name === task);
  if (declared?.takesInput) return runWithInput(context, request, wait);
  if (declared !== undefined) await refuseInput(context, request);
  const begun = await context.withClient((client) => client.call('task.run', request));
  if (!wait) return context.show(begun.runs, (all) => runsText(all, context.paint));
  context.progress(
    () =>
      `Running ${task} on ${listed(
        begun.runs.map((one) => one.node),
        5,
      )}. It continues if you press Ctrl-C.\n`,
  );
  const prefix = (one: TaskRunView) => (begun.runs.length > 1 ? `${one.node}: ` : '');
  const all = await context.withClient((client) =>
    Promise.all(begun.runs.map((one) => followRun(context, client, one, prefix(one)))),
  );
  context.show(all, () => '');
}

/** Standard output is the task's alone, so that it can be saved. */
async function runWithInput(
  context: CommandContext,
  request: OperationInput<'task.run'>,
  wait: boolean,
): Promise<void> {
  if (!wait)
    throw new ShoalError(
      'task-input-invalid',
      `Task ${request.task} takes input, so it can't run with --no-wait`,
    );
  const onStart = ({ task, node }: TaskRunView) =>
    context.progress(() => `Running ${task} on ${node}. It ends if this command ends.\n`);
  const { run, errors } = await context.withClient((client) =>
    attachTask(client, request, { signal: context.interrupted, onStart }),
  );
  if (run.result !== 'succeeded') process.exitCode = errorStatus.step_failed.exit;
  if (context.json) context.note(JSON.stringify({ run, errors }));
  else context.progress((paint) => runText({ run, output: errors }, paint));
}

async function refuseInput(
  context: CommandContext,
  { service, task }: OperationInput<'task.run'>,
): Promise<void> {
  const [input, problem] = [await pipedInput(), `Task ${task} of ${service} takes no input`];
  if (input === 'inherited') context.progress(() => `${problem}, so standard input is ignored.\n`);
  if (input !== 'given') return;
  throw new ShoalError('task-input-invalid', `${problem}, so it wasn't started`, {
    hint: 'To pass your input on, give the task "input: true" in the spec.',
  });
}

async function resolve(
  context: CommandContext,
  service: string,
  id: string,
  result: 'succeeded' | 'failed',
): Promise<void> {
  const one = await context.withClient((client) => client.call('task.resolve', { service, id, result }));
  const next = one.trigger === 'rollout' ? ' To continue its rollout: shoal rollout retry' : '';
  context.show(one, () => `Run ${id} now counts as ${result}.${next}\n`);
}
