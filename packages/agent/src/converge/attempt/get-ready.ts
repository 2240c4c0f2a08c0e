import { isFetched } from '../ahead/fetch-step.js';
import type { StepContext } from '../context/step-handler.js';
import type { RenderedStep } from '../model/rendered.js';
import { readyStep } from '../steps/run-step.js';
import { meanwhileEveryMs } from './drain.js';
import type { ServiceChange } from './service-change.js';

/**
 * Waits until a step can start. An image or a download can take many minutes, so the node's load balancers keep following the
 * members meanwhile.
 */
export async function getReady(
  step: RenderedStep,
  change: ServiceChange,
  context: StepContext,
): Promise<void> {
  if (!isFetched(step)) return await readyStep(step, context);
  const end = new AbortController();
  const follow = async () => {
    await context.clock.sleep(meanwhileEveryMs, end.signal);
    while (!end.signal.aborted) {
      await change.followNow();
      await context.clock.sleep(meanwhileEveryMs, end.signal);
    }
  };
  const ready = async () => {
    const ended = { ...context, signal: AbortSignal.any([context.signal, end.signal]) };
    await change.attempt.ahead.finish(change.attempt.journal.begin.revision, ended);
    await readyStep(step, ended);
  };
  const both = [follow(), ready()].map((one) => one.finally(() => end.abort()));
  for (const result of await Promise.allSettled(both)) {
    if (result.status === 'rejected') throw result.reason;
  }
}
