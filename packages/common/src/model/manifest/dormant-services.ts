import type { BlueprintSet } from '../blueprint/blueprint-set.js';
import type { Spec } from '../spec/spec.js';
import { isNodeBound } from './local-data.js';
import { type NodePlace, runsOn } from './resolve-params.js';

/** Services with `peers`, or with data and a count of 0, that run nowhere, and the nodes that ran them last. Those nodes still have the data. */
export type DormantServices = Readonly<Record<string, readonly string[]>>;

/** The dormant services after a change from `before` to `after`. */
export function dormantServices(
  before: { readonly spec: Spec; readonly blueprints: BlueprintSet; readonly dormant?: DormantServices },
  after: Spec,
  nodes: readonly NodePlace[],
): DormantServices {
  const runners = ({ services }: Spec, name: string): string[] => {
    const service = Object.hasOwn(services, name) ? services[name] : undefined;
    return nodes.filter((node) => service && runsOn(service, node)).map((node) => node.name);
  };
  const running = Object.entries(before.spec.services)
    .filter(([name, service]) => {
      const blueprint = before.blueprints.get(service.blueprint);
      return (
        blueprint?.peers !== undefined ||
        (Object.hasOwn(after.services, name) && isNodeBound(service, blueprint))
      );
    })
    .map(([name]) => [name, runners(before.spec, name)] as const)
    .filter(([, holders]) => holders.length > 0);
  const all = [...Object.entries(before.dormant ?? {}), ...running];
  return Object.fromEntries(all.filter(([name]) => runners(after, name).length === 0));
}

/**
 * Among nodes of equal rank, moves those to the front that have the data of a service that returns. A new node that
 * came first would find no peer, and start without data. They go against the order of names: in that order they lost the
 * service, so the last one has the newest data.
 */
export function holdersFirst(
  ranks: ReadonlyMap<string, number>,
  dormant: DormantServices | undefined,
  after: Spec['services'],
  nodes: readonly NodePlace[],
): ReadonlyMap<string, number> {
  const returning = Object.entries(dormant ?? {}).filter(([name]) => Object.hasOwn(after, name));
  const holders = nodes.filter((node) =>
    returning.some(([name, had]) => had.includes(node.name) && after[name] && runsOn(after[name], node)),
  );
  if (holders.length === 0) return ranks;
  const names = holders.map(({ name }) => name).sort();
  // Before the new instances of `changeRanks`, which are half a rank ahead.
  const ahead = (index: number): number => 0.75 + index / names.length / 4;
  return new Map([
    ...ranks,
    ...names.map((name, index) => [name, (ranks.get(name) ?? 0) - ahead(index)] as const),
  ]);
}
