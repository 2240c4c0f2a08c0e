import { linksText, plainLinks, type ServiceLink, ShoalError, tunnelDefaults } from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import { type NetworkNode, type NetworkNodes, networkNodes } from './network-node.js';
import { graceMs, offlineNodes, tunnelProblems, unfitNodes } from './obstacles.js';
import { declinesTunnel } from './phases.js';

type Content = Pick<RevisionContent, 'spec' | 'blueprints'>;

/**
 * The links that a change adds, and that would be plain text because the tunnel isn't ready. `before`: what runs so
 * far. If that declines a tunnel, none has been tried, so it starts beside the change.
 */
export function linksWithoutTunnel(
  content: Content,
  before: Content | undefined,
  nodes: readonly NetworkNode[],
): ServiceLink[] {
  if ([content, before].some((one) => declinesTunnel(one?.spec.network?.encryption))) return [];
  const phases = nodes.map(({ state }) => state?.phase);
  if (phases.includes('on') || phases.every((phase) => phase === 'moved')) return [];
  const running = new Set((before ? plainLinks(before, nodes) : []).map(({ from, to }) => `${from} ${to}`));
  return plainLinks(content, nodes).filter(({ from, to }) => !running.has(`${from} ${to}`));
}

/** Keeps changes from adding plain text between locations. */
export class PlainLinkGuard {
  /** When a change first met an obstacle. Some pass by themselves. */
  #blockedSince: number | undefined;

  /**
   * `isScoped`: the author may not see all nodes.
   * @throws ShoalError `encryption-pending` while the tunnel may still come, `encryption-blocked` after that
   */
  check(
    { content, before, isScoped }: { content: Content; before: Content | undefined; isScoped: boolean },
    directory: NetworkNodes,
    now: number,
  ): void {
    const nodes = networkNodes(directory);
    const links = linksWithoutTunnel(content, before, nodes);
    if (links.length === 0) return;
    const tried = { ...tunnelDefaults, ...before?.spec.network };
    const [obstacle] = [...offlineNodes(nodes), ...unfitNodes(nodes), ...tunnelProblems(nodes, tried)];
    this.#blockedSince = obstacle === undefined ? undefined : (this.#blockedSince ?? now);
    const need = `Traffic ${linksText(links)} would leave the private network as plain text`;
    const why = isScoped || obstacle === undefined ? '' : `. ${obstacle}`;
    if (now - (this.#blockedSince ?? now) < graceMs)
      throw new ShoalError(
        'encryption-pending',
        `${need}, and the tunnel between nodes isn't ready yet${why}`,
        {
          hint: 'Nothing was changed. Wait for the tunnel, and try again: shoal network --wait',
        },
      );
    throw new ShoalError(
      'encryption-blocked',
      `${need}, because the tunnel between nodes can't start${why}`,
      {
        hint: isScoped
          ? 'Nothing was changed. Ask an administrator to run: shoal network'
          : 'Nothing was changed. Remove that obstacle, and try again. Apply a new network.port or network.mtu by itself first. If your own VPN encrypts the traffic, add "network: { encryption: external }" to the spec, or "none" to accept plain text.',
      },
    );
  }
}
