import type { RecoveryResult, RecoveryView } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { diffText } from '../../terminal/output/changes.js';
import { confirm } from '../../terminal/output/confirm.js';
import { formatTable } from '../../terminal/output/table.js';
import { localTime, type Palette, printable, warningText } from '../../terminal/output/text.js';
import { followApplied } from '../changes/applied.js';

interface Flags {
  readonly yes?: boolean;
  readonly paused?: boolean;
  readonly detach?: boolean;
}

function comparison({ ahead, newer, warnings }: RecoveryView, paint: Palette): string {
  const table = formatTable(ahead, [
    { heading: 'NODE', cell: ({ node }) => node },
    { heading: 'REVISION', cell: ({ revision }) => String(revision), right: true },
    { heading: 'EVIDENCE', cell: ({ verified }) => (verified ? 'signed checkpoint' : 'its own report') },
  ]);
  const blocks = [`These nodes have seen changes that the controller's data lacks:\n${table}`];
  if (newer !== null) {
    const changes = newer.changes.map((change) => `  ${printable(change)}\n`).join('');
    blocks.push(`Newer state, from ${localTime(newer.at)}:\n${changes}`);
    if (newer.text !== '') blocks.push(diffText(newer.text, paint));
  }
  blocks.push(...warnings.map((warning) => warningText(warning, paint)));
  return `${blocks.map((block) => block.trimEnd()).join('\n\n')}\n`;
}

function showText(view: RecoveryView, paint: Palette): string {
  if (view.ahead.length === 0)
    return ['No node is ahead of the controller.', ...view.warnings, ''].join('\n');
  const adopt = view.newer === null ? '' : 'To keep what the nodes run: shoal recovery adopt\n';
  const apply =
    view.restored === 0
      ? 'continue without a restored revision'
      : `roll out the restored revision ${view.restored}`;
  return `${comparison(view, paint)}\n${adopt}To ${apply}: shoal recovery apply\n`;
}

function resultText({ revision, rollout }: RecoveryResult): string {
  const done = `The controller manages its nodes again. The newest revision is ${revision}.\n`;
  if (rollout === 'none') return done;
  return `${done}Its rollout is paused, unless all nodes already run it. Check it: shoal rollout show\n`;
}

async function ask(context: CommandContext, client: ControllerClient, question: string): Promise<void> {
  const view = await client.call('recovery.get', {});
  // The operation reports that there is nothing to decide.
  if (view.ahead.length === 0) return;
  context.note(comparison(view, context.paint));
  await confirm(question);
}

async function adopt(context: CommandContext, { yes }: Flags): Promise<void> {
  await context.withClient(async (client) => {
    if (!yes) await ask(context, client, 'Adopt the newer state?');
    context.show(await client.call('recovery.adopt', {}), resultText);
  });
}

async function apply(context: CommandContext, { yes, paused = false, detach }: Flags): Promise<void> {
  await context.withClient(async (client) => {
    if (!yes) await ask(context, client, 'Commit the restored spec as the newest revision?');
    const result = await client.call('recovery.apply', { paused });
    if (result.rollout !== 'running') context.show(result, resultText);
    else await followApplied(context, client, { revision: result.revision, changed: true }, { detach });
  });
}

/** `shoal recovery show|adopt|apply`. */
export function addRecoveryCommands(program: Command): void {
  const recovery = program
    .command('recovery')
    .description(
      'Decide how to continue after restoring a backup that is older than what the nodes run. The controller changes no node until you choose "adopt" or "apply".',
    );
  recovery
    .command('show')
    .description('Show which nodes have newer state than the controller, and what the restored data lacks')
    .action(
      action(async (context) => {
        const view = await context.withClient((client) => client.call('recovery.get', {}));
        context.show(view, () => showText(view, context.paint));
      }),
    );
  recovery
    .command('adopt')
    .description('Keep what the nodes run, and copy their newer state to the controller')
    .option('-y, --yes', "Don't ask for confirmation")
    .action(action(adopt));
  recovery
    .command('apply')
    .description(
      'Return the nodes to the spec from the backup, as a new revision. The exit codes are those of "shoal apply".',
    )
    .option('-y, --yes', "Don't ask for confirmation")
    .option('--paused', 'Create the rollout paused, so that you can apply another spec instead')
    .option('--detach', "Don't wait for the rollout to end")
    .action(action(apply));
}
