import type { Integer } from '../../base/numbers.js';

/** The steps of adding a host, in their order. */
export type AddHostStep = 'connect' | 'check' | 'copy' | 'install' | 'configure' | 'start' | 'join' | 'serve';

/** `waiting`: for a lock, or for a host that reboots; `skipped`: the host didn't need the step. */
export type AddHostStepState = 'running' | 'waiting' | 'done' | 'skipped' | 'failed';

/** How adding one host ended. */
export interface AddHostResult {
  /** The node's name. */
  readonly host: string;
  /** `unchanged`: it was a working node already; `interrupted`: the addition was canceled first. */
  readonly outcome: 'added' | 'unchanged' | 'failed' | 'interrupted';
  /** The last step that it reached. */
  readonly step: AddHostStep;
  /** What it serves, or why it failed. */
  readonly message: string;
  /** The cause of a failure, as in docs/reference/errors.md. */
  readonly reason?: string;
  /** What to do about a failure. */
  readonly hint?: string;
  /** From the start of the addition. */
  readonly elapsedMs: Integer;
}
