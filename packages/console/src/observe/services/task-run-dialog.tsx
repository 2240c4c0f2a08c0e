import type { TaskRunView } from '@shoal/common';
import { taskRunDetail, taskRunDuration, taskRunTitle } from '@shoal/common/words';
import type { JSX } from 'preact';
import { call } from '../../data/api/operations.js';
import { absoluteTime } from '../../data/lib/time.js';
import { usePoll } from '../../data/lib/use-poll.js';
import { useRequest } from '../../data/lib/use-request.js';
import { may } from '../../data/state/roles.js';
import { useRights } from '../../data/state/session.js';
import { Dialog, DoneButton } from '../../ui/dialog.js';
import { ErrorNotice } from '../../ui/notice.js';
import { Badge, type Look, look } from '../../ui/status.js';

const looks: Readonly<Record<TaskRunView['result'], Look>> = {
  running: look('busy', 'sync', 'running', 'It is in progress'),
  succeeded: look('good', 'check', 'succeeded', 'It exited with 0'),
  failed: look('bad', 'cross', 'failed', 'It exited with an error, or was terminated'),
  missed: look('warn', 'minus', 'missed', 'It didn’t start'),
  unknown: look('warn', 'alert', 'unknown', 'It started, but its end wasn’t seen'),
};

/** The result of a task's run. */
export function RunBadge({ run }: { readonly run: TaskRunView }): JSX.Element {
  return <Badge shown={looks[run.result]} />;
}

interface RunProps {
  readonly service: string;
  readonly id: string;
  readonly onClose: () => void;
}

/** Follows a run and shows its output. An operator can set an unknown result. */
export function TaskRunDialog({ service, id, onClose }: RunProps): JSX.Element {
  const { data, error } = usePoll((signal) => call('task.get', { service, id }, signal), 1000, [service, id]);
  const request = useRequest();
  const mayResolve = may(useRights().role, 'operator') && data?.run.result === 'unknown';
  const shownError = request.error ?? error;
  return (
    <Dialog title={`Run ${id}`} onClose={onClose}>
      {data !== undefined && (
        <>
          <p>
            <RunBadge run={data.run} /> {taskRunDetail(data.run)}
          </p>
          <p>
            {taskRunTitle(data.run)}
            {data.run.node && ` on ${data.run.node}`}, {absoluteTime(data.run.startedAt)}
            {data.run.durationMs !== null && `, took ${taskRunDuration(data.run)}`}
          </p>
          {data.output !== '' && <pre class="output">{data.output}</pre>}
          {data.run.result === 'running' && data.output === '' && <p class="hint">No output yet.</p>}
        </>
      )}
      {mayResolve && <p>Check the data, then set the result.</p>}
      {mayResolve && (
        <div class="dialog-actions">
          {(['succeeded', 'failed'] as const).map((result) => (
            <button
              key={result}
              type="button"
              class="button"
              disabled={request.busy}
              onClick={() =>
                void request.run(async () => void (await call('task.resolve', { service, id, result })))
              }
            >
              It {result}
            </button>
          ))}
        </div>
      )}
      {shownError !== undefined && <ErrorNotice error={shownError} />}
      <DoneButton onClick={onClose} />
    </Dialog>
  );
}
