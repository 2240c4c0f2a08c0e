import {
  type BlueprintSet,
  type LoadedBlueprint,
  type ServiceSpec,
  type Spec,
  type ValueEdit,
  withoutChosenVersion,
} from '@shoal/common';
import type { SpecWithBlueprints } from './blueprint-changes.js';
import { keepBlueprints, type Subset } from './edits/subset.js';

/** What decides the versions of blueprints in a change. */
export interface BlueprintChoice {
  /** What the change starts from. */
  readonly base: SpecWithBlueprints;
  readonly newest: BlueprintSet;
  /** Default: the whole spec is meant. */
  readonly subset?: Subset | undefined;
  /** The author can't change all services. */
  readonly isScoped: boolean;
  /** The services that should get the newest version. */
  readonly updates: readonly string[];
  /** Whether services only get this blueprint by `updates`, or when they are new. */
  readonly isKept: (newest: LoadedBlueprint) => boolean;
}

/**
 * The blueprints of a revision, and the edits of its text. In a revision, a name stands for one version. A service that
 * needs another gets `blueprintVersion`, so that the text of all others stays the same.
 *
 * @param services as they were written, with the `blueprint` that they inherit
 */
export function chooseBlueprints(
  services: Spec['services'],
  { base, newest, subset, isScoped, updates, isKept }: BlueprintChoice,
): { blueprints: BlueprintSet; edits: ValueEdit[] } {
  const isHeld = ({ blueprint }: ServiceSpec): boolean => {
    const next = newest.get(blueprint);
    return next !== undefined && isKept(next);
  };
  const staying = new Map(
    Object.entries(base.spec.services).filter(([name, old]) => {
      const service = Object.hasOwn(services, name) ? services[name] : undefined;
      if (service?.blueprint !== withoutChosenVersion(old).blueprint || updates.includes(name)) return false;
      return isHeld(service) || ((isScoped || subset !== undefined) && old.blueprintVersion !== undefined);
    }),
  );
  const usual = subset
    ? keepBlueprints({ ...subset, services: [...subset.services, ...updates] }, newest)
    : newest;
  const kept = new Set([...staying.values()].map(({ blueprint }) => blueprint));
  const get = (name: string): LoadedBlueprint | undefined => {
    const [old, next] = [kept.has(name) ? base.blueprints.get(name) : undefined, usual.get(name)];
    return old && old.version !== next?.version ? old : next;
  };
  const versionOf = (name: string, service: ServiceSpec): string | undefined => {
    if (staying.has(name)) return staying.get(name)?.blueprintVersion;
    const version = newest.get(service.blueprint)?.version;
    const isAhead =
      (updates.includes(name) || isHeld(service)) && version !== get(service.blueprint)?.version;
    return isAhead && !service.blueprint.includes('@') ? version : undefined;
  };
  const edits = Object.entries(services).flatMap(([name, service]): ValueEdit[] => {
    const [path, value] = [['services', name, 'blueprintVersion'], versionOf(name, service)];
    if (value === service.blueprintVersion) return [];
    return [value === undefined ? { op: 'remove', path } : { op: 'set', path, value }];
  });
  return { blueprints: { get, list: () => newest.list() }, edits };
}
