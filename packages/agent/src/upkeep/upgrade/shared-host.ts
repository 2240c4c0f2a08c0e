import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { isOnTrial, type Logger, upgradeSettleMs, version } from '@shoal/common';
import { agentHost, downloadDirectory } from './agent-host.js';

const pollMs = 1000;

/**
 * An agent on the controller's host is upgraded with the controller, without a task. This confirms such an
 * upgrade once the agent works. Returns a function that stops it.
 */
export function confirmSharedUpgrade(works: () => boolean, logger: Logger): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;
  confirm(works, signal).catch((error: unknown) => {
    if (!signal.aborted) logger.error({ err: error }, 'upgrade not confirmed');
  });
  return () => stopping.abort();
}

async function confirm(works: () => boolean, signal: AbortSignal): Promise<void> {
  const host = agentHost();
  // With downloaded packages it is the agent's own upgrade, which must pass its gate first.
  if (host === undefined || existsSync(downloadDirectory)) return;
  for (let waitedMs = 0; ; waitedMs += pollMs) {
    const state = await host.state();
    if (state === undefined || !isOnTrial(state, version)) return;
    if (waitedMs >= upgradeSettleMs && works()) return await host.confirm(state.id);
    await delay(pollMs, undefined, { signal });
  }
}
