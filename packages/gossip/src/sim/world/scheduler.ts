/** Something that happens at one moment of virtual time. */
export interface Task {
  run(): void;
}

/** Length of a period, virtual ms. */
const PERIOD_MS = 4;

/** The tasks of one period to come, in the order of scheduling. */
interface Period {
  readonly times: number[];
  readonly tasks: Task[];
}

/**
 * Virtual time: runs what is due in the order of time, and of scheduling where times are equal. A large cluster keeps
 * millions of timers waiting, so only those of the current period are sorted.
 */
export class Scheduler {
  /** The tasks of the current period; the next one is last. */
  #current: { readonly time: number; readonly task: Task }[] = [];
  readonly #later = new Map<number, Period>();
  /** Number of the first period that is not in `#current`. */
  #nextPeriod = 0;
  #size = 0;
  #now = 0;
  #done = 0;

  /** Virtual ms since the start. */
  get now(): number {
    return this.#now;
  }

  /** Tasks that wait. */
  get size(): number {
    return this.#size;
  }

  /** Tasks run so far. */
  get done(): number {
    return this.#done;
  }

  /** Runs the task after a delay in ms; what lies in the past is due at once. */
  schedule(delayMs: number, task: Task): void {
    const time = this.#now + Math.max(0, delayMs);
    const number = Math.floor(time / PERIOD_MS);
    this.#size++;
    if (number < this.#nextPeriod) {
      this.#current.splice(this.#placeOf(time), 0, { time, task });
      return;
    }
    const period = this.#later.get(number);
    if (period) {
      period.times.push(time);
      period.tasks.push(task);
    } else this.#later.set(number, { times: [time], tasks: [task] });
  }

  /** Runs everything due within `ms`, and lets that much time pass. */
  advance(ms: number): void {
    const end = this.#now + ms;
    this.#runUntil(end);
    while (this.#later.size > 0 && this.#nextPeriod * PERIOD_MS <= end) {
      this.#beginPeriod();
      this.#runUntil(end);
    }
    this.#now = end;
    this.#nextPeriod = Math.max(this.#nextPeriod, Math.floor(end / PERIOD_MS));
  }

  /** How many tasks of the current period are due after `time`, by bisection. */
  #placeOf(time: number): number {
    let [low, high] = [0, this.#current.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#current[middle]?.time ?? 0) > time) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #beginPeriod(): void {
    const number = this.#nextPeriod++;
    const period = this.#later.get(number);
    if (!period) return;
    this.#later.delete(number);
    const entries = period.tasks.map((task, i) => ({ time: period.times[i] as number, task }));
    this.#current = entries.sort((a, b) => a.time - b.time).reverse();
  }

  #runUntil(end: number): void {
    for (let next = this.#current.at(-1); next && next.time <= end; next = this.#current.at(-1)) {
      this.#current.pop();
      this.#now = next.time;
      this.#size--;
      this.#done++;
      next.task.run();
    }
  }
}
