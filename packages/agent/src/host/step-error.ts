import { type CodedText, coded, type FailurePart, hasCode, isDiskFull, ShoalError } from '@shoal/common';
import { failureExcerpt } from './failure-excerpt.js';
import { wholeLines } from './whole-lines.js';

/** How many of a command's lines an error contains. */
const keptLines = 20;
const keptCharacters = 4000;
/** How the C library names a full or read-only disk. Other programs report it in no other way. */
const fullDisk = /no space left|quota exceeded|read-only file system/i;

/** A step failed: its codes, a sentence for people, and the last lines of the failed command. */
export class StepError extends ShoalError implements CodedText {
  readonly parts: FailurePart[];
  /** Empty if no command was involved. */
  readonly output: string;
  /** The cause is temporary, so a retry may succeed. */
  readonly transient: boolean = false;

  /** A plain sentence gets the code `other`. `disk-full` is added if the error or the output shows that. */
  constructor(what: CodedText | string, lines: readonly string[] = [], cause?: unknown) {
    const failure = typeof what === 'string' ? coded('other', { detail: what }) : what;
    super('host-step-failed', failure.message, cause === undefined ? {} : { cause });
    this.output = wholeLines(failureExcerpt(lines, keptLines), keptCharacters, 'end').text;
    const isFull = isDiskFull(cause) || fullDisk.test(`${this.message} ${this.output}`);
    this.parts = (isFull && !hasCode(failure, 'disk-full') ? coded('disk-full', {}, failure) : failure).parts;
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
