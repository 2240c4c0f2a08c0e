import { coded, formatDuration, LongTimer } from '@shoal/common';
import { type RunCommand, wrapping } from '../../host/command.js';
import { StepError, TransientError } from '../../host/step-error.js';

/** What can be stopped. */
interface Limited {
  readonly ask: RunCommand;
  readonly run: RunCommand;
  readonly signal: AbortSignal;
}

/** How long something may take to stop, in milliseconds: commands get SIGKILL after five seconds. */
const endGraceMs = 10_000;

/**
 * Runs `act` within a step's time limit. Then commands are terminated, `signal` aborts, and a StepError
 * explains it. If `act` doesn't stop within ten seconds, it is abandoned. Without `timeoutMs` there is no
 * limit.
 */
export async function withTimeout<C extends Limited, T>(
  timeoutMs: number | undefined,
  context: C,
  act: (context: C) => Promise<T>,
): Promise<T> {
  if (timeoutMs === undefined) return act(context);
  const limit = new AbortController();
  const signal = AbortSignal.any([context.signal, limit.signal]);
  const ended = (run: RunCommand): RunCommand => {
    return wrapping(run, (command, options) => {
      const signals = options.signal === undefined ? signal : AbortSignal.any([signal, options.signal]);
      // After a crash, the next agent doesn't wait longer for the command than this step would have.
      return run(command, { ...options, signal: signals, timeoutMs: Math.min(options.timeoutMs, timeoutMs) });
    });
  };
  let grace: NodeJS.Timeout | undefined;
  let timer: LongTimer | undefined;
  const tooLong = (cause?: StepError) => {
    const timeout = formatDuration(timeoutMs);
    const lines = cause?.output.split('\n');
    // A temporary cause is what the step was waiting for, so name it.
    return cause?.transient
      ? new TransientError(coded('step-timeout-waiting', { timeout }, cause), lines)
      : new StepError(coded('step-timeout', { timeout }), lines);
  };
  const leftBehind = new Promise<never>((_, reject) => {
    timer = new LongTimer(() => {
      limit.abort();
      grace = setTimeout(() => reject(tooLong()), endGraceMs);
    }, timeoutMs);
  });
  try {
    const result = await Promise.race([
      act({ ...context, signal, ask: ended(context.ask), run: ended(context.run) }),
      leftBehind,
    ]);
    // A terminated command may look like a regular result.
    if (limit.signal.aborted) throw tooLong();
    return result;
  } catch (thrown) {
    if (!limit.signal.aborted) throw thrown;
    throw tooLong(StepError.of(thrown));
  } finally {
    timer?.clear();
    clearTimeout(grace);
  }
}
