import {
  changeRanks,
  holdersFirst,
  type ManifestService,
  memoizeByIdentities,
  ShoalError,
  type Spec,
  serviceHash,
} from '@shoal/common';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import { entriesByName } from '../../records/manifests/mixed-manifests.js';
import type { InstanceChange } from '../nodes/observed-node.js';
import { withPoolOrder } from './pool-order.js';
import { instanceChanges } from './replacements.js';

type Compiled = CompiledManifest | ShoalError | undefined;

const none: readonly ManifestService[] = [];

function servicesOf(compiled: Compiled): readonly ManifestService[] {
  return compiled === undefined || ShoalError.is(compiled) ? none : compiled.manifest.services;
}

/**
 * Services that differ between two revisions on some node. `pairs`: each node's manifest before and after. `only`:
 * the services to compare. Default: all.
 */
export function touchedServices(
  pairs: Iterable<readonly [before: Compiled, after: Compiled]>,
  only?: readonly string[],
): ReadonlySet<string> {
  const touched = new Set<string>();
  // Thousands of nodes have the same two lists of services.
  const compare = memoizeByIdentities(
    (before: readonly ManifestService[], after: readonly ManifestService[]) => {
      const [old, next] = [entriesByName(before), entriesByName(after)];
      for (const name of only ?? [...old.keys(), ...next.keys()])
        if (serviceHash(old.get(name)) !== serviceHash(next.get(name))) touched.add(name);
      return true;
    },
  );
  for (const [before, after] of pairs) compare(servicesOf(before), servicesOf(after));
  return touched;
}

/** What a rollout needs to know about its change; computed once. */
export interface ChangeSummary {
  readonly key: string;
  /** See `changeRanks`. */
  readonly ranks: ReadonlyMap<string, number>;
  /** By node. */
  readonly instances: ReadonlyMap<string, InstanceChange>;
  /** Services that it changes; computed on first use. */
  readonly touched: () => ReadonlySet<string>;
}

/** Summarizes the change between two prepared revisions. */
export function summarizeChange(options: {
  readonly key: string;
  readonly revision: number;
  readonly from: number;
  /** Those that the rollout owns. */
  readonly services: readonly string[];
  readonly places: readonly NodePlace[];
  readonly manifests: Pick<Manifests, 'at' | 'spec' | 'prepared' | 'dormant'>;
}): ChangeSummary {
  const { key, revision, from, places, manifests, services } = options;
  let known: ReadonlySet<string> | undefined;
  const touched = (): ReadonlySet<string> => {
    known ??= touchedServices(
      places.map((place) => [manifests.at(place, from), manifests.at(place, revision)] as const),
      services,
    );
    return known;
  };
  const servicesAt = (number: number): Spec['services'] => manifests.spec(number)?.services ?? {};
  const own = Object.fromEntries(
    Object.entries(servicesAt(revision)).filter(([name]) => services.includes(name)),
  );
  const ranks = changeRanks(
    ...withPoolOrder(manifests.prepared(from), manifests.prepared(revision)),
    places,
    touched,
  );
  return {
    key,
    ranks: holdersFirst(ranks, manifests.dormant(from), servicesAt(revision), places),
    instances: instanceChanges(servicesAt(from), own, places),
    touched,
  };
}
