import { coded, formatDuration } from '@shoal/common';
import { connectionProblem } from '../../host/connection-problem.js';
import { StepError } from '../../host/step-error.js';
import { neverSuperseded, Superseded } from '../context/signals.js';
import { aborted, holds, type StepContext, type StepHandler } from '../context/step-handler.js';
import type { RenderedWait } from '../model/rendered.js';

/** Time limit of one check, in milliseconds. */
const askTimeoutMs = 10_000;

/** Something answers. There is nothing to undo. */
export const waitHandler: StepHandler<RenderedWait, Record<string, never>> = {
  async check(step, context) {
    const reason = await whyNot(step, context);
    if (reason === undefined) return holds;
    return { holds: false, difference: `will wait up to ${formatDuration(step.timeoutMs)}: ${reason}` };
  },

  prepareUndo: async () => ({}),

  async apply(step, context) {
    const { clock, signal, superseded = neverSuperseded } = context;
    const wakes = AbortSignal.any([signal, superseded]);
    const cancelled = aborted(superseded).then(() => 'the wait was cancelled');
    const began = clock.elapsed();
    let reported: string | undefined;
    for (;;) {
      const reason = await Promise.race([whyNot(step, context), cancelled]);
      if (superseded.aborted) throw new Superseded();
      const waited = clock.elapsed() - began;
      if (reason === undefined) return `answered after ${(waited / 1000).toFixed(1)} s`;
      if (reason !== reported) context.output(reason);
      reported = reason;
      if (waited >= step.timeoutMs || signal.aborted) {
        throw new StepError(
          coded('wait-timeout', { timeout: formatDuration(step.timeoutMs), detail: reason }),
        );
      }
      await clock.sleep(Math.min(step.intervalMs, step.timeoutMs - waited), wakes);
    }
  },

  undo: async () => 'nothing to undo',
};

/** Why it doesn't answer now; undefined if it does. */
async function whyNot(step: RenderedWait, context: StepContext): Promise<string | undefined> {
  const { for: what } = step;
  const timeoutMs = Math.min(askTimeoutMs, step.timeoutMs);
  switch (what.kind) {
    case 'port': {
      const problem = await connectionProblem(what, timeoutMs);
      return problem === undefined ? undefined : `port ${what.port} of ${what.host}: ${problem}`;
    }
    case 'url': {
      const { healthy, detail } = await context.probe({ url: what.url, timeoutMs });
      return healthy ? undefined : detail;
    }
    case 'command': {
      const [program] = what.command;
      const result = await context.ask(what.command, { timeoutMs });
      if (result.code === 0) return undefined;
      if (result.missing) return `${program} isn't installed`;
      if (result.timedOut) return `${program} timed out`;
      const last = result.lines.findLast((line) => line.trim() !== '' && line.length <= 300);
      return `${program} exited with ${result.code}${last === undefined ? '' : `: ${last}`}`;
    }
  }
}
