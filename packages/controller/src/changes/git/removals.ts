import { type Plan, runsOn, ShoalError } from '@shoal/common';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import { hasData } from '../../observe/watch/after-end.js';
import type { Manifests } from '../../records/manifests/manifests.js';
import type { Removal } from './decide.js';

/** What tells whether a service has data. */
export interface RemovalSources {
  readonly manifests: Pick<Manifests, 'content' | 'at'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly nodes: Pick<Nodes, 'places'>;
}

/** The services that a plan takes from nodes, or replaces with another blueprint under the same name, or harms: see `Removal`. */
export async function removalsOf(
  plan: Plan,
  { manifests, rollouts, nodes }: RemovalSources,
): Promise<Removal[]> {
  const nameOf = (blueprint: string) => blueprint.split('@')[0];
  const replaced = plan.blueprints.filter(({ before, after }) => nameOf(before) !== nameOf(after));
  const {
    lockout = [],
    migration = [],
    removal = [],
  } = Object.groupBy(plan.losses ?? [], ({ kind }) => kind);
  const names = new Set([...removal, ...replaced].flatMap(({ service }) => service ?? []));
  const withData = new Set<string>();
  const revisions = [rollouts.versions.latest, ...[...names].map((name) => rollouts.versions.goodOf(name))];
  for (const revision of new Set(revisions.filter(Boolean))) {
    const { spec } = await manifests.content(revision);
    for (const [name, service] of Object.entries(spec.services).filter(([one]) => names.has(one))) {
      const stores = nodes.places().some((place) => {
        const compiled = runsOn(service, place) ? manifests.at(place, revision) : undefined;
        return (
          ShoalError.is(compiled) ||
          compiled?.manifest.services.some((one) => one.name === name && hasData(one))
        );
      });
      if (stores) withData.add(name);
    }
  }
  return [
    ...[...names].map((service) => ({ service, hasData: withData.has(service) })),
    ...[...lockout, ...migration].map(({ service = '', text }) => ({ service, hasData: false, harm: text })),
  ];
}
