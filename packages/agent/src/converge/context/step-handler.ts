import { coded } from '@shoal/common';
import type { Clock } from '../../host/clock.js';
import { type CommandOptions, type CommandResult, failureOf, type RunCommand } from '../../host/command.js';
import { StepError } from '../../host/step-error.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import type { PathGuard } from '../files/safe-path.js';
import type { RenderedService, RenderedStep, StagedPaths } from '../model/rendered.js';
import type { Applied } from '../model/state.js';
import type { ControllerPackages } from './controller-packages.js';
import type { Probe } from './health.js';

/** Whether a step is already applied, and if not, what differs; for files a unified diff. */
export interface StepCheck {
  readonly holds: boolean;
  readonly difference: string;
  /** What would be done to the service's process, such as `reload`. */
  readonly action?: string;
}

export const holds: StepCheck = { holds: true, difference: '' };

/** What a step works with. */
export interface StepContext {
  readonly service: RenderedService;
  /** For queries: output isn't reported. */
  readonly ask: RunCommand;
  /**
   * For changes: reports output as it arrives, and journals the process so that the next agent can wait for
   * it.
   */
  readonly run: RunCommand;
  readonly supervisor: Supervisor;
  readonly probe: Probe;
  readonly clock: Clock;
  /** The step's time is over or the agent has to stop. Commands are already terminated by it. */
  readonly signal: AbortSignal;
  /**
   * Another manifest is requested. Steps that only wait end; all others finish. Absent: not possible here.
   */
  readonly superseded?: AbortSignal;
  /** The controller's repository. Absent without a cluster. */
  readonly packages?: ControllerPackages | undefined;
  /** Directory with downloads from before the node's turn, named by their SHA-256. Absent outside of attempts. */
  readonly ahead?: string;
  /** Absent outside of attempts. */
  readonly images?: {
    /** For downloads. It outlasts the attempt if that will be retried. */
    readonly directory: string;
    /** Records that Shoal brings this image to the host, so that it is removed later. */
    keep(localName: string): Promise<void>;
  };
  readonly guard: PathGuard;
  /** Receives a progress line. */
  readonly output: (line: string) => void;
  /** The attempt's own directory, for backups that can't be next to the original. */
  readonly directory: string;
  /** What the service's process was last started or reloaded with. */
  readonly applied: Applied | undefined;
  /**
   * The preflight has just validated the step's file, and the host hasn't changed since, so it needn't be
   * validated again. Default false.
   */
  readonly isJudged?: boolean;
  readonly saveApplied: (applied: Applied) => Promise<void>;
  /** What an operator wants of the process. Default: nothing. */
  readonly asked?: 'restart' | 'reload' | 'stop' | undefined;
}

/** One type of step. Every function can be repeated safely, also after an interruption. */
export interface StepHandler<S extends RenderedStep, U> {
  /** Checks without changing anything. */
  check(step: S, context: StepContext): Promise<StepCheck>;
  /**
   * Waits until `apply` can start, while the service still accepts requests. Rejects with a StepError.
   * Absent: nothing to wait for.
   */
  ready?(step: S, context: StepContext): Promise<void>;
  /** Collects what `undo` will need. Saved as JSON before `apply` starts. */
  prepareUndo(step: S, context: StepContext): Promise<U>;
  /** Applies the step. Resolves with a short description of what was done, rejects with a StepError. */
  apply(step: S, context: StepContext): Promise<string>;
  /**
   * Restores the earlier state. Safe if that was already done or `apply` never ran. Resolves with what was
   * done.
   */
  undo(undo: U, context: UndoContext): Promise<string>;
  /** The attempt succeeded: deletes what only an undo would have needed. */
  forget?(undo: U): Promise<void>;
}

/** What an undo works with. It may run in a later agent, which only has the journal. */
export type UndoContext = Pick<StepContext, 'ask' | 'run' | 'output' | 'clock' | 'signal' | 'superseded'>;

/** Resolves when the signal aborts. */
export function aborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** Runs a command that has to succeed. Otherwise the error contains its last lines. */
export async function mustRun(
  run: RunCommand,
  command: readonly string[],
  options: CommandOptions,
): Promise<CommandResult> {
  const result = await run(command, options);
  const failure = failureOf(command[0] ?? '', result, options.timeoutMs);
  if (failure === undefined) return result;
  throw new StepError(coded('command-failed', { detail: failure }), result.lines);
}

/** Replaces the paths of staged copies with the final paths. */
export function nameOriginals(line: string, paths: StagedPaths, originals: StagedPaths): string {
  let text = line;
  for (const [id, staged] of Object.entries(paths)) text = text.replaceAll(staged, originals[id] ?? staged);
  return text;
}
