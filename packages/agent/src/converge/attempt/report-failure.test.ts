import { coded, createRedactor, type StepEvent } from '@shoal/common';
import t from 'tap';
import type { Clock } from '../../host/clock.js';
import { StepError } from '../../host/step-error.js';
import type { ConvergeListener } from '../context/listener.js';
import { Progress } from '../context/progress.js';
import type { Encryption } from '../model/encryption.js';
import { AttemptProgress } from './attempt-progress.js';
import { reportFailure } from './report-failure.js';

t.test("a failed step's event has the failure's codes, without secrets", async (t) => {
  const events: StepEvent[] = [];
  const progress = new Progress({
    clock: { now: () => 1 } as Clock,
    listener: { stepEvent: (event) => void events.push(event) } as ConvergeListener,
    secrets: { redactor: createRedactor([{ name: 'db', value: 'correct-horse' }]) } as Encryption,
  });
  const error = new StepError(
    coded('task-failed', { task: 'migrate', detail: 'no login for correct-horse' }),
  );
  reportFailure({ name: 'web' }, 'task.migrate', error, {
    signals: { ending: new AbortController().signal },
    progress: new AttemptProgress(progress, { revision: 2, hash: 'h' }),
  } as Parameters<typeof reportFailure>[3]);
  t.match(events, [{ kind: 'failed', parts: [{ code: 'task-failed', args: { detail: /^no login for / } }] }]);
  t.notMatch(JSON.stringify(events), 'correct-horse');
});
