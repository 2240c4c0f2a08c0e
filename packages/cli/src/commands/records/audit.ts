import {
  type AuditCheck,
  type AuditEntry,
  type AuditResult,
  type OperationInput,
  ShoalError,
} from '@shoal/common';
import { type Command, Option } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { outputDrained } from '../../terminal/closed-pipes.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { auditCheckText, auditJsonLine, auditLine } from '../../terminal/output/audit.js';
import { confirm } from '../../terminal/output/confirm.js';
import { printable } from '../../terminal/output/text.js';
import { parseSince } from '../observe/logs.js';

interface AuditFlags {
  readonly user?: string;
  readonly operation?: string;
  readonly result?: AuditResult;
  readonly since?: number;
  readonly until?: number;
  readonly before?: string;
  readonly lines: number;
  readonly all?: boolean;
  readonly follow?: boolean;
}

type Filter = Omit<OperationInput<'audit.list'>, 'limit'>;

const results: readonly AuditResult[] = ['ok', 'failed', 'refused', 'started'];
const pageSize = 500;
/** Searches and checks can read the whole log. */
const patient = { timeoutMs: 600_000 };

function show(context: CommandContext, entry: AuditEntry): void {
  context.print(context.json ? auditJsonLine(entry) : auditLine(entry, context.paint));
}

async function* pages(client: ControllerClient, filter: Filter, most: number) {
  let [query, left] = [filter, most];
  while (left > 0) {
    const page = await client.call('audit.list', { ...query, limit: Math.min(left, pageSize) });
    yield page;
    if (page.next === undefined) return;
    query = { ...filter, before: page.next };
    left -= page.entries.length;
  }
}

async function showAll(context: CommandContext, client: ControllerClient, filter: Filter): Promise<void> {
  for await (const { entries } of pages(client, filter, Infinity)) {
    for (const entry of entries) show(context, entry);
    if (!(await outputDrained())) return;
  }
}

async function audit(context: CommandContext, { lines, all, follow, ...filter }: AuditFlags): Promise<void> {
  await context.withClient(async (client) => {
    if (all === true) return showAll(context, client, filter);
    let after = follow === true ? (await client.call('audit.status', {})).sequence : 0;
    const entries: AuditEntry[] = [];
    let next: string | undefined;
    for await (const page of pages(client, filter, lines)) {
      entries.push(...page.entries);
      next = page.next;
    }
    after = Math.max(after, entries[0]?.sequence ?? 0);
    for (const entry of entries.reverse()) show(context, entry);
    if (follow === true) {
      const open = () => client.watch('audit.follow', { ...filter, after }, context.interrupted);
      return keepFollowing(context, open, (entry) => {
        after = entry.sequence ?? after;
        show(context, entry);
      });
    }
    if (entries.length === 0) context.note('No matching entries.');
    if (next !== undefined)
      context.note(`There are older entries; to see them, use --before ${printable(next)} or --all.`);
  }, patient);
}

function report(context: CommandContext, check: AuditCheck): void {
  context.show(check, () => auditCheckText(check, context.paint));
  if (check.problems.length === 0) return;
  const compare = 'Compare it with your syslog server or a backup.';
  const canAccept = check.problems.some(({ kind }) => kind !== 'head');
  throw new ShoalError('audit-damaged', 'The audit log failed its check', {
    hint: canAccept ? `${compare} When you know the cause: shoal audit accept --reason TEXT` : compare,
  });
}

async function verify(context: CommandContext, flags: { head?: string }): Promise<void> {
  context.progress((paint) => paint.dim('Checking the audit log ...\n'));
  report(context, await context.withClient((client) => client.call('audit.verify', flags), patient));
}

async function accept(
  context: CommandContext,
  { reason, yes }: { reason: string; yes?: boolean },
): Promise<void> {
  await context.withClient(async (client) => {
    const { problems } = await client.call('audit.verify', {});
    for (const { text } of problems) context.note(`${text}.`);
    if (yes !== true && problems.length > 0) await confirm('Stop reporting these problems?');
    report(context, await client.call('audit.accept', { reason }));
  }, patient);
}

/** `shoal audit [-f]`, `audit verify` and `audit accept`. */
export function addAuditCommands(program: Command): void {
  const time = (text: string) => Math.max(0, parseSince(text, Date.now()));
  const command = program
    .command('audit')
    .description(
      'Show the audit log: who did what, from where, and with which result. With --json, each entry is one line.',
    )
    .option('--user <user>', 'Show only entries of this user, or of token:NAME')
    .option('--operation <operation>', 'Show only this operation (secret.set) or group (secret)')
    .addOption(new Option('--result <result>', 'Show only entries with this result').choices(results))
    .option(
      '--since <time>',
      'Show entries since this time: how long ago (10m, 2h), or a date and time (2027-03-01T14:00)',
      time,
    )
    .option('--until <time>', 'Show entries up to this time', time)
    .option('-n, --lines <count>', 'Show at most this many entries, the newest', positiveInteger, 50)
    .option('--before <position>', 'Show the next older page; the position is printed with the previous page')
    .addOption(new Option('--all', 'Show all matching entries, newest first').conflicts('lines'))
    .addOption(
      new Option('-f, --follow', 'Keep printing new entries until Ctrl-C').conflicts([
        'all',
        'until',
        'before',
      ]),
    )
    .action(action(audit));
  command
    .command('verify')
    .description('Check that no entry was changed, removed, inserted or moved. Exits with 7 if one was.')
    .option(
      '--head <head>',
      'Also check that the log still contains this entry. Give the head (NUMBER:HASH) that an earlier check printed',
    )
    .action(action(verify));
  command
    .command('accept')
    .description(
      'Acknowledge the problems that "shoal audit verify" found. They are recorded in the log, and no longer reported.',
    )
    .requiredOption('--reason <text>', 'Explain what caused the problems')
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(accept));
}
