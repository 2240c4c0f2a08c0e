import { decodeJson, getJson, listJson, pagesUnder, putJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { type RolloutNode, type RolloutState, unitsOf } from './state.js';

/**
 * A stored rollout without its nodes, at `rollouts/<revision>`. Each node is at
 * `rollout-nodes/<revision>/<node>`.
 */
export type Header = Omit<RolloutState, 'nodes'>;

/** A node with its position in the order. */
interface StoredNode extends RolloutNode {
  readonly position: number;
}

async function withNodes(store: Store, header: Header): Promise<RolloutState> {
  const nodes = await listJson<StoredNode>(store, keys.rolloutNodes(header.revision));
  nodes.sort((a, b) => a.position - b.position);
  return { ...header, nodes: nodes.map(({ position: _, ...node }) => node) };
}

/** Reads a rollout; undefined if the revision has none. */
export async function readRollout(store: Store, revision: number): Promise<Stored<RolloutState> | undefined> {
  const header = await getJson<Header>(store, keys.rollout(revision));
  if (header === undefined) return undefined;
  return { value: await withNodes(store, header.value), modRevision: header.modRevision };
}

/** The newest rollouts first. */
export async function listRollouts(store: Store, limit: number): Promise<RolloutState[]> {
  const entries = await store.list(keys.rollouts, { limit, reverse: true });
  return Promise.all(entries.map((entry) => withNodes(store, decodeJson<Header>(entry))));
}

/** The newest rollout after the revision `since` that owns one of these units. */
export async function findLastChange(
  store: Store,
  units: readonly string[],
  since: number,
): Promise<Header | undefined> {
  for await (const page of pagesUnder(store, keys.rollouts, { reverse: true, limit: 20 })) {
    for (const header of page.map(decodeJson<Header>)) {
      if (header.revision <= since) return undefined;
      if (unitsOf(header).some((unit) => units.includes(unit))) return header;
    }
  }
  return undefined;
}

/** The status of the newest rollouts, without reading their nodes. */
export async function listStatuses(store: Store, limit: number): Promise<Pick<Header, 'status'>[]> {
  const entries = await store.list(keys.rollouts, { limit, reverse: true });
  return entries.map((entry) => ({ status: decodeJson<Header>(entry).status }));
}

/**
 * The writes that update a stored rollout; only changed nodes are written. `before`: undefined if nothing is
 * stored.
 */
export function rolloutWrites(before: RolloutState | undefined, state: RolloutState): Write[] {
  const { nodes, ...header } = state;
  const { revision } = state;
  // Unchanged nodes are the same objects, because the state machine reuses them.
  const writes: Write[] = [putJson(keys.rollout(revision), header)];
  for (const [position, node] of nodes.entries()) {
    if (before?.nodes[position] === node) continue;
    writes.push(putJson(`${keys.rolloutNodes(revision)}${node.node}`, { position, ...node }));
  }
  const moved = (before?.nodes ?? []).filter(({ node }, position) => nodes[position]?.node !== node);
  const names = new Set(moved.length === 0 ? [] : nodes.map(({ node }) => node));
  for (const { node } of moved) {
    if (!names.has(node)) writes.push({ type: 'delete', key: `${keys.rolloutNodes(revision)}${node}` });
  }
  return writes;
}
