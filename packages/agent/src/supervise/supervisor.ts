import type { SupervisorKind } from '../host/config.js';

/** How to run a service's process here, with rendered templates. */
export interface ProcessSpec {
  /** Its original name, so that a rename leaves the process alone. */
  readonly service: string;
  /** Working directory of the process. */
  readonly directory: string;
  /** For the systemd supervisor. */
  readonly unit?: string;
  /** podman's name for the container that the unit runs. Absent: it runs none. */
  readonly container?: string;
  /** For the process supervisor. */
  readonly command?: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly reloadSignal?: 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';
  readonly stopSignal: 'SIGTERM' | 'SIGQUIT' | 'SIGINT';
  /** Milliseconds between stopSignal and SIGKILL. */
  readonly stopTimeoutMs: number;
  /** It ran before Shoal managed it, so it keeps running when its service is removed. Default: false. */
  readonly adopted?: boolean;
}

/** Current state of a service's process. */
export interface ProcessStatus {
  readonly state: 'running' | 'stopped' | 'starting' | 'failed';
  /** For people; empty if there is nothing to add. */
  readonly detail: string;
  /** Milliseconds since the epoch; null if not running or unknown. */
  readonly startedAt: number | null;
  /** Its main process; null if not running or unknown. */
  readonly pid: number | null;
  /** The process is being stopped. Default false. */
  readonly isStopping?: boolean;
  /** False: `reload` restarts it. Default: whether the spec has a `reloadSignal`. */
  readonly canReload?: boolean;
  /** How often the process ended unexpectedly since the agent started. */
  readonly restarts: number;
  /** How it last ended unexpectedly: `exit code 1`, `signal SIGKILL`. Absent: it didn't, or it isn't known. */
  readonly exit?: string;
  /** That end was a kill for lack of memory. Default: false. */
  readonly wasOutOfMemory?: boolean;
  /** What needs attention, although it runs. Absent: nothing. */
  readonly warning?: string;
}

/**
 * Runs the services' processes. `start`, `reload` and `restart` reject with a `StepError` that contains the
 * process's last output. Only one call at a time per service.
 */
export interface Supervisor {
  readonly kind: SupervisorKind;
  /**
   * Supervises a service in force again after the agent has started. A process that is still running isn't
   * interrupted. Never rejects.
   */
  resume(spec: ProcessSpec): Promise<void>;
  /** Starts the process if it isn't running. Resolves once it is up. */
  start(spec: ProcessSpec): Promise<void>;
  /** Makes the process read its configuration again, if possible without interruption. */
  reload(spec: ProcessSpec): Promise<void>;
  restart(spec: ProcessSpec): Promise<void>;
  /** Stops the process gracefully, if it is running. */
  stop(spec: ProcessSpec): Promise<void>;
  status(spec: ProcessSpec): Promise<ProcessStatus>;
  /**
   * Whether a process belongs to the service: its main process, one that this started, or one that an earlier
   * main process left.
   */
  owns(spec: ProcessSpec, pid: number): Promise<boolean>;
  /** The last lines of the process's output. */
  lastOutput(spec: ProcessSpec): Promise<readonly string[]>;
  /** The agent is stopping: stops child processes; systemd units keep running. */
  close(): Promise<void>;
}

/** Receives the supervisor's events. */
export interface SupervisorListener {
  /** A process started, exited or failed. */
  processChanged(service: string): void;
  /** A line of a child process's output. */
  processOutput(service: string, line: string): void;
}
