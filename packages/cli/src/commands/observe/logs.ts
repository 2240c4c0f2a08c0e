import {
  durationPattern,
  type LogLine,
  logSearchExamples,
  logSourceOf,
  parseDuration,
  ShoalError,
} from '@shoal/common';
import { highlightsOf, type LogFilter, logViewPath, viewOfFilter } from '@shoal/common/log-search';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { findTarget } from '../../client/find-target.js';
import { serviceNames, sourceNames } from '../../client/known-names.js';
import { type CommandContext, contextOf, type GlobalFlags } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { logLineText } from '../../terminal/output/log-line.js';
import { printable } from '../../terminal/output/text.js';
import { followLogs } from './follow-logs.js';
import {
  type LogRun,
  printAll,
  printAround,
  printFields,
  printHistogram,
  printNewest,
  printUsage,
} from './search-logs.js';
import { TimeOrder } from './time-order.js';

interface LogFlags extends GlobalFlags {
  readonly follow?: boolean;
  readonly node?: string;
  readonly service?: string;
  readonly source?: string;
  readonly grep?: string;
  readonly since?: string;
  readonly until?: string;
  readonly lines?: number;
  readonly all?: boolean;
  readonly around?: number;
  readonly histogram?: boolean;
  readonly fields?: boolean;
  readonly usage?: boolean;
  readonly link?: boolean;
  readonly raw?: boolean;
}

/** How long live lines wait for older ones of other nodes, and how often they are printed, ms. */
const holdMs = 1500;
const printEveryMs = 100;

const help = `
Words and conditions must all be true:
${logSearchExamples.map(([search, finds]) => `  ${search.padEnd(22)}${finds}`).join('\n')}
Put quotes, *, < and > in single quotes for the shell, and -- before a -word.`;

/** Parses a duration before `now` (`10m`) or an ISO time, to ms since the epoch. */
export function parseSince(text: string, now: number): number {
  if (new RegExp(durationPattern).test(text)) return now - parseDuration(text);
  const at = Date.parse(text);
  if (Number.isNaN(at)) {
    throw new ShoalError(
      'time-invalid',
      `"${text}" is neither a duration (10m, 2h) nor a time (2026-03-01T14:00)`,
    );
  }
  return at;
}

function filterOf(
  words: readonly string[],
  { node, service, source, grep, since, until }: LogFlags,
): LogFilter {
  const search = words.join(' ').trim();
  const time = (text: string): number => Math.max(0, parseSince(text, Date.now()));
  return {
    ...(search === '' ? {} : { search }),
    ...(node === undefined ? {} : { node }),
    ...(service === undefined ? {} : { service }),
    ...(source === undefined ? {} : { source: logSourceOf(source) }),
    ...(grep === undefined ? {} : { grep }),
    ...(since === undefined ? {} : { since: time(since) }),
    ...(until === undefined ? {} : { until: time(until) }),
  };
}

/**
 * Warns about unknown services and sources. They aren't errors, because old lines of removed services may
 * still be stored.
 */
export async function warnAboutUnknown(
  context: CommandContext,
  client: ControllerClient,
  { service, source }: Pick<LogFlags, 'service' | 'source'>,
): Promise<void> {
  const warn = (what: string, name: string, known: readonly string[]): void =>
    context.note(`Unknown ${what} "${printable(name)}". Known: ${known.join(', ') || 'none'}`);
  const services = service === undefined ? [] : await serviceNames(client);
  if (service !== undefined && !services.includes(service)) {
    warn('service', service, services);
    return;
  }
  const sources = source === undefined ? [] : await sourceNames(client, service);
  if (source !== undefined && !sources.includes(source)) {
    warn(service === undefined ? 'source' : `source of ${service}`, source, sources);
  }
}

async function follow({ context, client, filter, raw, limit }: LogRun): Promise<void> {
  await warnAboutUnknown(context, client, filter);
  // The stream has no notes, but it reports errors by itself.
  const found = await client
    .call('log.search', { ...filter, since: 0, until: 1, limit: 1 })
    .catch(() => undefined);
  for (const note of found?.notes ?? []) context.note(note);
  const highlights = highlightsOf(filter);
  const order = new TimeOrder(holdMs);
  const text = (line: LogLine): string => logLineText(line, context.paint, raw, highlights);
  const print = (now: number): void => {
    for (const line of order.take(now)) context.showLine(line, text);
  };
  const timer = setInterval(() => print(performance.now()), printEveryMs);
  try {
    const input = { ...filter, ...(limit === undefined ? {} : { backlog: limit }) };
    await followLogs(context, client, input, (line) => order.add(line, performance.now()));
  } finally {
    clearInterval(timer);
    print(Number.POSITIVE_INFINITY);
  }
}

async function printLink(context: CommandContext, filter: LogFilter, flags: LogFlags): Promise<void> {
  const range = flags.follow ? filter : { until: Date.now(), ...filter };
  const path = logViewPath({ ...viewOfFilter(range), raw: flags.raw ? '1' : '' });
  const origin = (await findTarget(flags)).context?.url;
  if (origin === undefined)
    context.note("Put the console's address before this path. After shoal login, it is included.");
  context.show({ url: origin === undefined ? path : new URL(path, origin).href }, ({ url }) => `${url}\n`);
}

function printStored(run: LogRun, { histogram, fields, usage, all, around }: LogFlags): Promise<boolean> {
  if (histogram) return printHistogram(run);
  if (fields) return printFields(run);
  if (usage) return printUsage(run);
  if (all) return printAll(run);
  return around === undefined ? printNewest(run) : printAround(run, around);
}

async function logs(context: CommandContext, words: readonly string[], flags: LogFlags): Promise<void> {
  const filter = filterOf(words, flags);
  if (flags.link) return printLink(context, filter, flags);
  await context.withClient(async (client) => {
    const run = { context, client, filter, raw: flags.raw === true, limit: flags.lines };
    if (flags.follow) await follow(run);
    else if (!(await printStored(run, flags))) await warnAboutUnknown(context, client, filter);
  });
}

/** `shoal logs [WORDS...]`. */
export function addLogsCommand(program: Command): void {
  const modes = ['follow', 'all', 'around', 'histogram', 'fields', 'usage'];
  const mode = (flags: string, description: string, ...conflicts: string[]): Option => {
    const option = new Option(flags, description);
    return option.conflicts([...modes.filter((name) => name !== option.name()), ...conflicts]);
  };
  program
    .command('logs')
    .description('Search service logs of all nodes, oldest first; with --json, one document per line')
    .argument('[words...]', 'Show only lines with these words and fields (see below)')
    .addOption(mode('-f, --follow', 'Keep printing new lines, in order of time, until Ctrl-C', 'until'))
    .option('--node <name>', 'Show only this node')
    .option('--service <name>', 'Show only this service')
    .option('--source <name>', 'Show only this log type, e.g. access, error, journal or "System log"')
    .option(
      '--grep <pattern>',
      'Show only lines that match this regular expression, either as displayed or as with --raw; slower than a search for words',
    )
    .option(
      '--since <time>',
      'Show lines since this time: how long ago (10m, 2h), or a date and time (2027-03-01T14:00)',
    )
    .option('--until <time>', 'Show lines up to this time, written like --since')
    .option(
      '-n, --lines <count>',
      'Show at most this many lines, the newest (default: 200; 20 with -f or -C)',
      positiveInteger,
    )
    .addOption(mode('--all', 'Show all matching lines, however many', 'lines'))
    .addOption(
      mode(
        '-C, --around <count>',
        'Show this many lines of the same log before and after each hit',
      ).argParser(positiveInteger),
    )
    .addOption(mode('--histogram', 'Count matching lines over time (default: the last hour)', 'lines'))
    .addOption(mode('--fields', 'Show frequent values of fields in the newest 10000 matching lines'))
    .addOption(
      mode(
        '--usage',
        'Show how old the oldest stored lines of each log are, and the disk space that it uses',
      ).conflicts(['lines', 'grep', 'since', 'until', 'link']),
    )
    .option('--link', 'Print the link to this search in the console')
    .option('--raw', 'Show lines as they were written; by default, JSON access logs are shortened')
    .addHelpText('after', help)
    .action((words: string[], _: unknown, command: Command) =>
      logs(contextOf(command), words, command.optsWithGlobals<LogFlags>()),
    );
}
