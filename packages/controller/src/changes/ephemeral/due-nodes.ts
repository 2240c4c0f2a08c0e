/** A node, as far as forgetting needs it. */
export interface WatchedNode {
  readonly name: string;
  readonly site: string;
  readonly isConnected: boolean;
  /** How long neither the controller nor the gossip has seen it, ms. 0: it isn't missing. */
  readonly missingMs: number;
  /** Undefined: it isn't ephemeral. */
  readonly forgetAfterMs: number | undefined;
}

/** A location without any connected node may only be cut off from the controller. */
const cutOffMs = 86_400_000;

/** The names of the ephemeral nodes that have been gone long enough. */
export function dueNodes(nodes: readonly WatchedNode[]): string[] {
  const reached = new Set(nodes.flatMap(({ site, isConnected }) => (isConnected ? site : [])));
  return nodes.flatMap(({ name, site, missingMs, forgetAfterMs = Number.POSITIVE_INFINITY }) =>
    missingMs >= Math.max(forgetAfterMs, reached.has(site) ? 0 : cutOffMs) ? name : [],
  );
}
