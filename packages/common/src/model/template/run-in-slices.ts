import type { Coroutine } from '../../base/time/coroutine.js';

/** How long the work may keep the process from other tasks, in ms. */
const sliceMs = 20;
/** Steps between two looks at the clock. */
const stepsPerLook = 256;

type Task = Generator<unknown, unknown, unknown>;

/**
 * Runs a generator that yields other generators to get their results, as LiquidJS does, in steps for `runYielding`.
 * After `mostMs` of its own processor time, `tooSlow()` is thrown inside the work.
 */
export function* runInSlices(work: Task, mostMs: number, tooSlow: () => Error): Coroutine<void> {
  const stack = [work];
  const slice = { began: performance.now(), cpu: process.cpuUsage() };
  let usedMs = 0;
  let value: unknown;
  let isThrown = false;
  for (let step = 1, task: Task | undefined = work; task !== undefined; step++, task = stack.at(-1)) {
    if (step % stepsPerLook === 0 && !isThrown && performance.now() - slice.began >= sliceMs) {
      const { user, system } = process.cpuUsage(slice.cpu);
      usedMs += (user + system) / 1000;
      yield;
      slice.began = performance.now();
      slice.cpu = process.cpuUsage();
      if (usedMs >= mostMs) [value, isThrown] = [tooSlow(), true];
    }
    try {
      const result: IteratorResult<unknown> = isThrown ? task.throw(value) : task.next(value);
      value = result.value;
      isThrown = false;
      if (result.done === true) stack.pop();
      if (isTask(value)) stack.push(value);
    } catch (thrown) {
      stack.pop();
      value = thrown;
      isThrown = true;
    }
  }
  if (isThrown) throw value;
}

function isTask(value: unknown): value is Task {
  return typeof (value as Partial<Task> | null | undefined)?.throw === 'function';
}
