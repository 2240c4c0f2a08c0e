import { parseRunTime, type TaskRunView } from '@shoal/common';

/** A run as it is stored. The times that it adds are by the controller's clock, in ms since the epoch. */
export interface RunRecord extends Omit<TaskRunView, 'doubled'> {
  /** Of its service. Absent: that had its first name. */
  readonly originalName?: string;
  /** When it got its result. */
  readonly notedAt: number;
  /** After this, it can't be running any more. */
  readonly deadlineAt: number;
  /** Of the service, if the run is part of a rollout. */
  readonly version?: string;
}

/** The record of a run that begins `at`. Its node has certainly ended it a minute after its timeout. */
export function begunRun(
  run: Pick<RunRecord, 'id' | 'service' | 'task' | 'node' | 'trigger' | 'version' | 'arguments'>,
  timeoutMs: number,
  at: number,
): RunRecord {
  const times = { startedAt: at, notedAt: at, deadlineAt: at + timeoutMs + 60_000, durationMs: null };
  return { ...run, result: 'running', detail: '', ...times };
}

/** Replaces impossible times from a node: the start by the time of the report at worst, the duration by none. */
export function withValidTimes(run: RunRecord): RunRecord {
  const startedAt = parseRunTime(String(run.startedAt)) ?? run.notedAt;
  const endedAt = run.startedAt + (run.durationMs ?? 0);
  const isValid = startedAt === run.startedAt && endedAt === parseRunTime(String(endedAt));
  return isValid ? run : { ...run, startedAt, durationMs: null };
}

/** Whether the task may be running somewhere because of this run. */
export const mayBeRunning = ({ result, deadlineAt }: RunRecord, now: number): boolean =>
  result === 'running' && now <= deadlineAt;

/** The run for people. Nothing is known about one whose node is offline, or has missed its deadline. */
export function runView(record: RunRecord, now: number, isConnected: boolean): TaskRunView {
  const { notedAt: _noted, deadlineAt: _deadline, version: _version, ...view } = record;
  if (view.result !== 'running' || (isConnected && mayBeRunning(record, now))) return view;
  const detail = mayBeRunning(record, now)
    ? 'its node is offline, and may still be running it'
    : 'its node never reported the end';
  return { ...view, result: 'unknown', detail };
}
