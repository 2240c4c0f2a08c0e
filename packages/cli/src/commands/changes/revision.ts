import {
  parseSpec,
  type RevisionDetail,
  type RevisionDiff,
  type RevisionView,
  type RolloutStrategy,
} from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { changeLines, diffText, secretLines } from '../../terminal/output/changes.js';
import { commitText } from '../../terminal/output/git.js';
import { strategyLine, strategyOption } from '../../terminal/output/strategy.js';
import { formatTable } from '../../terminal/output/table.js';
import { localTime, type Palette, printable } from '../../terminal/output/text.js';
import { followApplied } from './applied.js';
import { commitOnce } from './commit-once.js';
import { refuseIfFollowingGit } from './followed-git.js';
import { goBack, oldSecretsOption, pastMigrationsOption, type WayBackFlags } from './way-back.js';

function revisionTable(revisions: readonly RevisionView[]): string {
  return formatTable(revisions, [
    { heading: 'REVISION', cell: (r) => String(r.number), right: true },
    { heading: 'STATUS', cell: (r) => r.status },
    { heading: 'TIME', cell: (r) => localTime(r.createdAt) },
    { heading: 'AUTHOR', cell: (r) => r.author },
    { heading: 'REASON', cell: (r) => reasonOf(r) || '-' },
  ]);
}

/** Describes a revision. It goes to standard error, so that the spec can be piped to `shoal apply -`. */
function revisionHead(r: RevisionDetail): string {
  return `revision ${r.number}, ${r.status}, by ${r.author} at ${localTime(r.createdAt)}${reasonOf(r) === '' ? '' : `: ${reasonOf(r)}`}`;
}

function reasonOf({ commit, reason }: RevisionView): string {
  return commit === undefined ? printable(reason) : commitText(commit);
}

/** The comparison of two revisions as text. */
export function diffOf(diff: RevisionDiff, paint: Palette): string {
  if (diff.text === '' && diff.secrets.length === 0)
    return `Revisions ${diff.from} and ${diff.to} are the same.\n`;
  const changes = `${changeLines(diff.changes, paint)}${secretLines(diff.secrets, paint)}`;
  return `${changes}\n${diffText(diff.text, paint)}`.trimEnd().concat('\n');
}

async function diff(
  context: CommandContext,
  from: number | undefined,
  to: number | undefined,
): Promise<void> {
  const input = { ...(from === undefined ? {} : { from }), ...(to === undefined ? {} : { to }) };
  const answer = await context.withClient((client) => client.call('revision.diff', input));
  context.show(answer, (d) => diffOf(d, context.paint));
}

/** How to restore a revision. */
export interface RestoreFlags extends WayBackFlags {
  readonly reason?: string;
  readonly basedOn?: number;
  readonly detach?: boolean;
  readonly settings?: boolean;
  readonly pauseGit?: boolean;
  readonly strategy?: RolloutStrategy;
}

/** Commits an old revision again, or only these `services` of it, and follows its rollout. */
export async function restoreRevision(
  context: CommandContext,
  client: ControllerClient,
  revision: number,
  flags: RestoreFlags,
  services?: readonly string[],
): Promise<void> {
  const input = {
    revision,
    ...(services?.length ? { services } : {}),
    ...(services && flags.settings && { settings: true }),
    ...(flags.reason === undefined ? {} : { reason: flags.reason }),
    ...(flags.basedOn === undefined ? {} : { basedOn: flags.basedOn }),
    ...(flags.strategy === undefined ? {} : { strategy: flags.strategy }),
  };
  if (!context.json && !services) {
    const { spec } = await client.call('revision.get', { number: revision });
    const { rollout } = parseSpec(spec, `revision ${revision}`);
    context.progress(() => strategyLine(rollout, revision, flags.strategy));
  }
  const applied = await goBack(context, flags, (accepted) =>
    commitOnce(context, client, {
      send: () => client.call('spec.restore', { ...input, ...accepted }),
      ...(services
        ? { partial: { reason: flags.reason || `restores revision ${revision}`, services: [] } }
        : { specHash: async () => (await client.call('revision.get', { number: revision })).specHash }),
    }),
  );
  await followApplied(context, client, applied, flags);
}

async function restore(
  context: CommandContext,
  number: string,
  flags: RestoreFlags & { service?: string[] },
): Promise<void> {
  const revision = positiveInteger(number);
  await context.withClient(async (client) => {
    const services = flags.service ?? (flags.settings ? [] : undefined);
    if (services && !flags.pauseGit) await refuseIfFollowingGit(client);
    await restoreRevision(context, client, revision, flags, services);
  });
}

/** Adds the flags of `restoreRevision`. */
export function withRestoreOptions(command: Command): Command {
  return command
    .option('--reason <text>', 'Record why you make this change; the text is stored with the revision')
    .option('--based-on <revision>', 'Fail if another revision was committed after this one', positiveInteger)
    .addOption(strategyOption())
    .addOption(pastMigrationsOption())
    .addOption(oldSecretsOption())
    .option(
      '--pause-git',
      'Restore a single service even though the cluster follows a Git branch. New commits then wait until you run "shoal git resume"',
    )
    .option('--detach', "Don't wait for the rollout to end");
}

/** `shoal revision ls|show|diff|restore`. */
export function addRevisionCommands(program: Command): void {
  const revision = program
    .command('revision')
    .description('Show, compare and restore revisions, the numbered snapshots of the spec');
  revision
    .command('ls')
    .description('List revisions, newest first')
    .option('-n, --limit <count>', 'List at most this many', positiveInteger, 20)
    .action(
      action(async (context: CommandContext, flags: { limit: number }) => {
        const answer = await context.withClient((client) =>
          client.call('revision.list', { limit: flags.limit }),
        );
        context.show(answer.revisions, revisionTable);
      }),
    );
  revision
    .command('show')
    .argument('[number]', 'The number of the revision, from "shoal revision ls"')
    .description('Show the spec of a revision (default: the newest)')
    .action(
      action(async (context: CommandContext, number: string | undefined) => {
        const input = number === undefined ? {} : { number: positiveInteger(number) };
        const answer = await context.withClient((client) => client.call('revision.get', input));
        if (!context.json) context.note(revisionHead(answer));
        context.show(answer, (r) => r.spec);
      }),
    );
  revision
    .command('diff')
    .argument('[from]', 'The number of the older revision')
    .argument('[to]', 'The number of the newer revision')
    .description('Compare two revisions (default: the newest with the one before it)')
    .action(
      action(async (context: CommandContext, from: string | undefined, to: string | undefined) => {
        await diff(
          context,
          from === undefined ? undefined : positiveInteger(from),
          to === undefined ? undefined : positiveInteger(to),
        );
      }),
    );
  const restoring = revision
    .command('restore')
    .argument('<number>', 'The number of the revision, from "shoal revision ls"')
    .description(
      'Roll out an earlier revision again, with the blueprint versions that it used. It is stored as a new revision. The exit codes are those of "shoal apply".',
    );
  withRestoreOptions(restoring)
    .option(
      '--service <name>',
      'Restore only this service, and leave the others as they are; can be repeated',
      (name: string, names: string[] = []) => [...names, name],
    )
    .option('--settings', 'Restore only network, offSite and hostsFile, beside the services of --service')
    .action(action(restore));
}
