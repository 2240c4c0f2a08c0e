import { type SpecContent, servicesOn, votersOf } from '@shoal/common';
import type { NodePlace } from '../../records/manifests/manifests.js';

/** What the nodes of a site run: a service, only voters, or nothing. */
export type SiteUse = 'services' | 'voters' | 'idle';

/** Two let a voter move to another site. Any blueprint can declare voters, so there must be a bound. */
const mostUncounted = 2;

/** The use of each site that has nodes. `contents`: as written, so that a `count` uses all nodes that it may move to. */
export function siteUses(
  places: readonly NodePlace[],
  contents: readonly SpecContent[],
): ReadonlyMap<string, SiteUse> {
  const uses = new Map<string, SiteUse>();
  for (const place of places) {
    const known = uses.get(place.site) ?? 'idle';
    if (known === 'services') continue;
    const votes = contents.flatMap(({ spec, blueprints }) =>
      servicesOn(spec, place).map((name) => {
        const service = spec.services[name];
        return votersOf(service, service && blueprints.get(service.blueprint)).includes(place.name);
      }),
    );
    uses.set(place.site, votes.includes(false) ? 'services' : votes.length > 0 ? 'voters' : known);
  }
  return uses;
}

/**
 * How many sites count against the limit. Those with only voters don't. A spec can only name a voter that has joined,
 * so one idle site may exceed the limit, if that allows the two sites between which a voter decides.
 */
export function countSites(uses: ReadonlyMap<string, SiteUse>, limit: number | null): number {
  const all = [...uses.values()];
  const voters = all.filter((use) => use === 'voters').length;
  const awaitsVoter = limit !== null && limit > 1 && all.length - voters > limit && all.includes('idle');
  return all.length - Math.min(mostUncounted, voters + Number(awaitsVoter));
}
