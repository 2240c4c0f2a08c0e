import { readFile } from 'node:fs/promises';
import { addressPattern, type MemberView } from '@shoal/common';
import { dataFile } from '../host/data-files.js';
import { writeMirrored } from '../host/mirrored-file.js';

/** What an agent remembers about its cluster, to find it again without the controller. */
export interface KnownMembers {
  /** Addresses for rejoining the gossip. */
  readonly peers: readonly string[];
  /** This node's own incarnation. The next start uses a higher one. */
  readonly incarnation: number;
  /** The last pool that templates received, including this node. */
  readonly members: readonly MemberView[];
}

const address = new RegExp(addressPattern);

const nothing: KnownMembers = { peers: [], incarnation: 0, members: [] };

/** Loads what an earlier run saved; nothing if the file is missing or can't be read. */
export async function loadKnownMembers(dataDir: string): Promise<KnownMembers> {
  try {
    const known = {
      ...nothing,
      ...(JSON.parse(await readFile(dataFile(dataDir, 'members'), 'utf8')) as KnownMembers),
    };
    // An invalid address would make joining fail for all others too.
    return { ...known, peers: known.peers.filter((peer) => address.test(peer)) };
  } catch {
    return nothing;
  }
}

export async function saveKnownMembers(dataDir: string, known: KnownMembers): Promise<void> {
  await writeMirrored(dataFile(dataDir, 'members'), known);
}
