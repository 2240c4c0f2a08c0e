import type { LogLine } from '@shoal/common';
import { missingHistoryText, parseDuration, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../client/client.js';
import { serviceNames, sourceNames } from '../client/known-names.js';
import type { CommandContext } from '../context.js';
import { action } from '../context.js';
import { positiveInteger } from '../output/arguments.js';
import { grepExpression, logLineText } from '../output/log-line.js';
import { printable } from '../output/text.js';
import { followLogs } from './follow-logs.js';

interface LogFlags {
  readonly follow?: boolean;
  readonly node?: string;
  readonly service?: string;
  readonly source?: string;
  readonly grep?: string;
  readonly since?: string;
  readonly lines?: number;
  readonly raw?: boolean;
}

/** Parses a duration before `now` (`10m`) or an ISO time, to ms since the epoch. */
export function parseSince(text: string, now: number): number {
  if (/^\d+(ms|s|m|h|d)$/.test(text)) return now - parseDuration(text);
  const at = Date.parse(text);
  if (Number.isNaN(at)) {
    throw new ShoalError(
      'time-invalid',
      `"${text}" is neither a duration (10m, 2h) nor a time (2026-03-01T14:00)`,
    );
  }
  return at;
}

function query(flags: LogFlags): {
  node?: string;
  service?: string;
  source?: string;
  grep?: string;
  since?: number;
} {
  return {
    ...(flags.node === undefined ? {} : { node: flags.node }),
    ...(flags.service === undefined ? {} : { service: flags.service }),
    ...(flags.source === undefined ? {} : { source: flags.source }),
    ...(flags.grep === undefined ? {} : { grep: flags.grep }),
    ...(flags.since === undefined ? {} : { since: parseSince(flags.since, Date.now()) }),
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

/** Number of lines that the controller returns by default. */
const defaultLines = 200;

/** The controller also shortens answers that are too large or take too long. */
function truncationNote(shown: number, wanted: number): string {
  const advice =
    shown < wanted
      ? 'to see others, narrow the search with --since, --node, --service or --grep'
      : 'to see more, use --lines N';
  return `Only the newest ${shown} lines are shown; ${advice}.`;
}

async function logs(context: CommandContext, flags: LogFlags): Promise<void> {
  const sought = flags.grep === undefined ? undefined : grepExpression(flags.grep);
  const line = (l: LogLine): string => logLineText(l, context.paint, flags.raw === true, sought);
  await context.withClient(async (client) => {
    if (flags.follow === true) {
      await warnAboutUnknown(context, client, flags);
      const input = { ...query(flags), ...(flags.lines === undefined ? {} : { backlog: flags.lines }) };
      await followLogs(context, client, input, (l) => context.showLine(l, line));
      return;
    }
    const input = { ...query(flags), ...(flags.lines === undefined ? {} : { limit: flags.lines }) };
    const answer = await client.call('log.search', input);
    if (answer.lines.length === 0) await warnAboutUnknown(context, client, flags);
    for (const l of answer.lines) context.showLine(l, line);
    if (answer.missing !== undefined) context.note(missingHistoryText(answer.missing, 'log lines'));
    if (answer.truncated) context.note(truncationNote(answer.lines.length, flags.lines ?? defaultLines));
  });
}

/** `shoal logs [-f]`. */
export function addLogsCommand(program: Command): void {
  program
    .command('logs')
    .description('Show service logs of all nodes, oldest first; with --json, one document per line')
    .option('-f, --follow', 'Keep printing new lines until Ctrl-C')
    .option('--node <name>', 'Show only this node')
    .option('--service <name>', 'Show only this service')
    .option('--source <name>', 'Show only this source, e.g. access, error')
    .option(
      '--grep <pattern>',
      'Show only lines that match this regular expression, in their short or original form',
    )
    .option('--since <time>', 'Show lines since this time: a duration back (10m, 2h) or a time')
    .option('-n, --lines <count>', 'Show at most this many lines, the newest', positiveInteger)
    .option('--raw', 'Show lines as they were written; by default, JSON access logs are shortened')
    .action(action(logs));
}
