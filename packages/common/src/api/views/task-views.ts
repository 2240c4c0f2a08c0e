import type { Integer, Timestamp } from '../../base/numbers.js';

/** One run of a task on one node. */
export interface TaskRunView {
  readonly id: string;
  readonly service: string;
  readonly task: string;
  /** Empty if a task for one node was missed. */
  readonly node: string;
  readonly trigger: 'rollout' | 'schedule' | 'manual';
  /** `missed`: it didn't start. `unknown`: it started, and its node didn't see it end or is offline. */
  readonly result: 'running' | 'succeeded' | 'failed' | 'missed' | 'unknown';
  /** By the node's clock. For a missed run: when it was due. */
  readonly startedAt: Timestamp;
  /** Null unless its node saw it end. */
  readonly durationMs: Integer | null;
  /** Why it has this result; empty if there is nothing to add. */
  readonly detail: string;
  /** The task is for one node, but another one ran it in the same minute. Absent: no. */
  readonly doubled?: boolean;
  /** What an operator added to the command. Absent: nothing. */
  readonly arguments?: readonly string[];
  /** Absent: it had none. */
  readonly trial?: TaskTrialView;
}

/** What a migration did on a copy of the data, before it ran. */
export interface TaskTrialView {
  /** `failed`: the migration, or the new release after it. `old-broken`: the release before it didn't work afterwards. */
  readonly outcome: 'passed' | 'not-tried' | 'failed' | 'old-broken';
  /** What was seen, or why nothing was. */
  readonly text: string;
  /** What it has added to the rollout. Absent: unknown. */
  readonly durationMs?: Integer;
}

/** Whole lines of a run's output. */
export interface TaskOutputPart {
  readonly text: string;
  /** The offset from which to continue. */
  readonly next: Integer;
}

/** A task of a service. */
export interface TaskView {
  readonly service: string;
  readonly name: string;
  readonly beforeRollout: boolean;
  /** A cron expression; null: none. */
  readonly schedule: string | null;
  readonly timeZone: string;
  readonly nodes: 'one' | 'each';
  /** Null without a schedule. */
  readonly nextAt: Timestamp | null;
  readonly lastRun: TaskRunView | null;
  /** A run can be given arguments. Absent: no. */
  readonly takesArguments?: boolean;
  /** It only runs with its caller's input and output. Absent: no. */
  readonly takesInput?: boolean;
}
