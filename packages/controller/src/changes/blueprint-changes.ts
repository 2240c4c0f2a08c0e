import {
  type BlueprintChange,
  type BlueprintSet,
  blueprintHash,
  type LoadedBlueprint,
  type Spec,
  withKind,
} from '@shoal/common';
import type { Manifests } from '../records/manifests/manifests.js';

/** A spec with the blueprints that it refers to. */
export interface SpecWithBlueprints {
  readonly spec: Spec;
  readonly blueprints: BlueprintSet;
}

/**
 * Services in both specs whose blueprint has changed: to another one, another version, or other content. In
 * the order of `after`.
 */
export function blueprintChanges(
  before: SpecWithBlueprints | undefined,
  after: SpecWithBlueprints,
): BlueprintChange[] {
  return Object.entries(after.spec.services).flatMap(([service, { blueprint }]) => {
    const old = before?.spec.services[service];
    const from = old === undefined ? undefined : before?.blueprints.get(old.blueprint);
    const to = after.blueprints.get(blueprint);
    if (from === undefined || to === undefined || blueprintHash(from) === blueprintHash(to)) return [];
    return [{ service, before: nameAtVersion(from), after: nameAtVersion(to) }];
  });
}

function nameAtVersion({ name, version }: LoadedBlueprint): string {
  return `${name}@${version}`;
}

/** The hash of the blueprint of each service in the newest revision, as the library has it. */
export async function usedBlueprints(
  latest: number,
  manifests: Pick<Manifests, 'content'>,
): Promise<Readonly<Record<string, string>>> {
  if (latest === 0) return {};
  const { spec, blueprints } = await manifests.content(latest);
  return Object.fromEntries(
    Object.entries(spec.services).flatMap(([service, { blueprint }]) => {
      const used = blueprints.get(blueprint);
      return used === undefined ? [] : [[service, blueprintHash(withKind(used))]];
    }),
  );
}
