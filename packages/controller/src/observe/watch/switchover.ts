import type { Nodes } from '../../fleet/nodes/nodes.js';

/** The users of a service restart or reconnect within this time after its switchover, ms. */
const settleMs = 60_000;
/** Trouble that began longer ago has another cause, or the failover has failed, ms. */
const longestMs = 120_000;

/**
 * Names a switchover or failover of these services that explains trouble since `troubleAt`; undefined if there is none.
 * Times are ms since the epoch.
 */
export function findSwitchover(
  services: readonly string[],
  nodes: Pick<Nodes, 'primaries' | 'place' | 'view'>,
  troubleAt: number,
  now: number,
): string | undefined {
  if (now - troubleAt > longestMs) return undefined;
  for (const service of services) {
    const { node, switchover } = nodes.primaries.of(service) ?? {};
    if (node === undefined || nodes.place(node) === undefined) continue;
    if (switchover !== undefined && now - switchover.at < settleMs) return switchover.text;
    const { connected, member, services: running } = nodes.view(node);
    const isGone = !connected || member === 'suspect' || member === 'dead';
    if (isGone) return `the primary of ${service} on ${node} doesn't answer`;
    if (running.some((one) => one.service === service && !one.primary))
      return `${service} is waiting for a new primary`;
  }
  return undefined;
}
