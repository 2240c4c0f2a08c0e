import { compareVersions } from '../../base/compare-versions.js';
import type { Spec } from '../spec/spec.js';
import type { Blueprint } from './blueprint.js';

/** A blueprint whose template files are inlined: `checks` and each `template` is a `TemplateSource`. */
export interface LoadedBlueprint extends Blueprint {
  /** The folder or archive that it was read from; empty if it is from the controller's store. */
  readonly directory: string;
}

/** The blueprints that a process knows. */
export interface BlueprintSet {
  /**
   * Finds a blueprint by `name` (the highest version, with releases before pre-releases) or `name@version`.
   */
  get(nameOrNameAtVersion: string): LoadedBlueprint | undefined;
  /** All blueprints, sorted by name and version. */
  list(): readonly LoadedBlueprint[];
}

/** A spec with the blueprints that it uses. */
export interface SpecContent {
  readonly spec: Pick<Spec, 'services'>;
  readonly blueprints: BlueprintSet;
}

/** Creates a set of these blueprints. If two have the same name and version, the later one is kept. */
export function createBlueprintSet(blueprints: readonly LoadedBlueprint[]): BlueprintSet {
  const byKey = new Map(blueprints.map((blueprint) => [`${blueprint.name}@${blueprint.version}`, blueprint]));
  const sorted = [...byKey.values()].sort(byNameAndVersion);
  // The highest version comes last, and so keeps the bare name.
  for (const blueprint of sorted) byKey.set(blueprint.name, blueprint);
  return { get: (key) => byKey.get(key), list: () => sorted };
}

function byNameAndVersion(a: Blueprint, b: Blueprint): number {
  if (a.name !== b.name) return a.name < b.name ? -1 : 1;
  return compareVersions(a.version, b.version);
}
