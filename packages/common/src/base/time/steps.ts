import { setImmediate } from 'node:timers/promises';

/** Long work that yields where it may pause, and returns its result. */
export type Steps<T> = Generator<void, T>;

/** Runs it without a pause. */
export function atOnce<T>(steps: Steps<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** For a process that must keep answering: other work runs between the steps. */
export async function inTurns<T>(steps: Steps<T>): Promise<T> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    await setImmediate();
  }
}
