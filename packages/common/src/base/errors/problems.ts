import type { ErrorReason } from './reasons.js';
import { type ErrorCode, type Problem, ShoalError, type ShoalErrorOptions } from './shoal-error.js';

/** How many problems an error lists. */
const mostProblems = 100;

/** Whether a check can stop, because it has found more problems than an error lists. */
export function hasEnoughProblems({ length }: readonly unknown[]): boolean {
  return length > mostProblems;
}

/** One problem as a line of text: `cluster.yaml:4:7: unknown key "blueprnt" in services.web`. */
export function formatProblem(problem: Problem): string {
  const at = problem.position;
  return at === undefined ? problem.message : `${at.file}:${at.line}:${at.column}: ${problem.message}`;
}

/** The problems of an error, one per line, or its message if it has none. There is no final line end. */
export function formatProblems(error: ShoalError): string {
  return error.problems.length === 0 ? error.message : error.problems.map(formatProblem).join('\n');
}

/**
 * One error for several problems, sorted by position. Its message is the first problem and the number of
 * others. It lists at most 100, and its hint says if there are more.
 */
export function problemsError(
  problems: readonly Problem[],
  cause: ErrorReason | ErrorCode = 'content-invalid',
  options: Omit<ShoalErrorOptions, 'problems'> = {},
): ShoalError {
  const sorted = [...problems].sort(byPosition).slice(0, mostProblems);
  const [first] = sorted;
  const isCut = hasEnoughProblems(problems);
  const others = isCut ? `at least ${mostProblems}` : sorted.length - 1;
  const more = sorted.length > 1 ? ` (and ${others} more)` : '';
  const message = first === undefined ? 'invalid input' : `${formatProblem(first)}${more}`;
  const cut = isCut && { hint: 'Not all problems are shown. Fix these, then try again.' };
  return new ShoalError(cause, message, { ...cut, ...options, problems: sorted });
}

function byPosition(a: Problem, b: Problem): number {
  if (a.position === undefined || b.position === undefined) return 0;
  if (a.position.file !== b.position.file) return 0;
  return a.position.line - b.position.line || a.position.column - b.position.column;
}
