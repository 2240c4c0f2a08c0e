import type { SupplyReport } from '@shoal/common';
import { currentKeyOf, type HeldKeySet } from '../../trust/certificates/held-key-set.js';
import { isKeySet } from '../../trust/certificates/supply.js';
import type { Publication, PublishedWatch } from './published-watch.js';
import type { ServiceSupplyOptions } from './service-supply.js';

type KeySetInUse = NonNullable<SupplyReport['keySets']>[number];

/** A set that a service has in force. */
interface UsedKeySet {
  readonly service: string;
  readonly held: HeldKeySet;
  readonly publications: readonly Publication[];
}

/** The sets of signing keys of the services in force. */
export function usedKeySets({ host, keeper }: ServiceSupplyOptions): UsedKeySet[] {
  return host.state.current.services.flatMap(({ name: service, supplied, publishes = [] }) =>
    Object.entries(supplied?.certificates ?? {}).flatMap(([name, id]) => {
      const held = keeper.find(name, id);
      if (held === undefined || !isKeySet(held)) return [];
      const publications = publishes.filter(({ set }) => set === held.set).map(({ url }) => ({ url, id }));
      return [{ service, held, publications }];
    }),
  );
}

/** What each service confirms of its signing keys. */
export function keySetReport(
  parts: ServiceSupplyOptions,
  watch: Pick<PublishedWatch, 'served'>,
): KeySetInUse[] {
  return usedKeySets(parts).flatMap(({ service, held, publications }): KeySetInUse[] => {
    const newest = parts.keeper.newestHeld(held.name) ?? held;
    const inForce = {
      name: held.set,
      service,
      version: held.version,
      current: currentKeyOf(held)?.kid ?? '',
      problem: newest === held ? '' : parts.selector.problem({ service, name: held.name, id: newest.id }),
      problemVersion: newest.version,
    };
    if (publications.length === 0) return [{ ...inForce, kids: held.keys.map(({ kid }) => kid) }];
    return publications.map((publication) => {
      const served = watch.served(publication);
      return { ...inForce, fetched: true, ...('kids' in served ? { kids: [...served.kids] } : served) };
    });
  });
}
