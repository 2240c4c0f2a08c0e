import type { ServiceSpec, Spec } from '../spec/spec.js';
import { nodeRanks } from './node-ranks.js';
import type { NodePlace } from './resolve-params.js';
import { runsOn } from './resolve-params.js';

type Services = Spec['services'];

/**
 * The order in which a change reaches the nodes, by node name: the order of `nodeRanks` for the new spec,
 * followed by the nodes that lose a service which others needed, the most needed ones last. So services never
 * lack what they need, neither when services are added nor when they are removed. Likewise, an instance that moves
 * starts before the old one stops.
 */
export function changeRanks(
  before: Services,
  after: Services,
  nodes: readonly NodePlace[],
): ReadonlyMap<string, number> {
  const counted = Object.keys(before).filter(
    (name) => (before[name]?.count ?? after[name]?.count) !== undefined,
  );
  const ranks = newInstancesFirst(
    nodeRanks({ services: after }, nodes),
    counted.map((name) => [before[name], after[name]]),
    nodes,
  );
  const needed = new Set([...counted, ...Object.values(before).flatMap(({ needs = [] }) => needs)]);
  const goes = (name: string, node: NodePlace): boolean => {
    const [old, next] = [before[name], after[name]];
    return old !== undefined && runsOn(old, node) && !(next !== undefined && runsOn(next, node));
  };
  const losing = nodes.filter((node) => [...needed].some((name) => goes(name, node)));
  if (losing.length === 0) return ranks;
  const going = Object.entries(before).filter(([name]) => nodes.some((node) => goes(name, node)));
  const old = nodeRanks({ services: Object.fromEntries(going) }, nodes);
  const rankIn = (of: ReadonlyMap<string, number>, { name }: NodePlace): number => of.get(name) ?? 0;
  const afterAll = Math.max(...nodes.map((node) => rankIn(ranks, node))) + 1;
  const last = Math.max(...losing.map((node) => rankIn(old, node)));
  const reversed = losing.map((node) => [node.name, afterAll + last - rankIn(old, node)] as const);
  return new Map([...ranks, ...reversed]);
}

/** Among nodes of equal rank, so that a new instance already serves when the old ones restart. */
function newInstancesFirst(
  ranks: ReadonlyMap<string, number>,
  counted: readonly (readonly (ServiceSpec | undefined)[])[],
  nodes: readonly NodePlace[],
): ReadonlyMap<string, number> {
  const gaining = nodes.filter((node) =>
    counted.some(([old, next]) => old && next && !runsOn(old, node) && runsOn(next, node)),
  );
  if (gaining.length === 0) return ranks;
  return new Map([...ranks, ...gaining.map(({ name }) => [name, (ranks.get(name) ?? 0) - 0.5] as const)]);
}
