import { readFileSync } from 'node:fs';
import { createContext, Script } from 'node:vm';
import { type ErrorReason, ShoalError } from '@shoal/common/log-threads';

/** Longest pattern, in characters. */
const longestPattern = 500;
/** How much of a line is matched, in characters. */
const longestSubject = 16_384;
/** Default time limit for matching a batch of lines, ms. Ordinary patterns need a fraction of it. */
const defaultBudgetMs = 500;
/** Largest batch, in characters. */
const batchSize = 1024 * 1024;

/** Returns which lines match. Throws `invalid_input` if the pattern takes too long. */
export type LineMatcher = (lines: readonly string[]) => readonly boolean[];

function refuse(cause: ErrorReason, message: string, hint: string): never {
  throw new ShoalError(cause, message, { hint, problems: [{ path: '/grep', message }] });
}

/**
 * Whether a quantified group contains a quantifier, like `(a+)*`: the most common kind of pattern with
 * exponential run time. Fixed counts (`{3}`) and `?` inside the group are harmless.
 */
export function hasNestedQuantifier(pattern: string): boolean {
  const inner: boolean[] = [false];
  const tokens =
    /\\.|\[(?:\\.|[^\]\\])*\]|\((?:\?(?:[:=!]|<[=!]|<\w+>))?|\)(?:[*+]|\{\d+,\d*\})?|[*+]|\{\d+,\d*\}|./gs;
  for (const [token] of pattern.matchAll(tokens)) {
    if (token.startsWith('(')) inner.push(false);
    else if (token.startsWith(')')) {
      const repeats = inner.pop() ?? false;
      const quantified = token.length > 1;
      if (repeats && quantified) return true;
      if (repeats || quantified) inner[inner.length - 1] = true;
    } else if (token === '*' || token === '+' || /^\{\d+,\d*\}$/.test(token)) inner[inner.length - 1] = true;
  }
  return false;
}

/**
 * Compiles a pattern; `(?i)` at its start ignores case. Like in RE2, back references and look-around aren't
 * supported.
 */
export function parsePattern(pattern: string): RegExp {
  if (pattern.length > longestPattern) {
    refuse(
      'pattern-too-long',
      `The pattern has ${pattern.length} characters; at most ${longestPattern} are allowed`,
      'Shorten it.',
    );
  }
  const ignoreCase = pattern.startsWith('(?i)');
  const source = ignoreCase ? pattern.slice(4) : pattern;
  if (/(?<!\\)(?:\\\\)*(?:\\[1-9]|\\k<|\(\?(?:[=!]|<[=!]))/.test(source)) {
    refuse(
      'pattern-unsupported',
      'The pattern has a back reference or look-around, which are not supported',
      'Write it without them.',
    );
  }
  if (hasNestedQuantifier(source)) {
    refuse(
      'pattern-nested-repeat',
      'The pattern repeats a group that itself repeats, which can take too long',
      'Write (a+)+ as a+.',
    );
  }
  try {
    return new RegExp(source, ignoreCase ? 'i' : '');
  } catch (thrown) {
    const [, reason = ''] = /: ([^:]*)$/.exec((thrown as Error).message) ?? [];
    return refuse(
      'pattern-invalid',
      `The pattern is not a valid regular expression: ${reason}`,
      'Escape ( ) [ ] { } . * + ? with \\',
    );
  }
}

const context = createContext({ task: undefined as (() => void) | undefined });
const script = new Script('task()');

/**
 * Runs `task` and stops it after `budgetMs` of processor time, even within a regular expression. If it was
 * stopped early because other processes were busy, it is called again and continues.
 */
function bounded(task: () => void, budgetMs: number): void {
  context['task'] = task;
  const before = threadCpuMs();
  try {
    while (!endsWithin(budgetMs)) {
      const usedMs = threadCpuMs() - before;
      if (usedMs < budgetMs / 2) continue;
      refuse(
        'pattern-too-slow',
        'The pattern takes too long on these lines',
        'Make it more specific, with fewer * and +.',
      );
    }
  } finally {
    context['task'] = undefined;
  }
}

/** Processor time of this thread in ms (`utime` in proc(5)); without /proc, that of the process. */
function threadCpuMs(): number {
  try {
    const stat = readFileSync('/proc/thread-self/stat', 'latin1');
    return Number(stat.slice(stat.lastIndexOf(')')).split(' ')[12]) * 10;
  } catch {
    return process.cpuUsage().user / 1000;
  }
}

/** Runs the context's task; false if it was stopped by the time limit. */
function endsWithin(timeout: number): boolean {
  try {
    script.runInContext(context, { timeout });
    return true;
  } catch (thrown) {
    if ((thrown as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw thrown;
    return false;
  }
}

/** Creates a matcher with a time limit for any pattern. Only the first 16 KiB of a line are matched. */
export function createMatcher(pattern: string, budgetMs: number = defaultBudgetMs): LineMatcher {
  const expression = parsePattern(pattern);
  return (lines) => {
    const matches: boolean[] = [];
    while (matches.length < lines.length) {
      bounded(() => {
        for (let size = 0; size < batchSize && matches.length < lines.length;) {
          const line = lines[matches.length] ?? '';
          size += Math.min(line.length, longestSubject) + 1;
          matches.push(expression.test(line.length > longestSubject ? line.slice(0, longestSubject) : line));
        }
      }, budgetMs);
    }
    return matches;
  };
}
