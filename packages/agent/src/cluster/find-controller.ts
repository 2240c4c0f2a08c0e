import { randomInt, X509Certificate } from 'node:crypto';
import { certificateFingerprint, exchangeClaims, fetchCaByFingerprint, parseAddress } from '@shoal/common';
import { defaultControllerPort } from '../trust/enroll/channel.js';
import { ControllerAddresses } from './link/controller-addresses.js';
import type { ClusterOptions } from './options.js';

/** How many members are asked after each failed attempt to connect. */
const askedPeers = 3;
/** Time for a TLS handshake, milliseconds. */
const timeoutMs = 2000;

/** The controller's addresses for an enrolled node, on the real network. `moved`: there are new ones. */
export function findController(options: ClusterOptions, moved: () => void): ControllerAddresses {
  const { config, cluster, identity, membership, logger } = options;
  return new ControllerAddresses({
    configured: cluster.controller,
    alternatives: cluster.alternatives ?? [],
    identity: identity.enrolled,
    logger,
    moved,
    save: (known) => identity.saveController(known),
    listens: (address) => listens(address, identity.enrolled.caPem),
    askPeers: (request) => {
      const peers = new Set([...membership.pool.known.peers, ...identity.enrolled.gossipSeeds]);
      peers.delete(membership.address);
      return someOf([...peers]).map((peer) => exchangeClaims(peer, request, config.gossip.listen));
    },
  });
}

async function listens(address: string, caPem: string): Promise<boolean> {
  try {
    const fingerprint = certificateFingerprint(new X509Certificate(caPem));
    await fetchCaByFingerprint({ ...parseAddress(address, defaultControllerPort), fingerprint, timeoutMs });
    return true;
  } catch {
    return false;
  }
}

function someOf(peers: readonly string[]): readonly string[] {
  if (peers.length <= askedPeers) return peers;
  const start = randomInt(peers.length);
  return [...peers, ...peers].slice(start, start + askedPeers);
}
