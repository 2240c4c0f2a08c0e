import { ShoalError } from '@shoal/common';
import { type AgentConfig, type AgentConfigSources, readAgentConfig } from './host/config.js';
import { addressHints, ownAddress } from './membership/own-address.js';
import { readToken } from './trust/enroll/configured-token.js';
import { IdentityFile, type NodeIdentity } from './trust/enroll/stored-identity.js';

/** What the files of an agent contain, whether or not it runs. */
export interface InspectedAgent {
  readonly config: AgentConfig;
  /** The gossip address that it announces, host:port. */
  readonly address: string;
  /** The controller's address; undefined in standalone mode. */
  readonly controller: string | undefined;
  /** Absent until it is enrolled. */
  readonly identity?: {
    readonly caPem: string;
    readonly expiresAt: number;
    readonly gossipSeeds: readonly string[];
  };
  /** Fingerprint of the CA in the join token, until it is enrolled. */
  readonly tokenCa?: string;
  /** Why identity or token can't be read. */
  readonly problem?: ShoalError;
}

/** The identity knows where a controller has moved to. */
async function addressesOf(config: AgentConfig, identity?: NodeIdentity) {
  const hints = addressHints(config, identity);
  return { address: await ownAddress(hints), controller: hints.controller };
}

/** Reads the agent's files, and changes nothing. Throws like `readAgentConfig`. */
export async function inspectAgent(sources: AgentConfigSources): Promise<InspectedAgent> {
  const config = await readAgentConfig(sources);
  const { cluster, dataDir } = config;
  const found = { config, ...(await addressesOf(config)) };
  if (cluster === undefined) return found;
  try {
    const stored = await new IdentityFile(dataDir).load();
    if (stored !== undefined) {
      const { caPem, expiresAt, gossipSeeds } = stored;
      return { config, ...(await addressesOf(config, stored)), identity: { caPem, expiresAt, gossipSeeds } };
    }
    const token = await readToken(cluster);
    return token === undefined ? found : { ...found, tokenCa: token.caFingerprint };
  } catch (thrown) {
    return { ...found, problem: ShoalError.from(thrown) };
  }
}
