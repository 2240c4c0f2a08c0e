import { groupBy, type NewLogLine, plainText } from '@shoal/common';

const mostLines = 5;
const longestLine = 300;

/** The same for lines that only differ in times, counts and identifiers. */
function patternOf(line: string): string {
  return line.slice(0, longestLine).replace(/[\w-]+/g, (word) => (/\d/.test(word) ? '0' : word));
}

/** The kinds of `lines` that aren't among the `earlier` ones, the most frequent first. */
export function newLines(lines: readonly string[], earlier: readonly string[]): NewLogLine[] {
  const known = new Set(earlier.map(patternOf));
  // Indented lines continue a message, such as a stack trace.
  const beginnings = lines.filter((line) => /^\S/.test(line));
  const isError = ({ line }: NewLogLine) => Number(/error|exception|fatal|panic|fail|refused/i.test(line));
  return [...groupBy(beginnings, patternOf)]
    .filter(([pattern]) => !known.has(pattern))
    .map(([, alike]) => ({ line: plainText(alike[0], longestLine), count: alike.length }))
    .sort((a, b) => isError(b) - isError(a) || b.count - a.count)
    .slice(0, mostLines);
}

/** A line for receivers, whose readers may have no right to the logs: without credentials, queries and people's addresses. */
export function maskedLine(line: string): string {
  return line
    .replace(/[^\s/@"'<(]+@[\w.-]+/g, '…')
    .replace(/\?\S+/g, '?…')
    .replace(
      /((?:passw|secret|token|key|auth|cookie|session)(?!\w*(?:error|exception))\w*["']?\s*[=:]).*/i,
      '$1…',
    )
    .replace(/[\w+=-]{20,}/g, (word) => (/\d/.test(word) ? '…' : word));
}
