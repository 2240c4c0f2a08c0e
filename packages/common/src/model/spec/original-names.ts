import type { Spec } from './spec.js';

type Services = Pick<Spec, 'services'>;

/** New names of services, by their old ones. */
export type Renames = ReadonlyMap<string, string>;

/** What identifies a service across renames. Its hosts, its backups and its generated secrets know it by this name. */
export function originalNameOf({ services }: Services, name: string): string {
  return (Object.hasOwn(services, name) && services[name]?.originalName) || name;
}

/** What a spec calls the service with this original name; undefined: it has none. */
export function presentNameOf(spec: Services, originalName: string): string | undefined {
  const isIt = (name: string): boolean => originalNameOf(spec, name) === originalName;
  return Object.hasOwn(spec.services, originalName) && isIt(originalName)
    ? originalName
    : Object.keys(spec.services).find(isIt);
}

/** The services that both specs have, under different names. */
export function renamesBetween(before: Services, after: Services): Renames {
  const originals = [before, after].flatMap(({ services }) =>
    Object.values(services).flatMap(({ originalName }) => originalName ?? []),
  );
  const renames = new Map<string, string>();
  for (const original of originals) {
    const [old, next] = [presentNameOf(before, original), presentNameOf(after, original)];
    if (old !== undefined && next !== undefined && old !== next) renames.set(old, next);
  }
  return renames;
}

/** A copy of something that is kept by service, under the new names. */
export function withRenamedKeys<T>(
  byService: Readonly<Record<string, T>>,
  renames: Renames,
): Record<string, T> {
  const taken = new Set(renames.values());
  return Object.fromEntries(
    Object.entries(byService)
      .filter(([name]) => renames.has(name) || !taken.has(name))
      .map(([name, value]) => [renames.get(name) ?? name, value]),
  );
}
