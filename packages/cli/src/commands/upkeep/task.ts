import { setTimeout as pause } from 'node:timers/promises';
import {
  errorStatus,
  listed,
  type OperationOutput,
  type TaskRunView,
  taskRunDetail,
  taskRunDuration,
  taskWhenWords,
} from '@shoal/common';
import { Argument, type Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { formatTable } from '../../terminal/output/table.js';
import { ago, localTime, type Palette, printable } from '../../terminal/output/text.js';

/** `shoal task`. */
export function addTaskCommands(program: Command): void {
  const task = program
    .command('task')
    .description('Show and run the tasks of services, such as migrations and scheduled jobs');
  task.command('ls [service]').description('List tasks, with their last and next runs').action(action(list));
  task
    .command('runs <service> [task]')
    .description('List runs, newest first')
    .option('-n, --limit <count>', 'Show at most this many', positiveInteger, 20)
    .action(action(runs));
  task
    .command('show <service> <run>')
    .description('Show a run and its output')
    .option('-f, --follow', 'Wait for its end; exits with 7 unless it succeeds')
    .action(action(show));
  task
    .command('run <service> <task>')
    .description('Run a task now and wait for it; exits with 7 unless it succeeds')
    .option('--node <name>', 'Run it on this node (default: one or each, as the task says)')
    .option('--no-wait', "Don't wait for its end")
    .action(action(run));
  task
    .command('resolve <service> <run>')
    .addArgument(
      new Argument('<result>', 'With failed, the next rollout runs it again').choices([
        'succeeded',
        'failed',
      ]),
    )
    .description('Set the result of a run whose result is unknown')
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
    { heading: 'TASK', cell: ({ task }) => task },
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
  const { task, service, node, startedAt, id, durationMs } = one;
  const detail = taskRunDetail(one);
  return [
    output === '' ? '' : `${printable(output.trimEnd())}\n\n`,
    `Task ${task} of ${service}${node && ` on ${node}`}: ${resultText(one, paint)}`,
    durationMs === null ? '' : ` after ${taskRunDuration(one)}`,
    `${detail && `: ${printable(detail)}`} (run ${id}, ${localTime(startedAt)})\n`,
  ].join('');
}

/** Sets the exit code unless it has succeeded. */
function ended(context: CommandContext, service: string, id: string): Promise<OperationOutput<'task.get'>> {
  return context.withClient(async (client) => {
    for (; ; await pause(500)) {
      const found = await client.call('task.get', { service, id });
      if (found.run.result === 'running') continue;
      if (found.run.result !== 'succeeded') process.exitCode = errorStatus.step_failed.exit;
      return found;
    }
  });
}

async function show(
  context: CommandContext,
  service: string,
  id: string,
  { follow }: { readonly follow?: boolean },
): Promise<void> {
  const found = await (follow
    ? ended(context, service, id)
    : context.withClient((client) => client.call('task.get', { service, id })));
  context.show(found, () => runText(found, context.paint));
}

async function run(
  context: CommandContext,
  service: string,
  task: string,
  { node, wait }: { readonly node?: string; readonly wait: boolean },
): Promise<void> {
  const begun = await context.withClient((client) =>
    client.call('task.run', { service, task, ...(node && { node }) }),
  );
  if (!wait) return context.show(begun.runs, (all) => runsText(all, context.paint));
  context.progress(
    () =>
      `Running ${task} on ${listed(
        begun.runs.map((one) => one.node),
        5,
      )}. It continues if you press Ctrl-C.\n`,
  );
  const all: OperationOutput<'task.get'>[] = [];
  for (const { id } of begun.runs) all.push(await ended(context, service, id));
  context.show(all, () => all.map((one) => runText(one, context.paint)).join('\n'));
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
