import type { Outcome } from './outcome.js';
import type { JobResult } from './run-job.js';

/** The whole output stays in the job's log. */
const shown = { failures: 5, lines: 60, start: 300, end: 900 };

/** `4 min 5 s` */
export function formatSeconds(seconds: number): string {
  const whole = Math.round(seconds);
  return whole < 60 ? `${whole} s` : `${Math.floor(whole / 60)} min ${whole % 60} s`;
}

/** `N passed, N failed, N skipped`: assertions, and tests that were skipped. */
export function totals(outcomes: readonly Outcome[]): string {
  const sum = (count: (outcome: Outcome) => number): number =>
    outcomes.reduce((all, one) => all + count(one), 0);
  return `${sum((one) => one.passed)} passed, ${sum((one) => one.failures.length)} failed, ${sum((one) => one.skips.length)} skipped`;
}

/** What failed in a job; nothing if it passed. */
export function failureLines({ outcomes, stderr, log }: JobResult): string[] {
  const failures = outcomes.flatMap(({ path, failures }) =>
    failures.map((text) => `FAILED ${path}: ${text}`),
  );
  if (failures.length === 0) return [];
  const details = failures
    .slice(0, shown.failures)
    .flatMap((text) =>
      text.split('\n', shown.lines).map((line, index) => (index === 0 ? line : `  ${line}`)),
    );
  const errors = stderr.trim() === '' ? [] : stderr.trimEnd().split('\n').slice(-shown.lines);
  const more = failures.length > shown.failures ? `${failures.length - shown.failures} more failures. ` : '';
  return [...details, ...errors.map((line) => `  | ${line}`), `${more}All output: ${log}`, ''];
}

/** A failure in one line, without its stack and source. A long one loses its middle: commands give their reason last. */
function gist(failure: string): string {
  const withoutPlaces = failure.replace(/^(at|stack|source):.*\n( .*\n?)*/gm, '');
  const line = withoutPlaces.replace(/\s+/g, ' ').trim();
  const { start, end } = shown;
  return line.length <= start + end ? line : `${line.slice(0, start)} [...] ${line.slice(-end)}`;
}

/** The end of a run: why tests were skipped, which files failed, and the totals as the last line. */
export function summaryLines(outcomes: readonly Outcome[], seconds: number): string[] {
  const reasons = new Map<string, number>();
  for (const reason of outcomes.flatMap(({ skips }) => skips))
    reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
  const failed = outcomes.filter(({ failures }) => failures.length > 0);
  return [
    ...[...reasons].sort().map(([reason, count]) => `Skipped ${count}: ${reason}`),
    ...failed.map(({ path, failures }) => `Failed: ${path}: ${gist(failures[0] ?? '')}`),
    `${outcomes.length} ${outcomes.length === 1 ? 'file' : 'files'} in ${formatSeconds(seconds)}`,
    totals(outcomes),
  ];
}
