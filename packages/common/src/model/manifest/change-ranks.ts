import type { ServiceSpec, Spec } from '../spec/spec.js';
import { nodeRanks } from './node-ranks.js';
import { type NodePlace, runsOn } from './resolve-params.js';

type Services = Spec['services'];

/**
 * The order in which a change reaches the nodes, by node name: the order of `nodeRanks` for the new spec,
 * followed by the nodes that lose a service which others needed, the most needed ones last. So services never
 * lack what they need, neither when services are added nor when they are removed. Likewise, an instance that moves
 * starts before the old one stops. `changed`: the services that the change touches; default: all.
 */
export function changeRanks(
  before: Services,
  after: Services,
  nodes: readonly NodePlace[],
  changed?: () => ReadonlySet<string>,
): ReadonlyMap<string, number> {
  const counted = Object.keys(before).filter(
    (name) => (before[name]?.count ?? after[name]?.count) !== undefined,
  );
  const ranks = newInstancesFirst(
    ranksByChange(after, nodes, changed),
    counted.map((name) => [before[name], after[name]]),
    nodes,
  );
  const needed = new Set([...counted, ...Object.values(before).flatMap(({ needs = [] }) => needs)]);
  const goes = (name: string, node: NodePlace): boolean =>
    isOn(before[name], node) && !isOn(after[name], node);
  // Those that needed it will need its successor on the same node, so that node can't wait for them.
  const isReplaced = (name: string, node: NodePlace): boolean =>
    Object.entries(after).some(
      ([user, { needs = [] }]) =>
        before[user]?.needs?.includes(name) &&
        !needs.includes(name) &&
        needs.some((next) => isOn(after[next], node) && !isOn(before[next], node)),
    );
  const losing = nodes.filter((node) =>
    [...needed].some((name) => goes(name, node) && !isReplaced(name, node)),
  );
  if (losing.length === 0) return ranks;
  const going = Object.entries(before).filter(([name]) => nodes.some((node) => goes(name, node)));
  const old = nodeRanks({ services: Object.fromEntries(going) }, nodes);
  const rankIn = (of: ReadonlyMap<string, number>, { name }: NodePlace): number => of.get(name) ?? 0;
  const afterAll = Math.max(...nodes.map((node) => rankIn(ranks, node))) + 1;
  const last = Math.max(...losing.map((node) => rankIn(old, node)));
  const reversed = losing.map((node) => [node.name, afterAll + last - rankIn(old, node)] as const);
  return new Map([...ranks, ...reversed]);
}

function isOn(service: ServiceSpec | undefined, node: NodePlace): boolean {
  return service !== undefined && runsOn(service, node);
}

/** `nodeRanks` by the services that change: the others on a node aren't touched, so they don't matter for its turn. */
function ranksByChange(
  services: Services,
  nodes: readonly NodePlace[],
  changed: (() => ReadonlySet<string>) | undefined,
): ReadonlyMap<string, number> {
  if (changed === undefined || Object.values(services).every(({ needs = [] }) => needs.length === 0))
    return nodeRanks({ services }, nodes);
  const only = changed();
  const ranks = nodeRanks({ services }, nodes, only);
  const later = usersInCycles(services, nodes, only, ranks);
  return new Map([...ranks].map(([name, rank]) => [name, later.has(name) ? rank + 0.25 : rank]));
}

/** Where nodes need each other, a changed service that needs no other, such as a database, precedes its users. */
function usersInCycles(
  services: Services,
  nodes: readonly NodePlace[],
  changed: ReadonlySet<string>,
  ranks: ReadonlyMap<string, number>,
): ReadonlySet<string> {
  const needsOf = (name: string) => (services[name]?.needs ?? []).filter((one) => changed.has(one));
  const bases = [...new Set([...changed].flatMap(needsOf))].filter((name) => needsOf(name).length === 0);
  const later = bases.flatMap((base) => {
    const users = [...changed].filter((name) => needsOf(name).includes(base));
    const own = new Set(
      nodes.filter((node) => isOn(services[base], node)).map(({ name }) => ranks.get(name)),
    );
    return nodes.filter(
      (node) =>
        own.has(ranks.get(node.name)) &&
        !isOn(services[base], node) &&
        users.some((user) => isOn(services[user], node)),
    );
  });
  return new Set(later.map(({ name }) => name));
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
