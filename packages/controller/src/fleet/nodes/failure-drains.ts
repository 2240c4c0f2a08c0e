import type { DrainedNode, NodeView } from '@shoal/common';

/** The nodes for alerts. Drained nodes raise none, but a host that a failed update left drained must. */
export function withoutFailureDrains(nodes: readonly NodeView[], drains: readonly DrainedNode[]): NodeView[] {
  const failed = new Set(drains.filter(({ by }) => by === 'system-update').map(({ node }) => node));
  return nodes.map((node) => (failed.has(node.name) ? { ...node, drainAsked: [], draining: [] } : node));
}
