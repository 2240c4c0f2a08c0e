import { missingHistoryText, parseLogPosition, ShoalError } from '@shoal/common';
import {
  findLines,
  frequentValues,
  highlightsOf,
  type LogFilter,
  type LogPage,
  missingIn,
  type SearchLogs,
  searchPages,
} from '@shoal/common/log-search';
import type { ControllerClient } from '../../client/client.js';
import { outputDrained } from '../../terminal/closed-pipes.js';
import type { CommandContext } from '../../terminal/context.js';
import { logLineText } from '../../terminal/output/log-line.js';
import { fieldsText, histogramText, usageText } from '../../terminal/output/log-summaries.js';
import { localTime } from '../../terminal/output/text.js';
import { groupsAround } from './logs-around.js';

/** A run of `shoal logs` that reads stored lines. Each function for it resolves to whether any line matched. */
export interface LogRun {
  readonly context: CommandContext;
  readonly client: ControllerClient;
  readonly filter: LogFilter;
  readonly raw: boolean;
  /** How many of the newest matching lines to read; undefined: the default. */
  readonly limit: number | undefined;
}

const defaultLimits = { lines: 200, hits: 20, fields: 10_000 } as const;
const histogramSteps = 40;
const valuesPerField = 5;

function searchOf({ client }: LogRun): SearchLogs {
  return (input) => client.call('log.search', input);
}

function noteMissing({ context }: LogRun, { missing, notes = [] }: Pick<LogPage, 'missing' | 'notes'>): void {
  for (const note of notes) context.note(note);
  if (missing !== undefined) context.note(missingHistoryText(missing, 'log lines'));
}

/** Searches for as long as it takes. Once it has shown progress, Ctrl-C returns what was found so far. */
function findNewest(run: LogRun, limit: number): Promise<LogPage> {
  const { context } = run;
  return new Promise((resolve, reject) => {
    const onProgress = (found: LogPage): void => {
      const { interrupted } = context;
      interrupted.throwIfAborted();
      interrupted.onabort = () => resolve(found);
      const reached = localTime(parseLogPosition(found.next ?? '').at);
      context.progress(
        (paint) =>
          `${paint.dim(`Searched back to ${reached}, found ${found.lines.length}. Ctrl-C stops.`)}\n`,
      );
    };
    findLines(searchOf(run), run.filter, limit, onProgress).then(resolve, reject);
  });
}

function noteIncomplete(run: LogRun, found: LogPage, limit: number, [one, many]: [string, string]): void {
  noteMissing(run, found);
  if (!found.truncated) return;
  const advice =
    found.lines.length < limit
      ? 'to see others, narrow the search with --since, --node, --service or --grep'
      : 'to see more, use --lines N';
  const { length } = found.lines;
  run.context.note(`Only the newest ${length === 1 ? one : `${length} ${many}`}; ${advice}.`);
}

/** Prints the newest matching lines. */
export async function printNewest(run: LogRun): Promise<boolean> {
  const { context, filter, raw, limit = defaultLimits.lines } = run;
  const found = await findNewest(run, limit);
  const highlights = highlightsOf(filter);
  for (const line of found.lines)
    context.showLine(line, () => logLineText(line, context.paint, raw, highlights));
  noteIncomplete(run, found, limit, ['line is shown', 'lines are shown']);
  return found.lines.length > 0;
}

/** Prints the newest matching lines, marked with `>`, each with `count` lines before and after it. */
export async function printAround(run: LogRun, count: number): Promise<boolean> {
  const { context, filter, raw, limit = defaultLimits.hits } = run;
  const { paint } = context;
  const found = await findNewest(run, limit);
  const highlights = highlightsOf(filter);
  const groups = await groupsAround(searchOf(run), found.lines, count, context.interrupted);
  for (const [index, group] of groups.entries()) {
    if (index > 0 && !context.json) context.print(`${paint.dim('--')}\n`);
    for (const line of group) {
      context.showLine(line, ({ hit }) =>
        hit ? `> ${logLineText(line, paint, raw, highlights)}` : `  ${logLineText(line, paint, raw)}`,
      );
    }
  }
  noteIncomplete(run, found, limit, ['hit is shown', 'hits are shown']);
  return found.lines.length > 0;
}

/** Prints all matching lines, no faster than they are read. It ends at the present, however fast new lines arrive. */
export async function printAll(run: LogRun): Promise<boolean> {
  const { context, filter, raw } = run;
  const highlights = highlightsOf(filter);
  const query = { until: Math.max(Date.now(), filter.since ?? 0), ...filter, oldest: true };
  let incomplete: Pick<LogPage, 'missing' | 'notes'> = {};
  let isFound = false;
  for await (const page of searchPages(searchOf(run), query, Number.POSITIVE_INFINITY)) {
    for (const line of page.lines) {
      context.showLine(line, () => logLineText(line, context.paint, raw, highlights));
      if (!(await outputDrained())) return true;
    }
    isFound ||= page.lines.length > 0;
    incomplete = { notes: page.notes ?? [], ...missingIn([incomplete, page]) };
    if (page.truncated && page.next === undefined)
      context.note(
        'The search took too long, so newer lines are missing. Narrow it with --node or --service.',
      );
  }
  noteMissing(run, incomplete);
  return isFound;
}

/** Prints the frequent values of each field among the newest matching lines. */
export async function printFields(run: LogRun): Promise<boolean> {
  const { context, limit = defaultLimits.fields } = run;
  const found = await findNewest(run, limit);
  const counted = { lines: found.lines.length, fields: frequentValues(found.lines, valuesPerField) };
  context.show(counted, ({ lines, fields }) => fieldsText(fields, lines));
  noteIncomplete(run, found, limit, ['line was counted', 'lines were counted']);
  return found.lines.length > 0;
}

/** Prints the number of matching lines over time. */
export async function printHistogram(run: LogRun): Promise<boolean> {
  const { context, client, filter } = run;
  const histogram = await client.call('log.histogram', { ...filter, points: histogramSteps });
  context.show(histogram, histogramText);
  noteMissing(run, histogram);
  if (histogram.truncated)
    context.note(
      'Counting took too long, so older lines are missing. Narrow it with --since, --node or --service.',
    );
  return histogram.counts.some((count) => count > 0);
}

/** Prints how far back each source reaches, and its size. */
export async function printUsage(run: LogRun): Promise<boolean> {
  if (run.filter.search !== undefined) {
    throw new ShoalError('argument-invalid', "--usage can't search for words", {
      hint: 'Narrow it with --node, --service or --source.',
    });
  }
  const usage = await run.client.call('log.usage', run.filter);
  run.context.show(usage, usageText);
  noteMissing(run, usage);
  return usage.sources.length > 0;
}
