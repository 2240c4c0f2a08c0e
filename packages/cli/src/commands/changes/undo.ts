import { differencesOf, type RevisionView, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { positiveInteger } from '../../terminal/output/arguments.js';
import { changeLines, secretLines } from '../../terminal/output/changes.js';
import { confirm } from '../../terminal/output/confirm.js';
import { printable } from '../../terminal/output/text.js';
import { type UndoFlags, undoService } from './releases.js';
import { restoreRevision, withRestoreOptions } from './revision.js';

/** Failed and running rollouts have their own commands. */
function notRunning({ number, status }: RevisionView): ShoalError {
  const hasEnded = status !== 'pending' && status !== 'rolling-out';
  const state = hasEnded ? `wasn't rolled out (${status})` : 'is still being rolled out';
  return new ShoalError('undo-impossible', `The last change, revision ${number}, ${state}`, {
    hint: hasEnded
      ? 'To see whether it was rolled back: shoal rollout show. To return one service to its previous release: shoal undo SERVICE'
      : `To stop it and roll it back: shoal rollout abort --revision ${number}`,
  });
}

async function undoLast(context: CommandContext, client: ControllerClient, flags: UndoFlags): Promise<void> {
  const newest = await client.call('revision.get', {});
  let last = newest;
  while (last.isCorrection) last = await client.call('revision.get', { number: last.basedOn });
  const { number, author } = last;
  // The previous number may be a revision that failed. The rollout knows which one ran.
  const {
    from,
    status,
    isPartial,
    services = [],
    settings = false,
  } = await client.call('rollout.get', { revision: number });
  if (status !== 'succeeded') throw notRunning(last);
  if (from === 0)
    throw new ShoalError('undo-impossible', `Nothing ran before revision ${number}`, {
      hint: 'Remove its services instead: shoal service rm NAME',
    });
  // Beside other rollouts, the whole earlier spec would also change their services.
  const only = isPartial || last !== newest ? services : undefined;
  if (only?.length === 0 && !settings)
    throw new ShoalError('undo-impossible', `The last change, revision ${number}, changed no service`, {
      hint: 'Name the service to undo (shoal undo SERVICE), or edit the spec and apply it.',
    });
  const diff = await client.call('revision.diff', { from: number, to: from });
  const { changes, secrets } = differencesOf(diff, only, settings);
  const what = `${only ? `${[...only, ...(settings ? ["the cluster's settings"] : [])].join(', ')} from ` : ''}revision ${from}`;
  context.progress(
    (paint) =>
      `Undoing revision ${number} by ${printable(author)} restores ${what}:\n${changeLines(changes, paint)}${secretLines(secrets, paint)}`,
  );
  if (flags.yes !== true) await confirm(`Undo revision ${number}?`);
  const reason = `undoes revision ${number}`;
  await restoreRevision(context, client, from, { reason, basedOn: newest.number, settings, ...flags }, only);
}

async function undo(context: CommandContext, service: string | undefined, flags: UndoFlags): Promise<void> {
  if (service === undefined && flags.to !== undefined)
    throw new ShoalError('argument-invalid', '--to needs a service', {
      hint: `To restore the whole spec: shoal revision restore ${flags.to}`,
    });
  await context.withClient((client) =>
    service === undefined ? undoLast(context, client, flags) : undoService(context, client, service, flags),
  );
}

/** `shoal undo`. */
export function addUndoCommand(program: Command): void {
  const command = program
    .command('undo')
    .argument(
      '[service]',
      'Return only this service to its previous release (default: undo the last change in the cluster)',
    )
    .description(
      'Undo the last change of a service or of the cluster, by rolling out what ran before it. The undo is itself a new revision, so a second undo brings the change back. The exit codes are those of "shoal apply".',
    )
    .option(
      '--to <revision>',
      'Restore the service from this revision, from "shoal service releases"',
      positiveInteger,
    )
    .option('-y, --yes', "Don't ask for confirmation");
  withRestoreOptions(command).action(action(undo));
}
