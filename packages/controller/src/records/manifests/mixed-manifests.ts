import { type ManifestService, memoizeByIdentity, ShoalError } from '@shoal/common';
import { type CompiledManifest, LazyManifest } from './compiler.js';

type Compiled = CompiledManifest | ShoalError | undefined;

/** Revisions by service. */
export type ServiceRevisions = Readonly<Record<string, number>>;

/** A manifest's services by name, in its order. */
export const entriesByName: (services: readonly ManifestService[]) => ReadonlyMap<string, ManifestService> =
  memoizeByIdentity((services) => new Map(services.map((service) => [service.name, service])));

/** One service of a manifest, if that has it and could be compiled. */
export function entryAt(compiled: Compiled, service: string): ManifestService | undefined {
  return compiled === undefined || ShoalError.is(compiled)
    ? undefined
    : entriesByName(compiled.manifest.services).get(service);
}

/**
 * Puts a manifest together from the services of several revisions. `at`: the node's manifest at a revision. The result
 * has the highest of the revisions, and its order. Services that only older revisions have follow in theirs.
 */
export function mixManifests(
  at: (revision: number) => Compiled,
  base: number,
  byService: ServiceRevisions,
): Compiled {
  const sources = new Map<number, CompiledManifest>();
  const wanted = new Set([base, ...Object.values(byService)].sort((a, b) => b - a));
  // Revision 0 has no services.
  for (const revision of [...wanted].filter(Boolean)) {
    const compiled = at(revision);
    if (compiled === undefined || ShoalError.is(compiled)) return compiled;
    sources.set(revision, compiled);
  }
  const [newest] = sources.values();
  if (newest === undefined || wanted.size === 1) return newest;
  const entriesAt = (revision: number) => entriesByName(sources.get(revision)?.manifest.services ?? []);
  const chosen = new Map(entriesAt(base));
  for (const [name, revision] of Object.entries(byService)) {
    const entry = entriesAt(revision).get(name);
    if (entry === undefined) chosen.delete(name);
    else chosen.set(name, entry);
  }
  // There may be as many revisions as services, but usually the newest one names them all.
  const services: ManifestService[] = [];
  for (const { manifest } of sources.values()) {
    if (chosen.size === 0) break;
    for (const { name } of manifest.services) {
      const entry = chosen.get(name);
      if (entry !== undefined) services.push(entry);
      chosen.delete(name);
    }
  }
  return new LazyManifest({ ...newest.manifest, services });
}
