import { setTimeout as delay } from 'node:timers/promises';
import { type KeySetView, listed, plainText, ShoalError } from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';
import { localTime } from '../../terminal/output/text.js';

const pollMs = 500;
/** Nodes confirm a key within seconds, unless they are offline. */
const defaultNodesMs = 600_000;

/**
 * Waits until the newest key of `begun` signs on all nodes, also while the controller restarts. Without
 * `timeoutMs`, it gives up after ten minutes of waiting for the same nodes.
 * @throws ShoalError `step_failed` if a service refuses the keys, `deadline_exceeded`
 */
export async function followRotation(
  context: Pick<CommandContext, 'progress'>,
  client: Pick<ControllerClient, 'call'>,
  begun: KeySetView,
  timeoutMs?: number,
): Promise<KeySetView> {
  const { name } = begun;
  const kid = begun.keys.at(-1)?.kid ?? '';
  let deadline = performance.now() + (timeoutMs ?? 0);
  let [view, shown] = [begun, ''];
  for (;;) {
    const step = stepOf(view, kid);
    if (step === undefined) return view;
    checkAccepted(view);
    if (step !== shown) context.progress(() => `${step} ...\n`);
    if (step !== shown && timeoutMs === undefined) {
      const dueInMs = (view.keys.find((key) => key.kid === kid)?.dueAt ?? 0) - Date.now();
      deadline = performance.now() + Math.max(0, dueInMs) + defaultNodesMs;
    }
    shown = step;
    if (performance.now() >= deadline) {
      throw new ShoalError('wait-timeout', `The rotation of signing key ${name} hasn't ended. ${step}`, {
        hint: `It continues without this command. To see its state: shoal key show ${name}`,
      });
    }
    await delay(pollMs);
    view = await client.call('key.get', { name }).catch((error: unknown) => {
      if (ShoalError.is(error) && error.code === 'unavailable') return view;
      throw error;
    });
  }
}

/** What the rotation to this key waits for; undefined: nothing. */
function stepOf({ keys, holders, waitsFor }: KeySetView, kid: string): string | undefined {
  const key = keys.find((one) => one.kid === kid);
  const named = (nodes: readonly string[]): string => {
    const isOffline = (name: string) =>
      holders.some(({ node, state }) => node === name && state === 'offline');
    return (
      listed(
        [...new Set(nodes)].map((node) => (isOffline(node) ? `${node} (offline)` : node)),
        5,
      ) || 'the nodes'
    );
  };
  if (key?.state === 'next') {
    return key.dueAt === null || waitsFor.length > 0
      ? `Waiting for ${named(waitsFor)} to publish the new key`
      : `All nodes publish the new key. Waiting until ${localTime(key.dueAt)} for cached copies to expire`;
  }
  // A later rotation has replaced it.
  if (key?.state !== 'current') return undefined;
  const behind = holders.filter(({ state }) => state !== 'confirmed').map(({ node }) => node);
  return behind.length === 0 ? undefined : `Waiting for ${named(behind)} to switch to the new key`;
}

function checkAccepted({ name, holders }: KeySetView): void {
  const failed = holders.find(({ state }) => state === 'failed');
  if (failed === undefined) return;
  throw new ShoalError(
    'signing-key-refused',
    `Service ${plainText(failed.service)} on ${failed.node} refused the keys of ${name}: ${plainText(failed.problem, 600)}`,
    {
      hint: `It keeps the keys it had, and the agent retries. The rotation then continues: shoal key show ${name}`,
    },
  );
}
