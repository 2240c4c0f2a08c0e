import { compareVersions } from '../base/compare-versions.js';
import { getOrAdd } from '../base/maps.js';
import { releasedChanges, releasedFaults } from '../model/kinds/released-blueprints.js';
import type { ServiceSpec } from '../model/spec/spec.js';
import type { KnownFault, UpgradeStep } from './views/upgrade-views.js';

/** A service with the version of its blueprint. */
export interface VersionedService {
  readonly service: string;
  readonly definition: ServiceSpec;
  readonly blueprint: string;
  readonly version: string;
}

/** Whether the service's definition has this key anywhere, except as the name of an environment variable. */
export function mentionsKey({ definition }: Pick<VersionedService, 'definition'>, key: string): boolean {
  const isIn = (value: unknown): boolean =>
    typeof value === 'object' &&
    value !== null &&
    Object.entries(value).some(([name, part]) => name === key || (name !== 'environment' && isIn(part)));
  return isIn(definition);
}

/** By `blueprint@version`. Each change and each status asks for all services, and most share their version. */
const faultsByVersion = new Map<string, readonly (KnownFault & { readonly key: string | undefined })[]>();

/** What is known to be wrong with this version for this service, the worst first. */
export function knownFaults(one: VersionedService): KnownFault[] {
  const ofVersion = getOrAdd(faultsByVersion, `${one.blueprint}@${one.version}`, () =>
    (['data', 'security', 'other'] as const).flatMap((risk) =>
      releasedFaults[risk]
        .filter(
          ([of, since, fixedIn]) => of === one.blueprint && isBefore(one, fixedIn) && !isBefore(one, since),
        )
        .map(([, , , text, key]) => ({ risk, text, key })),
    ),
  );
  return ofVersion.flatMap(({ key, ...fault }) => (key === undefined || mentionsKey(one, key) ? fault : []));
}

/** What to consider before these services get the newest versions of their blueprints. */
export function updateSteps(services: readonly VersionedService[]): UpgradeStep[] {
  return releasedChanges.flatMap(({ name, since, text, risksData = false, ...keys }) => {
    const concerned = services
      .filter((one) => Object.hasOwn(since, one.blueprint) && isBefore(one, since[one.blueprint] ?? ''))
      .filter((one) => keys.with?.some((key) => mentionsKey(one, key)) ?? true)
      .filter(({ definition }) => !(keys.without && Object.hasOwn(definition.params ?? {}, keys.without)))
      .map(({ service }) => service);
    return concerned.length === 0 ? [] : { name, services: concerned, text, stops: risksData };
  });
}

function isBefore({ version }: VersionedService, other: string): boolean {
  return compareVersions(version, other) < 0;
}
