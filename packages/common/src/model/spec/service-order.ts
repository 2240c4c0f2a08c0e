import { dependenciesFirst, reachable } from '../../base/graph-walks.js';
import type { ServiceSpec } from './spec.js';

type Services = Readonly<Record<string, Pick<ServiceSpec, 'needs'>>>;

/**
 * Sorts services so that each comes after those that it needs, otherwise in the order of the spec. Unknown
 * names in `needs` are ignored. In a cycle, which `needsCycle` finds, each service appears once.
 */
export function orderServices(services: Services): string[] {
  const isKnown = (name: string): boolean => Object.hasOwn(services, name);
  return dependenciesFirst(Object.keys(services), (name) => services[name]?.needs?.filter(isKnown) ?? []);
}

/**
 * Finds the first dependency cycle, with its first service repeated at the end: `[a, b, a]`. Undefined if
 * there is none.
 */
export function needsCycle(services: Services): string[] | undefined {
  const sound = new Set<string>();
  const visit = (name: string, trail: readonly string[]): string[] | undefined => {
    if (sound.has(name) || !Object.hasOwn(services, name)) return undefined;
    if (trail.includes(name)) return [...trail.slice(trail.indexOf(name)), name];
    for (const needed of services[name]?.needs ?? []) {
      const cycle = visit(needed, [...trail, name]);
      if (cycle !== undefined) return cycle;
    }
    sound.add(name);
    return undefined;
  };
  for (const name of Object.keys(services)) {
    const cycle = visit(name, []);
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}

/** Whether a service is `other`, or needs it directly or through others. */
export function dependsOn(services: Services, name: string, other: string): boolean {
  return reachable([name], (one) => services[one]?.needs ?? []).includes(other);
}
