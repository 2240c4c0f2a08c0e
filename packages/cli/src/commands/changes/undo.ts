import { type RevisionView, ShoalError } from '@shoal/common';
import type { Command } from 'commander';
import { action, type CommandContext } from '../../terminal/context.js';
import { changeLines, secretLines } from '../../terminal/output/changes.js';
import { confirm } from '../../terminal/output/confirm.js';
import { printable } from '../../terminal/output/text.js';
import { type RestoreFlags, restoreRevision, withRestoreOptions } from './revision.js';

/** @throws ShoalError if the newest revision doesn't run: failed and running rollouts have their own commands */
function checkRunning({ number, status }: RevisionView): void {
  if (status === 'active') return;
  const hasEnded = status !== 'pending' && status !== 'rolling-out';
  const state = hasEnded ? `wasn't rolled out (${status})` : 'is still being rolled out';
  throw new ShoalError('undo-impossible', `The last change, revision ${number}, ${state}`, {
    hint: hasEnded
      ? 'To see whether it was rolled back: shoal rollout show. To return to an earlier revision: shoal revision restore NUMBER'
      : 'To stop it and roll it back: shoal rollout abort',
  });
}

async function undo(context: CommandContext, flags: RestoreFlags & { yes?: boolean }): Promise<void> {
  await context.withClient(async (client) => {
    const last = await client.call('revision.get', {});
    const { number, author } = last;
    checkRunning(last);
    // The previous number may be a revision that failed. The rollout knows which one ran.
    const { from } = await client.call('rollout.get', { revision: number });
    if (from === 0)
      throw new ShoalError('undo-impossible', `Nothing ran before revision ${number}`, {
        hint: 'Remove its services instead: shoal service rm NAME',
      });
    const { changes, secrets } = await client.call('revision.diff', { from: number, to: from });
    context.progress(
      (paint) =>
        `Undoing revision ${number} by ${printable(author)} restores revision ${from}:\n${changeLines(changes, paint)}${secretLines(secrets, paint)}`,
    );
    if (flags.yes !== true) await confirm(`Undo revision ${number}?`);
    const reason = `undoes revision ${number}`;
    await restoreRevision(context, client, from, { reason, basedOn: number, ...flags });
  });
}

/** `shoal undo`. */
export function addUndoCommand(program: Command): void {
  const command = program
    .command('undo')
    .description(
      'Undo the last change, by rolling out the spec that ran before the newest revision. The undo is itself a new revision, so a second undo brings the change back. The exit codes are those of "shoal apply".',
    )
    .option('-y, --yes', "Don't ask for confirmation");
  withRestoreOptions(command).action(action(undo));
}
