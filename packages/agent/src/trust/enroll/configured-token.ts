import { type JoinToken, parseJoinToken, readTextFile, ShoalError } from '@shoal/common';
import type { ClusterConfig } from '../../host/config.js';

/**
 * The configured join token, from its file or the configuration itself; undefined if there is none. Throws
 * `invalid_input`.
 */
export async function readToken(cluster: ClusterConfig): Promise<JoinToken | undefined> {
  if (cluster.token !== undefined) return parseJoinToken(cluster.token);
  if (cluster.tokenFile === undefined) return undefined;
  const text = await readTextFile(cluster.tokenFile).catch((cause: NodeJS.ErrnoException) => {
    if (ShoalError.is(cause)) throw cause;
    throw new ShoalError(
      'agent-token-unreadable',
      `can't read the join token file ${cluster.tokenFile}: ${cause.code}`,
      { cause },
    );
  });
  return parseJoinToken(text);
}

/** The same, but undefined for an unreadable token: enrolling reports it if a token is needed. */
export async function readableToken(cluster: ClusterConfig): Promise<JoinToken | undefined> {
  return await readToken(cluster).catch(() => undefined);
}
