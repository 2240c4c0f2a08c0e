import { setImmediate } from 'node:timers/promises';

/** Long work that yields where it may pause, and returns its result. */
export type Coroutine<T> = Generator<void, T>;

/** Runs it without a pause. */
export function runBlocking<T>(steps: Coroutine<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** For a process that must keep answering: other work runs between the steps. */
export async function runYielding<T>(steps: Coroutine<T>): Promise<T> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    await setImmediate();
  }
}
