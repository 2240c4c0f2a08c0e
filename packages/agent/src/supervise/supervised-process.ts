import { rm } from 'node:fs/promises';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { coded, doubledWait, type Redactor } from '@shoal/common';
import type { Clock } from '../host/clock.js';
import { killGroup } from '../host/command.js';
import { mirrorOf } from '../host/mirrored-file.js';
import type { ProcessIdentity } from '../host/proc-stat.js';
import { groupLives, identifyProcess, isAlive, isEndedBy, isReused } from '../host/proc-stat.js';
import { StepError } from '../host/step-error.js';
import { launch, noteOf, prepareLaunch, readNote } from './launch.js';
import { OutputFile } from './output-file.js';
import type { ProcessSpec, ProcessStatus, SupervisorListener } from './supervisor.js';

/** Timing of a supervised process, in milliseconds. */
export interface ProcessTiming {
  /** The wait before the first restart after it exited by itself. It doubles each time, up to `mostMs`. */
  readonly firstMs: number;
  readonly mostMs: number;
  /** After running this long, the process starts with the first wait again. */
  readonly stableMs: number;
  /** A process that exits within this time has failed to start. */
  readonly settleMs: number;
  /** How often to check a process that isn't a child of this agent. */
  readonly pollMs: number;
}

export const defaultTiming: ProcessTiming = {
  firstMs: 500,
  mostMs: 30_000,
  stableMs: 10_000,
  settleMs: 300,
  pollMs: 1000,
};

/** The wait before restart number `failures` (1 is the first in a row). */
export function backoffDelay(failures: number, { firstMs, mostMs }: ProcessTiming = defaultTiming): number {
  return doubledWait(firstMs, failures - 1, mostMs);
}

interface Running {
  readonly identity: ProcessIdentity;
  readonly startedAt: number;
  /** Aborts when the process has exited. */
  readonly ended: AbortController;
  /** How it exited, once it has. */
  ending: string;
  /** The same in two words; undefined: unknown. */
  exit?: string;
}

/** The child process of a service: starts, adopts, restarts and stops it. */
export class SupervisedProcess {
  readonly #service: string;
  readonly #note: string;
  readonly #output: OutputFile;
  readonly #clock: Clock;
  readonly #timing: ProcessTiming;
  readonly #listener: SupervisorListener;
  #running: Running | undefined;
  /** Set while waiting for a restart; abort it to cancel the restart. */
  #waiting: AbortController | undefined;
  #failures = 0;
  #restarts = 0;
  /** How the process last ended by itself. */
  #exit: string | undefined;
  #detail = '';

  constructor(
    service: string,
    directory: string,
    options: {
      readonly clock: Clock;
      readonly timing: ProcessTiming;
      readonly listener: SupervisorListener;
      readonly redactor?: (() => Redactor) | undefined;
    },
  ) {
    this.#service = service;
    this.#note = noteOf(directory, service);
    this.#clock = options.clock;
    this.#timing = options.timing;
    this.#listener = options.listener;
    const onLine = (line: string) => options.listener.processOutput(service, line);
    this.#output = new OutputFile(join(directory, `${service}.out`), onLine, options.redactor);
  }

  status(): ProcessStatus {
    const state = this.#running
      ? 'running'
      : this.#waiting
        ? 'starting'
        : this.#detail
          ? 'failed'
          : 'stopped';
    return {
      state,
      detail: this.#detail,
      startedAt: this.#running?.startedAt ?? null,
      pid: this.#running?.identity.pid ?? null,
      restarts: this.#restarts,
      ...(this.#exit === undefined ? {} : { exit: this.#exit }),
    };
  }

  recent(): readonly string[] {
    return this.#output.recent();
  }

  /** Takes over the process of an earlier agent; false if there is none. */
  adopt(spec: ProcessSpec): boolean {
    const left = this.#running ? undefined : readNote(this.#note);
    if (left === undefined || !isAlive(left)) return false;
    this.#takeOver(left, spec);
    return true;
  }

  /** Takes over the process of an earlier agent, or starts one and retries if that fails. */
  async resume(spec: ProcessSpec): Promise<void> {
    if (this.adopt(spec)) return;
    const left = readNote(this.#note);
    if (left !== undefined) await this.#endGroup(left);
    this.#launchAgain(spec, 0);
  }

  /** Starts the process if it isn't running. Rejects with its last output if it exits immediately. */
  async start(spec: ProcessSpec): Promise<void> {
    this.#giveUpRestart();
    if (this.#running || this.adopt(spec)) return;
    this.#failures = 0;
    await this.#launch(spec);
  }

  /** A process that has just started may not handle the signal yet: it would end, so it is restarted. */
  async reload(spec: ProcessSpec): Promise<void> {
    if (!this.#running) return this.start(spec);
    const { pid } = this.#running.identity;
    if (spec.reloadSignal === undefined || isEndedBy(pid, spec.reloadSignal)) return this.restart(spec);
    process.kill(pid, spec.reloadSignal);
  }

  async restart(spec: ProcessSpec): Promise<void> {
    await this.stop(spec);
    await this.start(spec);
  }

  async stop(spec: ProcessSpec): Promise<void> {
    this.#giveUpRestart();
    const running = this.#running ?? this.#takeLeftover();
    this.#running = undefined;
    this.#detail = '';
    if (running !== undefined) {
      signalProcess(running.identity, spec.stopSignal);
      await this.#waitForEnd(running, spec.stopTimeoutMs);
      await this.#endGroup(running.identity);
      this.#listener.processChanged(this.#service);
    }
    for (const path of [this.#note, mirrorOf(this.#note)]) await rm(path, { force: true });
    this.#output.drain();
  }

  /** Stops supervising; the process keeps running. */
  close(): void {
    this.#giveUpRestart();
    const running = this.#running;
    this.#running = undefined;
    running?.ended.abort();
    this.#output.close();
  }

  /** A process of an earlier agent that wasn't resumed. */
  #takeLeftover(): Running | undefined {
    const left = readNote(this.#note);
    return left !== undefined && isAlive(left) ? this.#watch(left) : undefined;
  }

  #takeOver(identity: ProcessIdentity, spec: ProcessSpec): void {
    const running = this.#watch(identity);
    this.#running = running;
    this.#detail = '';
    running.ended.signal.addEventListener('abort', () => void this.#ended(running, spec));
    this.#listener.processChanged(this.#service);
  }

  /** Watches a process that isn't our child, so its exit is only found by checking. */
  #watch(identity: ProcessIdentity): Running {
    const ended = new AbortController();
    const running: Running = {
      identity,
      startedAt: startTime(identity, this.#clock.now()),
      ended,
      ending: '',
    };
    const look = async () => {
      while (!ended.signal.aborted && isAlive(identity)) {
        await this.#clock.sleep(this.#timing.pollMs, ended.signal);
      }
      running.ending ||= 'it ended';
      ended.abort();
    };
    void look();
    return running;
  }

  async #launch(spec: ProcessSpec, givenUp?: AbortSignal): Promise<void> {
    await prepareLaunch(spec);
    if (givenUp?.aborted) throw new StepError(coded('start-cancelled', {}));
    this.#output.reset();
    const child = launch(spec, this.#note, this.#output.descriptor);
    const ended = new AbortController();
    const identity = child.pid === undefined ? undefined : identifyProcess(child.pid);
    if (identity === undefined)
      throw new StepError(coded('start-failed', { program: spec.command?.[0] ?? '' }));
    const running: Running = { identity, startedAt: this.#clock.now(), ended, ending: '' };
    child.on('exit', (code, signal) => {
      running.ending = signal === null ? `it exited with ${code}` : `it was terminated by ${signal}`;
      running.exit = signal === null ? `exit code ${code}` : `signal ${signal}`;
      ended.abort();
    });
    this.#running = running;
    this.#detail = '';
    await this.#clock.sleep(this.#timing.settleMs, ended.signal);
    if (ended.signal.aborted) await this.#startFailed(running, spec);
    running.ended.signal.addEventListener('abort', () => void this.#ended(running, spec));
    this.#listener.processChanged(this.#service);
  }

  async #startFailed(running: Running, spec: ProcessSpec): Promise<never> {
    if (this.#running === running) {
      this.#running = undefined;
      this.#detail = running.ending;
      this.#exit = running.exit;
    }
    await this.#endGroup(running.identity);
    this.#listener.processChanged(this.#service);
    const name = spec.command?.[0] ?? 'the process';
    throw new StepError(
      coded('program-ended', { program: name, detail: running.ending }),
      this.#output.recent(),
    );
  }

  /** The process exited by itself: terminates what it left, and restarts it after a wait. */
  async #ended(running: Running, spec: ProcessSpec): Promise<void> {
    if (this.#running !== running) return;
    this.#running = undefined;
    this.#detail = running.ending;
    this.#exit = running.exit;
    this.#restarts += 1;
    this.#output.drain();
    const stable = this.#clock.now() - running.startedAt >= this.#timing.stableMs;
    this.#failures = stable ? 1 : this.#failures + 1;
    this.#launchAgain(spec, backoffDelay(this.#failures, this.#timing), running.identity);
  }

  #launchAgain(spec: ProcessSpec, delayMs: number, remains?: ProcessIdentity): void {
    const waiting = new AbortController();
    this.#waiting = waiting;
    this.#listener.processChanged(this.#service);
    const again = async () => {
      try {
        if (remains !== undefined) await this.#endGroup(remains);
        await this.#clock.sleep(delayMs, waiting.signal);
        if (waiting.signal.aborted) return;
        await this.#launch(spec, waiting.signal);
        if (this.#waiting === waiting) this.#waiting = undefined;
        this.#listener.processChanged(this.#service);
      } catch (thrown) {
        if (waiting.signal.aborted) return;
        this.#detail = StepError.of(thrown).message;
        this.#failures += 1;
        this.#restarts += 1;
        this.#launchAgain(spec, backoffDelay(this.#failures, this.#timing));
      }
    };
    void again();
  }

  #giveUpRestart(): void {
    this.#waiting?.abort();
    this.#waiting = undefined;
  }

  async #waitForEnd(running: Running, timeoutMs: number): Promise<void> {
    const deadline = this.#clock.elapsed() + timeoutMs;
    while (isAlive(running.identity) && this.#clock.elapsed() < deadline) {
      await this.#clock.sleep(50, running.ended.signal);
      // With an aborted signal, sleep returns immediately, but the kernel may need a moment.
      if (running.ended.signal.aborted) break;
    }
    running.ended.abort();
  }

  /** Terminates the rest of a process group: workers that outlived their parent still use its sockets. */
  async #endGroup(leader: ProcessIdentity): Promise<void> {
    for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
      for (let waited = 0; waited < 2000; waited += 50) {
        if (isReused(leader) || !groupLives(leader.pid)) return;
        if (waited === 0) killGroup(leader.pid, signal);
        await this.#clock.sleep(50);
      }
    }
  }
}

function signalProcess(identity: ProcessIdentity, signal: NodeJS.Signals): void {
  if (isAlive(identity)) process.kill(identity.pid, signal);
}

/** /proc always uses hundredths of a second (sysconf(_SC_CLK_TCK) is 100). */
function startTime(identity: ProcessIdentity, now: number): number {
  return Math.round(now - uptime() * 1000 + Number(identity.startTicks) * 10);
}
