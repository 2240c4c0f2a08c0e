import type { TopologyHealth, TopologyView } from '@shoal/common';

const doubted = (health: TopologyHealth): TopologyHealth => (health === 'healthy' ? 'unknown' : health);

/** What remains of an outdated view: its shape and its faults, without traffic or good health. */
export function lastKnown({ vertices, edges, faults }: TopologyView): TopologyView {
  return {
    faults,
    edges: edges.map(({ traffic: _, connections: __, ...edge }) => edge),
    vertices: vertices.map(({ traffic: _, counts: { healthy = 0, unknown = 0, ...counts }, ...vertex }) => ({
      ...vertex,
      health: doubted(vertex.health),
      counts: { ...counts, unknown: unknown + healthy },
      instances: vertex.instances.map((instance) => ({ ...instance, health: doubted(instance.health) })),
    })),
  };
}
