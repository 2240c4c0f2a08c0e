import { plainText, type ReleaseView } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { changeLines, secretLines } from '../../terminal/output/changes.js';
import { confirm } from '../../terminal/output/confirm.js';
import { warningLines } from '../../terminal/output/plan.js';
import { formatTable } from '../../terminal/output/table.js';
import { localTime } from '../../terminal/output/text.js';
import { followApplied } from './applied.js';
import { commitOnce } from './commit-once.js';
import { refuseIfFollowingGit } from './followed-git.js';
import type { RestoreFlags } from './revision.js';

/** The flags of `shoal undo`. */
export interface UndoFlags extends RestoreFlags {
  readonly to?: number;
}

/** Returns one service to an earlier release, and follows the rollout. */
export async function undoService(
  context: CommandContext,
  client: ControllerClient,
  service: string,
  flags: UndoFlags,
): Promise<void> {
  const { to, basedOn, strategy } = flags;
  const { revision, changes, secrets, migrations, oldSecrets, warnings } = await client.call('release.plan', {
    service,
    ...(to && { revision: to }),
  });
  if (!flags.pauseGit) await refuseIfFollowingGit(client);
  context.progress(
    (paint) =>
      `This restores ${service} from revision ${revision}:\n${changeLines(changes, paint)}${secretLines(secrets, paint)}`,
  );
  if (revision !== (to ?? revision)) context.note(warningLines(warnings, context.paint).trimEnd());
  if (!flags.yes) {
    const harms = [...migrations, ...oldSecrets];
    if (harms.length > 0) context.note(warningLines(harms, context.paint).trimEnd());
    await confirm(`Restore ${service}${harms.length > 0 ? ' anyway' : ''}?`);
  }
  const reason = flags.reason || `restores ${service} from revision ${revision}`;
  const input = {
    service,
    revision,
    reason,
    pastMigrations: flags.pastMigrations ?? (!flags.yes && migrations.length > 0),
    oldSecrets: flags.oldSecrets ?? (!flags.yes && oldSecrets.length > 0),
    ...(basedOn && { basedOn }),
    ...(strategy && { strategy }),
  };
  const applied = await commitOnce(context, client, {
    send: () => client.call('release.restore', input),
    partial: { reason, services: [service] },
  });
  await followApplied(context, client, applied, flags);
}

function releaseTable(releases: readonly ReleaseView[]): string {
  return formatTable(releases, [
    { heading: 'REVISION', cell: (r) => String(r.revision), right: true },
    { heading: 'RESULT', cell: (r) => (r.isCurrent ? 'current' : r.result) },
    { heading: 'TIME', cell: (r) => localTime(r.createdAt) },
    { heading: 'AUTHOR', cell: (r) => plainText(r.commit?.author ?? r.author) },
    { heading: 'REASON', cell: (r) => plainText(r.commit?.subject || r.reason || r.source, 60) || '-' },
    ...(releases.some((r) => r.fileName)
      ? [{ heading: 'FILE', cell: (r: ReleaseView) => plainText(r.fileName ?? '-', 60) }]
      : []),
    { heading: 'EVIDENCE', cell: (r) => plainText(r.failure || r.evidence?.text || '-') },
  ]);
}

async function list(context: CommandContext, service: string, { limit }: { limit: number }): Promise<void> {
  const releases: ReleaseView[] = [];
  await context.withClient(async (client) => {
    let before: number | undefined;
    do {
      const input = { service, limit: Math.min(100, limit - releases.length), ...(before && { before }) };
      const page = await client.call('release.list', input);
      releases.push(...page.releases);
      before = page.next;
    } while (before !== undefined && releases.length < limit);
  });
  context.show(releases, releaseTable);
}

/** `shoal service releases`. */
export function addReleasesCommand(service: Command): void {
  service
    .command('releases')
    .argument('<name>', 'The name of the service')
    .description('List the revisions that changed a service, with their author, result and evidence')
    .option('-n, --limit <count>', 'List at most this many', positiveInteger, 20)
    .action(action(list));
}
