import { type EventLog, type FinalResults, Parser, type Result } from 'tap-parser';
import { stringify } from 'yaml';

/** What a test file reported. */
export interface Outcome {
  readonly path: string;
  readonly seconds: number;
  /** Number of assertions that passed. */
  passed: number;
  /** One text for each failure: where it happened, and tap's diagnostics. */
  readonly failures: string[];
  /** One reason for each skipped test. */
  readonly skips: string[];
  /** Its comments: what it measured. */
  readonly figures: string[];
}

/** A process that has ended. */
export interface Ended {
  readonly stdout: string;
  readonly seconds: number;
  /** Set unless it ended by itself with exit code 0, e.g. `exit code 1`. */
  readonly problem: string | undefined;
}

/**
 * Reads the TAP of a process that ran these files; with several, each is a subtest named by its path. A file only
 * passes if it reported a test, its output is complete, and its process ended well.
 */
export function readOutcomes(paths: readonly string[], { stdout, seconds, problem }: Ended): Outcome[] {
  const events = Parser.parse(stdout);
  const points = testPoints(events);
  const outcomes = paths.map((path): Outcome => {
    const own = paths.length === 1 ? undefined : points.find(({ name }) => name === path);
    const time = paths.length === 1 ? seconds : (own?.result?.time ?? 0) / 1000;
    const outcome = { path, seconds: time, passed: 0, failures: [], skips: [], figures: [] };
    if (paths.length === 1) addEvents(outcome, events, []);
    else if (own !== undefined) addPoint(outcome, own, []);
    return outcome;
  });
  for (const { passed, failures, skips } of outcomes)
    if (passed + failures.length + skips.length === 0)
      failures.push(`no test ran (${problem ?? 'exit code 0'})`);
  if (outcomes.every(({ failures }) => failures.length === 0)) {
    const rest = problem ?? (isComplete(events) ? undefined : 'its output is incomplete');
    if (rest !== undefined) outcomes.at(-1)?.failures.push(`the process failed after its last test: ${rest}`);
  }
  return outcomes;
}

/** An assertion, or a subtest with its events. A subtest that broke off has no result. */
interface Point {
  readonly name: string;
  result?: Result;
  readonly events?: EventLog;
}

function testPoints(events: EventLog): Point[] {
  const points: Point[] = [];
  for (const [type, value] of events) {
    const last = points.at(-1);
    if (type === 'child') {
      const title = (value as EventLog).find(([type]) => type === 'comment')?.[1] as string;
      points.push({ name: title.replace('# Subtest:', '').trim(), events: value });
    } else if (type === 'assert' && last !== undefined && last.result === undefined) last.result = value;
    else if (type === 'assert') points.push({ name: (value as Result).name, result: value });
  }
  return points;
}

function addEvents(outcome: Outcome, events: EventLog, titles: readonly string[]): void {
  for (const point of testPoints(events)) addPoint(outcome, point, [...titles, point.name]);
  for (const [type, text] of events)
    if (type === 'comment' && !/^# (Subtest|time=|\{ total|test count\(|No tests found)/.test(text))
      outcome.figures.push((text as string).slice(2).trim());
}

function addPoint(outcome: Outcome, { result, events }: Point, titles: readonly string[]): void {
  const failuresBefore = outcome.failures.length;
  if (events !== undefined) addEvents(outcome, events, titles);
  const skip = result?.skip || result?.todo;
  if (skip) outcome.skips.push(skip === true ? 'no reason given' : skip);
  else if (result?.ok) outcome.passed += events === undefined ? 1 : 0;
  else if (outcome.failures.length === failuresBefore) {
    const details = result === undefined ? 'broke off' : stringify(result.diag ?? {}, { lineWidth: 0 });
    outcome.failures.push(`${titles.join(' > ')}\n${details.trimEnd()}`.trimStart());
  }
}

function isComplete(events: EventLog): boolean {
  return events.some(([type, results]) => type === 'complete' && (results as FinalResults).ok);
}
