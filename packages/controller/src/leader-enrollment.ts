import { ephemeralConflicts, type SpecContent } from '@shoal/common';
import type { NodeChanges } from './changes/node-changes.js';
import type { GossipKeys } from './fleet/gossip-keys/gossip-keys.js';
import type { Nodes } from './fleet/nodes/nodes.js';
import type { Rollouts } from './fleet/rollout/rollouts.js';
import type { GossipDeps, LeaderGossip } from './leader-gossip.js';
import { Enrollment, type EnrollmentDeps } from './people/enroll/enrollment.js';
import { servicesWithData } from './records/manifests/inherited-data.js';
import type { Manifests } from './records/manifests/manifests.js';
import { checkNameFree } from './upkeep/names/check-name-free.js';

interface EnrollmentParts extends Pick<EnrollmentDeps, 'leases' | 'growth' | 'tokens'> {
  readonly nodes: Nodes;
  readonly nodeChanges: Pick<NodeChanges, 'forget'>;
  readonly gossipKeys: GossipKeys;
  readonly rollouts: Rollouts;
  readonly manifests: Manifests;
  /** What runs and what is wanted, as written. */
  readonly contents: () => readonly SpecContent[];
}

/** Connects the enrollment of hosts to what the cluster runs. */
export function createEnrollment(deps: GossipDeps & LeaderGossip, parts: EnrollmentParts): Enrollment {
  const { config, store, cluster, logger, now } = deps;
  const { nodes, nodeChanges, leases, growth, tokens, gossipKeys, rollouts, manifests, contents } = parts;
  const { id, name, authority, signingKey } = cluster;
  return new Enrollment(
    {
      store,
      tokens,
      leases,
      growth,
      logger,
      cluster: { id, name, authority, manifestPublicKeyPem: signingKey.publicKeyPem },
      gossipKeys: () => gossipKeys.current(),
      checkName: (node) =>
        checkNameFree(node, { nodes: nodes.places(), active: rollouts.versions.lastSuccess }, manifests),
      inheritedBy(place) {
        const { goodContent } = rollouts.versions;
        return goodContent
          ? servicesWithData(goodContent, place, nodes.places(), nodes.certificates.removedNames())
          : [];
      },
      conflictOf: (place) => contents().flatMap((content) => ephemeralConflicts(content, place))[0]?.text,
      forget: (node) => nodeChanges.forget(node),
      stored: (record) => nodes.stored(record),
    },
    { certificateTtlMs: config.certificateTtlMs, now },
  );
}
