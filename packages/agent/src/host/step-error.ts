import { ShoalError } from '@shoal/common';
import { wholeLines } from './whole-lines.js';

/** How many of a command's last lines an error contains. */
const keptLines = 20;
const keptCharacters = 4000;

/** A step failed: a sentence for people, and the last lines of the failed command. */
export class StepError extends ShoalError {
  /** Empty if no command was involved. */
  readonly output: string;
  /** The cause is temporary, so a retry may succeed. */
  readonly transient: boolean = false;

  constructor(message: string, lines: readonly string[] = [], cause?: unknown) {
    super('host-step-failed', message, cause === undefined ? {} : { cause });
    this.output = wholeLines(lines.slice(-keptLines), keptCharacters, 'end').text;
  }

  /** Converts any error to a StepError with the same message. */
  static of(thrown: unknown): StepError {
    if (thrown instanceof StepError) return thrown;
    const error = ShoalError.from(thrown);
    const problems = error.problems.map((problem) => problem.message);
    return new StepError(error.message, problems.length > 1 ? problems : [], thrown);
  }
}

/** A step failed for a temporary reason: a lock, the network, an overloaded server. */
export class TransientError extends StepError {
  override readonly transient: boolean = true;
}
