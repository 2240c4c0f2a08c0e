import type { TaskContext } from '../maintenance/task-handler.js';

/** Names of packages that need attention. */
export interface PendingUpdates {
  readonly security: readonly string[];
  readonly other: readonly string[];
  /** They have a security update, but the spec pins their version. */
  readonly pinned: readonly string[];
  /** Their installation was interrupted or has failed. */
  readonly unfinished: readonly string[];
}

/** Whoever waits for a command. */
export type Caller = Pick<TaskContext, 'signal' | 'progress' | 'output'>;

/** The host's packages and its power. Methods throw a StepError that explains a failure. */
export interface HostSystem {
  /** Downloads the package lists. */
  refresh(caller: Caller): Promise<void>;
  /** Never includes Shoal, pinned packages, or updates that need them to change. */
  pending(caller: Caller): Promise<PendingUpdates>;
  download(names: readonly string[], caller: Caller): Promise<void>;
  /** Also completes unfinished installations. Once begun, it isn't interrupted. */
  install(names: readonly string[], caller: Caller): Promise<void>;
  /** Why the host needs a reboot; empty if it doesn't. */
  rebootReason(): Promise<string>;
  /** Changes with each boot. */
  bootId(): string;
  /** Resolves when the caller's signal is aborted, as it is when the host shuts down. */
  reboot(caller: Caller): Promise<void>;
}
