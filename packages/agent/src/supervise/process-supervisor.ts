import type { Redactor } from '@shoal/common';
import { type Clock, systemClock } from '../host/clock.js';
import { descendsFrom, isAlive, isReused } from '../host/proc-stat.js';
import { noteOf, readNote } from './launch.js';
import { defaultTiming, type ProcessTiming, SupervisedProcess } from './supervised-process.js';
import type { ProcessSpec, ProcessStatus, Supervisor, SupervisorListener } from './supervisor.js';

export interface ProcessSupervisorOptions {
  /** Directory for process ids and output files. */
  readonly directory: string;
  readonly listener: SupervisorListener;
  readonly clock?: Clock;
  readonly timing?: Partial<ProcessTiming>;
  /** Knows the secrets, so that a long line isn't split within one. Default: there are none. */
  readonly redactor?: () => Redactor;
}

/** Runs services as child processes of the agent, with the agent's user. */
export class ProcessSupervisor implements Supervisor {
  readonly kind = 'process';
  readonly #options: ProcessSupervisorOptions;
  readonly #processes = new Map<string, { process: SupervisedProcess; spec: ProcessSpec }>();

  constructor(options: ProcessSupervisorOptions) {
    this.#options = options;
  }

  async resume(spec: ProcessSpec): Promise<void> {
    await this.#processOf(spec).resume(spec);
  }

  async start(spec: ProcessSpec): Promise<void> {
    await this.#processOf(spec).start(spec);
  }

  async reload(spec: ProcessSpec): Promise<void> {
    await this.#processOf(spec).reload(spec);
  }

  async restart(spec: ProcessSpec): Promise<void> {
    await this.#processOf(spec).restart(spec);
  }

  async stop(spec: ProcessSpec): Promise<void> {
    const process = this.#processOf(spec);
    await process.stop(spec);
    process.close();
    this.#processes.delete(spec.service);
  }

  async status(spec: ProcessSpec): Promise<ProcessStatus> {
    const known = this.#processes.get(spec.service)?.process;
    if (known !== undefined) return known.status();
    // A process from an unfinished attempt isn't in force, so it wasn't resumed.
    const left = readNote(noteOf(this.#options.directory, spec.service));
    if (left === undefined || !isAlive(left)) {
      return { state: 'stopped', detail: '', startedAt: null, pid: null, restarts: 0 };
    }
    const process = this.#processOf(spec);
    process.adopt(spec);
    return process.status();
  }

  async owns(spec: ProcessSpec, pid: number): Promise<boolean> {
    const leader = readNote(noteOf(this.#options.directory, spec.service));
    return leader !== undefined && !isReused(leader) && descendsFrom(pid, leader.pid);
  }

  async lastOutput(spec: ProcessSpec): Promise<readonly string[]> {
    return this.#processes.get(spec.service)?.process.recent() ?? [];
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.values()].map(({ spec }) => this.stop(spec)));
  }

  #processOf(spec: ProcessSpec): SupervisedProcess {
    const known = this.#processes.get(spec.service);
    const process = known?.process ?? this.#create(spec.service);
    this.#processes.set(spec.service, { process, spec });
    return process;
  }

  #create(service: string): SupervisedProcess {
    const timing = { ...defaultTiming, ...this.#options.timing };
    const { clock = systemClock, listener, directory, redactor } = this.#options;
    return new SupervisedProcess(service, directory, { clock, timing, listener, redactor });
  }
}
