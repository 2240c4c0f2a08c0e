import { Dice } from './dice.js';
import { type EntryPoint, outline } from './entry-point.js';
import { minimize } from './minimize.js';
import { mutate } from './mutate.js';
import { freshInput, type Target } from './targets.js';
import { type Trial, tryEntryPoint } from './try-entry-point.js';

/** An input that an entry point must stand. */
export interface Case {
  entryPoint: string;
  bytes: Uint8Array;
}

/** An input that an entry point did not stand, as short as it could be made. */
export interface Crash extends Case {
  why: string;
}

/** What a run came to so far. */
export interface Tally {
  cases: number;
  slowestMs: number;
  slowestEntryPoint: string;
}

/** Most inputs kept for mutation per entry point, and bytes of each and of all together: mutants of mutants grow. */
const MAX_KEPT = 2000;
const MAX_KEPT_BYTES = 64 << 10;
const MAX_ALL_KEPT_BYTES = 4 << 20;

/** Most outcomes that are told apart. */
const MAX_OUTCOMES = 50_000;

/** Most crashes that are told apart; beyond, something is broken altogether. */
const MAX_CRASHES = 50;

/** Feeds the entry points of one target: fresh inputs and mutated ones, which are kept when something new comes of them. */
export class Fuzzer {
  readonly tally: Tally = { cases: 0, slowestMs: 0, slowestEntryPoint: '' };
  readonly crashes: Crash[] = [];
  readonly #target: Target;
  readonly #dice: Dice;
  readonly #kept = new Map<EntryPoint, Kept>();
  readonly #outcomes = new Set<string>();

  /** @param known inputs to begin with. */
  constructor(target: Target, seed: number, known: readonly Case[]) {
    this.#target = target;
    this.#dice = new Dice(seed);
    for (const entryPoint of target.entryPoints) {
      const own = known.filter((input) => input.entryPoint === entryPoint.name).map((input) => input.bytes);
      this.#kept.set(entryPoint, new Kept(own));
    }
  }

  /** Inputs with outcomes that no other had. */
  *kept(): Generator<Case> {
    for (const [entryPoint, { inputs }] of this.#kept)
      for (const bytes of inputs) yield { entryPoint: entryPoint.name, bytes };
  }

  /** Runs one case; answers a crash if it is one that was not seen before. */
  step(): Crash | undefined {
    const entryPoint = this.#dice.pick(this.#target.entryPoints);
    const inputs = this.#kept.get(entryPoint)?.inputs ?? [];
    const bytes =
      inputs.length > 0 && this.#dice.chance(0.5)
        ? mutate(this.#dice, this.#dice.pick(inputs), this.#dice.pick(inputs))
        : freshInput(this.#dice, entryPoint);
    return this.#judge(entryPoint, bytes, tryEntryPoint(entryPoint, bytes));
  }

  #judge(entryPoint: EntryPoint, bytes: Uint8Array, trial: Trial): Crash | undefined {
    this.tally.cases++;
    if (trial.ms > this.tally.slowestMs) {
      this.tally.slowestMs = trial.ms;
      this.tally.slowestEntryPoint = entryPoint.name;
    }
    const result = 'failure' in trial ? outline(trial.failure) : trial.outcome;
    const key = `${entryPoint.name}: ${result}`;
    if (this.#outcomes.has(key) || this.#outcomes.size === MAX_OUTCOMES) return undefined;
    this.#outcomes.add(key);
    if (!('failure' in trial)) {
      this.#kept.get(entryPoint)?.add(bytes);
      return undefined;
    }
    if (this.crashes.length === MAX_CRASHES) return undefined;
    const crash = {
      entryPoint: entryPoint.name,
      bytes: shortest(entryPoint, bytes, result),
      why: trial.failure,
    };
    this.crashes.push(crash);
    return crash;
  }
}

/** Inputs of one entry point that are mutated further. */
class Kept {
  readonly inputs: Uint8Array[];
  #bytes: number;

  constructor(inputs: Uint8Array[]) {
    this.inputs = inputs;
    this.#bytes = inputs.reduce((sum, { length }) => sum + length, 0);
  }

  /** Keeps an input if there is room for it. */
  add(bytes: Uint8Array): void {
    if (this.inputs.length >= MAX_KEPT || bytes.length > MAX_KEPT_BYTES) return;
    if (this.#bytes + bytes.length > MAX_ALL_KEPT_BYTES) return;
    this.#bytes += bytes.length;
    // A copy, because a part would hold on to the whole that it was cut from.
    this.inputs.push(bytes.slice());
  }
}

/** The shortest input found that fails in the same way. */
function shortest(entryPoint: EntryPoint, bytes: Uint8Array, failure: string): Uint8Array {
  return minimize(bytes, entryPoint.name === 'state', (candidate) => {
    const trial = tryEntryPoint(entryPoint, candidate);
    return 'failure' in trial && outline(trial.failure) === failure;
  });
}
