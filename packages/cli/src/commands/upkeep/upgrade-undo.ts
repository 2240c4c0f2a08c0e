import { setTimeout as delay } from 'node:timers/promises';
import { ShoalError, type UpgradeUndo, upgradeSummary } from '@shoal/common';
import type { Command } from 'commander';
import type { ControllerClient } from '../../client/client.js';
import { followUpgrade } from '../../tasks/upgrade/follow-upgrade.js';
import { action, type CommandContext } from '../../terminal/context.js';
import { confirm } from '../../terminal/output/confirm.js';
import { localTime, printable } from '../../terminal/output/text.js';

const shownChanges = 20;
const reconnectMs = 60_000;

async function lossText(client: ControllerClient, undo: UpgradeUndo): Promise<string> {
  const { version, losesChangesSince: since } = undo;
  if (since === null) return '';
  const { entries, next } = await client.call('audit.list', { since, result: 'ok', limit: shownChanges });
  const lines = entries
    .filter(({ operation }) => !operation.startsWith('upgrade.'))
    .map(({ at, actor, operation }) => `  ${localTime(at)}  ${printable(`${operation} by ${actor}`)}\n`);
  const more = next === undefined ? '' : '  ... and earlier ones: shoal audit\n';
  const start = `Version ${version} can't read the converted data, so it returns to the copy of ${localTime(since)}.`;
  return lines.length + more.length === 0
    ? `${start} Nobody has changed anything since.\n`
    : `${start} These changes can be lost:\n${lines.join('')}${more}`;
}

async function connectedCount(client: ControllerClient): Promise<number> {
  return (await client.call('node.list', {})).nodes.filter(({ connected }) => connected).length;
}

/**
 * Nodes keep a checkpoint of the newer data, so the returned controller holds all changes, as after a restore. This
 * decides for the spec from before the upgrade. Either choice keeps removed nodes out, and replaced keys replaced.
 */
async function endHold(client: ControllerClient, connected: number): Promise<void> {
  const deadline = performance.now() + reconnectMs;
  while ((await connectedCount(client)) < connected && performance.now() < deadline) await delay(1000);
  const { ahead, newer } = await client.call('recovery.get', {});
  if (ahead.length === 0) return;
  // With the same spec, adopting needs no rollout.
  await client.call(newer?.text === '' ? 'recovery.adopt' : 'recovery.apply', {});
}

async function undo(context: CommandContext, { yes }: { readonly yes?: boolean }): Promise<void> {
  await context.withClient(
    async (client) => {
      const { undo: planned } = await client.call('upgrade.get', {});
      if (planned !== undefined) {
        const loss = await lossText(client, planned);
        context.progress(() => loss);
        if (!yes) await confirm(`Return the controller to version ${planned.version}?`);
      }
      const connected = await connectedCount(client);
      // Without a plan, this fails with the reason.
      const { from } = await client.call('upgrade.undo', { confirmed: planned !== undefined });
      const ended = await followUpgrade(context, client);
      const view = await client.call('upgrade.get', {});
      if (view.controller !== from) throw new ShoalError('upgrade-failed', upgradeSummary(ended));
      context.progress(() => 'Waiting for the agents to reconnect.\n');
      await endHold(client, connected);
      context.show(view, () => `The controller runs version ${from} again.\n`);
    },
    { timeoutMs: 150_000 },
  );
}

/** `shoal upgrade undo`. */
export function addUpgradeUndoCommand(upgrade: Command): void {
  upgrade
    .command('undo')
    .description('Return the controller to its previous version, if no agent has been upgraded')
    .option('-y, --yes', "Don't ask for confirmation")
    // `shoal upgrade` has the same flag, and takes it.
    .action(action((context) => undo(context, upgrade.opts())));
}
