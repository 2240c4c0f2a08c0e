import {
  type Manifest,
  type ManifestService,
  manifestHash,
  originalNameIn,
  type Renames,
  withRenamedKeys,
} from '@shoal/common';
import { namesIn } from './part.js';
import type { ConvergeState, FailedChange } from './state.js';

/** The services of `before` that `after` only has under another name. */
export function renamesIn(before: Manifest | null, after: Manifest | null): Renames {
  const [had, has] = [new Set(namesIn(before)), new Set(namesIn(after))];
  const added = after?.services.filter(({ name }) => !had.has(name)) ?? [];
  const names = new Map(added.map((service) => [originalNameIn(service), service.name]));
  const renames = new Map<string, string>();
  for (const old of before?.services ?? []) {
    const name = has.has(old.name) ? undefined : names.get(originalNameIn(old));
    if (name !== undefined) renames.set(old.name, name);
  }
  return renames;
}

/** The original name of each renamed service that these manifests have or refer to. The last one wins. */
export function originalNamesIn(
  manifests: readonly (Manifest | null | undefined)[],
): ReadonlyMap<string, string> {
  const services = manifests.flatMap((manifest) => manifest?.services ?? []);
  return new Map(services.flatMap(({ originalNames = {} }) => Object.entries(originalNames)));
}

/** The same services under other names. They differ from every offer, so that an attempt follows. */
export function renamedManifest(manifest: Manifest, renames: Renames): Manifest {
  const renamed = (service: ManifestService): ManifestService => {
    const name = renames.get(service.name);
    if (name === undefined) return service;
    const originalNames = { ...service.originalNames, [name]: originalNameIn(service) };
    return { ...service, name, originalNames, isBeingRenamed: true };
  };
  return { ...manifest, services: manifest.services.map(renamed) };
}

/** What changes in the state when services in force get other names. Nothing on the host does. */
export function renamedState(state: ConvergeState, renames: Renames): Partial<ConvergeState> {
  const { running, failed, kept, stopped, keptOut, unstarted, images, written } = state;
  if (state.manifest === null || running === null) return {};
  const now = (name: string): string => renames.get(name) ?? name;
  const moved = <T extends { readonly service: string }>(one: T): T => ({
    ...one,
    service: now(one.service),
  });
  const byName = <T>(values: Readonly<Record<string, T>>) => withRenamedKeys(values, renames);
  const failure = (one: FailedChange): FailedChange => ({
    ...one,
    failure: moved(one.failure),
    ...(one.services && { services: byName(one.services) }),
  });
  const manifest = renamedManifest(state.manifest, renames);
  return {
    manifest,
    running: {
      ...running,
      hash: manifestHash(manifest),
      ...(running.since && { since: byName(running.since) }),
    },
    services: state.services.map((service) => ({ ...service, name: now(service.name) })),
    applied: byName(state.applied),
    sizes: byName(state.sizes),
    ...(failed && {
      failed: { ...failure(failed), ...(failed.earlier && { earlier: failed.earlier.map(failure) }) },
    }),
    ...(kept && { kept: { ...kept, migrated: kept.migrated.map(now), refused: kept.refused.map(now) } }),
    ...(stopped && { stopped: stopped.map(now) }),
    ...(keptOut && { keptOut: keptOut.map(now) }),
    ...(unstarted && { unstarted: unstarted.map(moved) }),
    ...(images && { images: images.map(moved) }),
    ...(written && { written: byName(written) }),
  };
}
