import { type BanContext, BanKeeper, type BanStore, kindOf } from '@shoal/common';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Membership } from '../../records/cluster/membership.js';
import type { RevisionContent } from '../../records/manifests/manifests.js';

export interface ClusterBansDeps {
  readonly bans: BanStore;
  readonly membership: Pick<Membership, 'members'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
}

function servicesOf({ spec: { services }, blueprints }: RevisionContent): BanContext['services'] {
  return Object.entries(services).flatMap(([name, { blueprint, params = {}, perSite = {}, perNode = {} }]) =>
    [params, ...Object.values(perSite), ...Object.values(perNode)].map((one) => ({
      name,
      blueprint,
      kind: kindOf(blueprints.get(blueprint)),
      params: one,
    })),
  );
}

/** The bans, checked against all members and services. */
export function clusterBans({ bans, membership, rollouts }: ClusterBansDeps): BanKeeper {
  return new BanKeeper(bans, async () => {
    const content = await rollouts.versions.presentContent();
    return { members: membership.members(), services: content ? servicesOf(content) : [] };
  });
}
