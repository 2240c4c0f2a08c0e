import type { RolloutNodeView, TrafficFigures, TrafficGroup } from '@shoal/common';

/** A node of a rollout with its traffic. */
export interface ComparedNode {
  readonly node: string;
  /** It runs the new revision, or is getting it. */
  readonly isChanged: boolean;
  /** The revision that it ran before. 0: none. */
  readonly previous: number;
  readonly traffic: TrafficFigures;
}

const most = 10;

/** The affected nodes with requests: changed ones, then as many others, those with the most requests first. */
export function compareNodes(
  nodes: readonly Pick<RolloutNodeView, 'node' | 'status' | 'previous' | 'batch'>[],
  groups: readonly Pick<TrafficGroup, 'name' | 'total'>[],
): readonly ComparedNode[] {
  const byName = new Map(nodes.map((node) => [node.node, node]));
  const all = groups.flatMap(({ name, total }) => {
    const found = byName.get(name);
    if (found === undefined || found.batch === 0 || total.requests === 0) return [];
    const { status, previous } = found;
    const isChanged = status === 'succeeded' || status === 'offered';
    return [{ node: name, isChanged, previous, traffic: total }];
  });
  return [
    ...all.filter(({ isChanged }) => isChanged).slice(0, most),
    ...all.filter(({ isChanged }) => !isChanged).slice(0, most),
  ];
}
