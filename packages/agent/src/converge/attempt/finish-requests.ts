import { throwIfStopped } from '../context/signals.js';
import type { OpenRequests } from '../drain/open-requests.js';
import type { AttemptContext } from './attempt-context.js';

/** Shortest time between two looks, in milliseconds. */
const lookMs = 250;
/** When to first report what is open, and how often, in milliseconds. A health check isn't worth a report. */
const firstReportMs = 1000;
const reportMs = 10_000;

/** Waits until an instance has answered its open requests. Reports what it waits for, and what will be cut. */
export async function finishRequests(
  service: string,
  step: string,
  { look, limitMs }: ReturnType<OpenRequests['watch']>,
  { host, signals, progress, drains }: Pick<AttemptContext, 'host' | 'signals' | 'progress' | 'drains'>,
): Promise<void> {
  const { clock } = host;
  let reportAt = clock.elapsed() + firstReportMs;
  for (let isFirst = true; ; isFirst = false) {
    const begun = clock.elapsed();
    const { awaited, open, requests } = await look();
    throwIfStopped(signals);
    if (awaited === '') {
      if (requests > 0)
        progress.event(service, step, 'warning', `time limit reached; a stop may cut ${open}`);
      else if (open !== '')
        progress.event(service, step, 'output', `grace period over; a stop may cut ${open}`);
      return;
    }
    // A deadline is extended only once, and a second copy or a rollback may have to wait too.
    if (isFirst) drains.needTime(service, 2 * limitMs);
    if (begun >= reportAt) {
      progress.event(service, step, 'output', `waiting for ${awaited}`);
      reportAt = begun + reportMs;
    }
    // With many connections, a look is expensive.
    await clock.sleep(Math.max(lookMs, clock.elapsed() - begun), signals.wakes);
  }
}
