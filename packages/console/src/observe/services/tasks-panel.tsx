import type { TaskRunView, TaskView } from '@shoal/common';
import { taskRunDetail, taskRunDuration, taskWhenWords } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../../data/api/operations.js';
import { absoluteTime } from '../../data/lib/time.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { FormDialog } from '../../ui/form-dialog.js';
import { LinesField } from '../../ui/lines-field.js';
import { ErrorNotice } from '../../ui/notice.js';
import { type Column, Table } from '../../ui/table.js';
import { RunBadge, TaskRunDialog } from './task-run-dialog.js';

const everyMs = 3000;

/** The tasks of a service and their last runs; nothing if it has neither. */
export function TasksPanel({ service }: { readonly service: string }): JSX.Element | null {
  const [starting, setStarting] = useState<TaskView>();
  const [argumentLines, setArgumentLines] = useState('');
  const [shown, setShown] = useState<string>();
  const [limit, setLimit] = useState(8);
  const mayRun = may(useRights().role, 'operator');
  const load = async (signal: AbortSignal) => ({
    ...(await call('task.list', { service }, signal)),
    ...(await call('task.runs', { service, limit }, signal)),
  });
  const { data, error } = usePoll(load, everyMs, [service, limit]);
  if (data === undefined || data.tasks.length + data.runs.length === 0)
    return error ? <ErrorNotice error={error} /> : null;
  const taskColumns: Column<TaskView>[] = [
    { heading: 'Task', kind: 'name', cell: ({ name }) => name },
    { heading: 'When', cell: taskWhenWords },
    { heading: 'Last run', cell: ({ lastRun }) => (lastRun ? <RunBadge run={lastRun} /> : 'never') },
    { heading: 'Next run', cell: ({ nextAt }) => (nextAt === null ? '–' : absoluteTime(nextAt)) },
  ];
  const runButton: Column<TaskView> = {
    heading: 'Actions',
    cell: (task) =>
      task.takesInput ? (
        <code>
          shoal task run {service} {task.name}
        </code>
      ) : (
        <button
          type="button"
          class="button"
          aria-label={`Run ${task.name}`}
          onClick={() => {
            setArgumentLines('');
            setStarting(task);
          }}
        >
          Run…
        </button>
      ),
  };
  const runColumns: Column<TaskRunView>[] = [
    { heading: 'Task', kind: 'name', cell: ({ task }) => task },
    { heading: 'Started', cell: ({ startedAt }) => absoluteTime(startedAt) },
    { heading: 'Node', cell: ({ node }) => node || '–' },
    { heading: 'By', cell: ({ trigger }) => trigger },
    { heading: 'Took', cell: taskRunDuration },
    {
      heading: 'Result',
      kind: 'text',
      cell: (run) => (
        <>
          <RunBadge run={run} /> {taskRunDetail(run)}
        </>
      ),
    },
    {
      heading: 'Output',
      cell: ({ id }) => (
        <button type="button" class="button" aria-label={`Show run ${id}`} onClick={() => setShown(id)}>
          Show
        </button>
      ),
    },
  ];
  const start = async (task: string) => {
    const args = argumentLines.split('\n').filter((line) => line !== '');
    const { runs } = await call('task.run', { service, task, ...(args.length > 0 && { arguments: args }) });
    setStarting(undefined);
    if (runs.length === 1) setShown(runs[0]?.id);
  };
  return (
    <>
      {data.tasks.length > 0 && (
        <section aria-labelledby="tasks">
          <h2 id="tasks" class="table-title">
            Tasks
          </h2>
          <Table
            caption={`Tasks of ${service}`}
            columns={mayRun ? [...taskColumns, runButton] : taskColumns}
            rows={data.tasks}
            rowKey={({ name }) => name}
          />
        </section>
      )}
      {data.runs.length > 0 && (
        <section aria-labelledby="task-runs">
          <h2 id="task-runs" class="table-title">
            Runs of tasks
          </h2>
          <Table
            caption={`Runs of the tasks of ${service}`}
            columns={runColumns}
            rows={data.runs}
            rowKey={({ id }) => id}
          />
          {data.runs.length === limit && limit < 200 && (
            <button type="button" class="button" onClick={() => setLimit(200)}>
              Show older runs
            </button>
          )}
        </section>
      )}
      {starting !== undefined && (
        <FormDialog
          title={`Run ${starting.name}`}
          action="Run"
          submit={() => start(starting.name)}
          onClose={() => setStarting(undefined)}
        >
          <p>
            It starts now, on {starting.nodes} node of {service}.
          </p>
          {starting.takesArguments && (
            <LinesField
              label="Arguments"
              secret
              hint="One on each line, without quotes. Others can see them, so enter no secrets."
              rows={4}
              value={argumentLines}
              onInput={setArgumentLines}
            />
          )}
        </FormDialog>
      )}
      {shown !== undefined && (
        <TaskRunDialog service={service} id={shown} onClose={() => setShown(undefined)} />
      )}
    </>
  );
}
