import { ShoalError, type UpgradeView, upgradeSummary } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { keepFollowing } from '../../terminal/keep-following.js';
import { printable } from '../../terminal/output/text.js';
import { watchMaintenance } from './follow-maintenance.js';

/** A new controller gets up to an hour to start (`--timeout`), and then the old one has to return. */
const awayMs = 75 * 60_000;

/**
 * Prints the progress of the newest upgrade until it ends, and returns it. Waits while the controller restarts.
 * @throws ShoalError `unavailable` on interruption
 */
export async function followUpgrade(context: CommandContext, client: ControllerClient): Promise<UpgradeView> {
  const first = await watchUntil(context, client, ({ run, endedAt }) => run !== null || endedAt !== null);
  if (first.run === null) return first;
  await watchMaintenance(context, client, first.run);
  return await watchUntil(context, client, ({ endedAt }) => endedAt !== null);
}

function progressText(upgrade: UpgradeView): string {
  const { status, from, to, run } = upgrade;
  if (status === 'controller') return `Upgrading the controller from ${from} to ${to}. It will restart.\n`;
  if (status === 'rolling-back') return `Returning the controller to version ${from}.\n`;
  return status === 'agents' && run === null ? `${printable(upgradeSummary(upgrade))}.\n` : '';
}

async function watchUntil(
  context: CommandContext,
  client: ControllerClient,
  isReached: (upgrade: UpgradeView) => boolean,
): Promise<UpgradeView> {
  const reached = new AbortController();
  let printed = '';
  let isReturning = false;
  async function* ask(): AsyncGenerator<UpgradeView> {
    // A broken build may fail in any way until its host has rolled it back.
    const { upgrade } = await client.call('upgrade.get', {}).catch((cause: unknown) => {
      throw new ShoalError('server-unreachable', "The controller doesn't answer", { cause });
    });
    if (upgrade !== null) yield upgrade;
  }
  const hint = 'To keep watching: shoal upgrade show --follow';
  const interrupted = AbortSignal.any([context.interrupted, reached.signal]);
  await keepFollowing(
    { interrupted, note: context.note },
    ask,
    (upgrade) => {
      const text = progressText(upgrade);
      // The copy of the store to which a controller returns is from the start of its upgrade.
      if (text !== printed && !isReturning) context.progress(() => text);
      isReturning ||= upgrade.status === 'rolling-back';
      printed = text;
      if (isReached(upgrade)) reached.abort(upgrade);
    },
    { what: 'the upgrade', hint, awayMs },
  );
  if (reached.signal.aborted) return reached.signal.reason as UpgradeView;
  throw new ShoalError('watch-interrupted', 'Stopped watching; the upgrade continues', { hint });
}
