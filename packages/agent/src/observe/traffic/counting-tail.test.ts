import { setImmediate as turn } from 'node:timers/promises';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import type { Position } from '../spool/entry.js';
import { movePositions } from '../spool/segment.js';
import type { LineSink, SourceLine } from '../tail/line-sink.js';
import { CountedPositions } from './counted-positions.js';
import { CountingTail, type Tail } from './counting-tail.js';

/** Log files that are written and rotated. Their names are their keys. */
class Files {
  readonly lengths: number[] = [0];

  write(lines: number): void {
    this.lengths[this.lengths.length - 1] = (this.lengths.at(-1) ?? 0) + lines;
  }

  rotate(): void {
    this.lengths.push(0);
  }

  get total(): number {
    return this.lengths.reduce((sum, length) => sum + length, 0);
  }
}

const numberOf = (key: string): number => Number(key.slice(2));
const offsetOf = (position: Position | undefined): number => Number(position?.['o'] ?? 0);

/** Reads some lines of a random file with each step, as FileTail does. */
class SteppedTail implements Tail {
  readonly #files: Files;
  readonly #sink: LineSink;
  readonly #random: () => number;
  readonly #read = new Map<string, number>();
  #newest = -1;
  #isBusy = false;
  isRunning = false;

  constructor(files: Files, sink: LineSink, random: () => number) {
    this.#files = files;
    this.#sink = sink;
    this.#random = random;
  }

  start(): void {
    this.isRunning = true;
    for (const [key, position] of this.#sink.positions('f:')) {
      this.#read.set(key, offsetOf(position));
      this.#newest = Math.max(this.#newest, numberOf(key));
    }
  }

  async stop(): Promise<void> {
    this.isRunning = false;
  }

  step(): void {
    if (this.#isBusy || !this.isRunning) return;
    this.#isBusy = true;
    void this.#pass().finally(() => {
      this.#isBusy = false;
    });
  }

  async #pass(): Promise<void> {
    if (this.#newest + 1 < this.#files.lengths.length) {
      this.#newest += 1;
      this.#read.set(`f:${this.#newest}`, 0);
      return await this.#sink.mark({ [`f:${this.#newest}`]: { o: 0 } });
    }
    const open = [...this.#read];
    const [key = '', offset = 0] = open[Math.floor(this.#random() * open.length)] ?? [];
    const length = this.#files.lengths[numberOf(key)] ?? 0;
    if (offset === length) {
      if (numberOf(key) === this.#newest) return;
      this.#read.delete(key);
      return await this.#sink.mark({ [key]: null });
    }
    const end = Math.min(length, offset + 1 + Math.floor(this.#random() * 4));
    const lines = Array.from({ length: end - offset }, (_, index): SourceLine => {
      const o = offset + index + 1;
      return { text: `${key}/${o}`, key, position: { o } };
    });
    this.#read.set(key, end);
    await this.#sink.append(lines, new AbortController().signal);
  }
}

/** An agent that counts, crashes and starts again. What is saved survives. */
class World {
  readonly files = new Files();
  readonly saved = {
    counted: [] as string[],
    places: new Map<string, Position>(),
    sent: new Map<string, Position>(),
  };
  readonly #random: () => number;
  #tails: SteppedTail[] = [];
  #counted = new CountedPositions();
  #unsaved: string[] = [];
  #hasRoom = true;
  #wake: (() => void)[] = [];
  /** Rises with each start: what an earlier process still does has no effect. */
  #run = 0;

  constructor(random: () => number) {
    this.#random = random;
    this.start();
  }

  start(): void {
    this.#run += 1;
    const run = this.#run;
    const { saved, files } = this;
    this.#tails = [];
    this.#unsaved = [];
    this.#wake = [];
    this.#counted = new CountedPositions(saved.places);
    const tail = new CountingTail({
      sink: {
        since: 0,
        positions: () => new Map(saved.sent),
        mark: async (moved) => {
          if (run === this.#run) movePositions(saved.sent, moved);
        },
        append: async (lines) => {
          while (!this.#hasRoom) await new Promise<void>((resolve) => this.#wake.push(resolve));
          for (const { key = '', position } of lines) {
            if (run === this.#run && position !== undefined) saved.sent.set(key, position);
          }
        },
      },
      hasRoom: () => this.#hasRoom,
      open: (sink) => {
        const stepped = new SteppedTail(files, sink, this.#random);
        if (run === this.#run) this.#tails.push(stepped);
        return stepped;
      },
      isOwn: () => true,
      counted: this.#counted,
      count: ({ text }) => {
        if (run === this.#run) this.#unsaved.push(text);
      },
      settled: () => Promise.resolve(),
    });
    tail.start();
  }

  /** As a sample does: the counts and how far they go, at once. */
  save(): void {
    this.saved.counted.push(...this.#unsaved);
    this.#unsaved = [];
    movePositions(this.saved.places, this.#counted.takeMoved());
  }

  /** Not before the last new file was noticed: tails only look for the newest one. */
  rotate(): void {
    const newest = `f:${this.files.lengths.length - 1}`;
    if (this.saved.sent.has(newest) && this.saved.places.has(newest)) this.files.rotate();
  }

  setRoom(hasRoom: boolean): void {
    this.#hasRoom = hasRoom;
    if (hasRoom) for (const wake of this.#wake.splice(0)) wake();
  }

  async step(): Promise<void> {
    const running = this.#tails.filter((tail) => tail.isRunning);
    running[Math.floor(this.#random() * running.length)]?.step();
    await turn();
  }

  get running(): number {
    return this.#tails.filter((tail) => tail.isRunning).length;
  }
}

async function play(seed: number): Promise<string | undefined> {
  const random = seededRandom(seed);
  const world = new World(random);
  for (let step = 0; step < 10; step += 1) await world.step();
  world.save();
  for (let step = 0; step < 300; step += 1) {
    const chance = random();
    if (chance < 0.3) world.files.write(1 + Math.floor(random() * 5));
    else if (chance < 0.32) world.rotate();
    else if (chance < 0.36) world.setRoom(random() < 0.5);
    else if (chance < 0.4) world.save();
    else if (chance < 0.42) world.start();
    else await world.step();
  }
  world.setRoom(true);
  for (let step = 0; step < 5000 && world.saved.counted.length < world.files.total; step += 1) {
    await world.step();
    world.save();
  }
  // The main tail still has to pass what the second one has counted.
  for (let step = 0; step < 5000 && world.running > 1; step += 1) await world.step();
  world.save();
  const { counted } = world.saved;
  const different = new Set(counted).size;
  if (different !== world.files.total) return `${different} of ${world.files.total} lines were counted`;
  if (counted.length !== different) return `${counted.length - different} lines were counted twice`;
  return world.running === 1 ? undefined : `${world.running} tails are running`;
}

t.test('each line is counted once, through rotations, crashes and a full spool', async (t) => {
  const problems: string[] = [];
  for (let seed = 1; seed <= 100; seed += 1) {
    const problem = await play(seed);
    if (problem !== undefined) problems.push(`seed ${seed}: ${problem}`);
  }
  t.strictSame(problems, []);
});
