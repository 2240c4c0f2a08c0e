import { join } from 'node:path';
import {
  coded,
  type ManifestService,
  type ManifestTask,
  parseSchedule,
  sha256,
  weekdayNames,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { execLine } from '../container/exec-line.js';
import type { RenderedFile, RenderedStep, RenderedTask, RenderedTaskRunner } from '../model/rendered.js';
import { taskCommand } from '../model/task-arguments.js';
import {
  recorderUnit,
  sessionDirectory,
  type TaskName,
  taskKey,
  taskRuntimeDirectory,
  taskStep,
} from '../model/task-names.js';
import type { TemplateContext } from '../template/context.js';
import type { Renderer } from '../template/renderer.js';
import { taskRecorder } from './task-recorder.js';

/** Where and how the tasks of a service run. */
export interface TaskPlace extends RenderedTaskRunner {
  readonly service: { readonly name: string; readonly directory: string };
  readonly runsDirectory: string;
}

/** For a service without a container. The shell finds a command in the working directory or in PATH. */
export async function renderTaskRunner(
  { taskRunner }: ManifestService,
  renderer: Renderer,
  { supervisor }: TemplateContext,
): Promise<RenderedTaskRunner> {
  if (taskRunner === undefined || supervisor !== 'systemd')
    throw new StepError(coded('tasks-need-systemd', {}));
  const lines = (await renderer.text(taskRunner.settings, 'tasks.settings')).trimEnd();
  return {
    before: taskRunner.before,
    settings: (task) => [
      lines,
      `ExecStart=${execLine(taskCommand(task, ['/bin/sh', '-c', 'exec "$@"', 'task', ...task.command]))}`,
    ],
  };
}

/**
 * Puts the units of the tasks among a service's steps. Those that run before a rollout come first: until they have,
 * the others must keep the old version.
 */
export function renderTasks(
  tasks: readonly ManifestTask[],
  steps: readonly RenderedStep[],
  place: TaskPlace,
): { readonly steps: readonly RenderedStep[]; readonly tasks: readonly RenderedTask[] } {
  const script = join(place.service.directory, 'task.sh');
  const rendered = tasks
    .toSorted((a, b) => Number(a.version === undefined) - Number(b.version === undefined))
    .map((task) => renderTask(task, script, place));
  const added = [file('task', script, taskRecorder), ...rendered.flatMap((one) => one.steps)];
  const at = steps.findIndex(({ id }) => id === place.before);
  return { steps: steps.toSpliced(at, 0, ...added), tasks: rendered.map(({ task }) => task) };
}

function file(id: string, path: string, content: string): RenderedFile {
  return { type: 'file', id, path, content, mode: 0o644, notify: null };
}

function renderTask(
  task: ManifestTask,
  script: string,
  place: TaskPlace,
): { steps: RenderedStep[]; task: RenderedTask } {
  const { name, timeoutMs, version, oldVersionWorks, schedule, timeZone, nodes } = task;
  const named = { service: place.service.name, task: name };
  const [key, id] = [taskKey(named), taskStep(name)];
  const units: string[] = [];
  const unitFile = (step: string, unit: string, what: string, lines: readonly string[]) => {
    units.push(unit);
    const head = [
      '# Written by Shoal. Changes are overwritten.',
      '[Unit]',
      `Description=${what} ${name} of ${named.service} (Shoal)`,
    ];
    return file(
      step,
      `/etc/systemd/system/${unit}`,
      `${[...head, 'StartLimitIntervalSec=0', '', ...lines].join('\n')}\n`,
    );
  };
  const steps: RenderedStep[] = [
    unitFile(`${id}.recorder`, recorderUnit(named, ''), 'Record of the task', [
      '[Service]',
      'Type=oneshot',
      `ExecStart=${execLine(['/bin/sh', script, place.runsDirectory, key, task.input ? 'attached' : nodes])} %i`,
    ]),
    unitFile(id, `shoal-task-${key}.service`, 'Task', [
      '[Service]',
      'Type=oneshot',
      `TimeoutStartSec=${timeoutMs}ms`,
      'TimeoutStopSec=10',
      ...standardStreams(task, named),
      ...place.settings(task),
    ]),
  ];
  if (schedule !== undefined) {
    const times = calendarEvents(schedule, timeZone).map((event) => `OnCalendar=${event}`);
    // With new times, the same timer would catch up on those since its last run.
    const unit = `shoal-task-${key}-${sha256(times.join()).slice(0, 8)}.timer`;
    const lines = ['[Timer]', ...times, 'AccuracySec=1s', `Unit=${recorderUnit(named, 'schedule')}`];
    const missing = `this host doesn't know the time zone ${timeZone}. Install or update the package tzdata`;
    const words = [
      'sh',
      '-c',
      'test -f "/usr/share/zoneinfo/$0" || { echo "$1"; exit 1; }',
      timeZone,
      missing,
    ];
    steps.push(
      {
        ...unitFile(`${id}.timer`, unit, 'Schedule of the task', [
          ...lines,
          '',
          '[Install]',
          'WantedBy=timers.target',
        ]),
        ...(timeZone !== 'UTC' && { validate: { words, render: async () => words } }),
      },
      { type: 'unit', id: `${id}.schedule`, unit, enabled: true, state: 'started' },
    );
  }
  const rest = {
    ...(task.arguments && { arguments: true }),
    ...(task.input && { input: true }),
    ...(version && { version }),
    ...(schedule !== undefined && { scheduledOn: nodes }),
  };
  return { steps, task: { name, timeoutMs, oldVersionWorks, units, ...rest } };
}

function standardStreams(task: ManifestTask, name: TaskName): string[] {
  const [session, files] = [sessionDirectory(name), `${taskRuntimeDirectory}/${taskKey(name)}`];
  if (task.input)
    return [
      `StandardInput=file:${session}/in`,
      `StandardOutput=file:${session}/out`,
      `StandardError=file:${session}/err`,
      // The program must not see its input end while it handles the signal.
      'KillMode=mixed',
    ];
  return [
    ...(task.arguments ? [`StandardInput=file:${files}.args`] : []),
    `StandardOutput=file:${files}.pipe`,
    'StandardError=inherit',
  ];
}

/** A cron expression as calendar events of systemd.time(7). */
export function calendarEvents(text: string, timeZone: string): string[] {
  const schedule = parseSchedule(text);
  if (typeof schedule === 'string') throw new StepError(schedule);
  const list = (values: readonly number[], all: number) => (values.length === all ? '*' : values.join());
  const weekdays =
    schedule.weekdays.length === 7 ? '' : `${schedule.weekdays.map((day) => weekdayNames[day]).join()} `;
  const event = (names: string, days: string) =>
    `${names}*-${list(schedule.months, 12)}-${days} ${list(schedule.hours, 24)}:${list(schedule.minutes, 60)}:00 ${timeZone}`;
  const days = list(schedule.days, 31);
  return schedule.isEitherDay ? [event('', days), event(weekdays, '*')] : [event(weekdays, days)];
}
