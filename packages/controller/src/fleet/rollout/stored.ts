import type { FailureView } from '@shoal/common';
import { decodeJson, getJson, listJson, putJson, type Stored } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store, Write } from '../../base/store/store.js';
import { policyOf } from './policy.js';
import { beginRollout, type RolloutNode, type RolloutState } from './state.js';

/**
 * A stored rollout without its nodes, at `rollouts/<revision>`. Each node is at
 * `rollout-nodes/<revision>/<node>`.
 */
export type Header = Omit<RolloutState, 'nodes'>;

/** A node with its position in the order. */
interface StoredNode extends RolloutNode {
  readonly position: number;
}

/**
 * The format of version 0.1: one value with all nodes, which were changed one by one until the first failure.
 */
interface FirstFormat {
  readonly revision: number;
  readonly from: number;
  readonly status: RolloutState['status'];
  readonly startedAt: number;
  readonly endedAt: number | null;
  readonly nodeDeadlineMs: number;
  readonly nodes: readonly {
    readonly node: string;
    readonly status: RolloutNode['status'];
    readonly previous: number;
    readonly startedAt: number | null;
    readonly deadlineAt: number | null;
    readonly endedAt: number | null;
    readonly failure: FailureView | null;
  }[];
}

function fromFirstFormat(old: FirstFormat): RolloutState {
  const { revision, from, status, startedAt, endedAt, nodeDeadlineMs } = old;
  const policy = { ...policyOf({ onFailure: 'stop' }), nodeDeadlineMs };
  return {
    ...beginRollout({ revision, from, at: startedAt, policy }),
    status,
    endedAt,
    batches: Math.max(1, old.nodes.length),
    bound: 1,
    size: 1,
    nodes: old.nodes.map((node, index) => ({ ...node, batch: index + 1, attempt: 0 })),
  };
}

async function withNodes(store: Store, header: Header | FirstFormat): Promise<RolloutState> {
  if ('nodes' in header) return fromFirstFormat(header);
  const nodes = await listJson<StoredNode>(store, keys.rolloutNodes(header.revision));
  nodes.sort((a, b) => a.position - b.position);
  // Earlier versions stored no clock.
  const { clock = null } = header;
  return { ...header, clock, nodes: nodes.map(({ position: _, ...node }) => node) };
}

/** Reads a rollout in any stored format; undefined if the revision has none. */
export async function readRollout(store: Store, revision: number): Promise<Stored<RolloutState> | undefined> {
  const header = await getJson<Header | FirstFormat>(store, keys.rollout(revision));
  if (header === undefined) return undefined;
  return { value: await withNodes(store, header.value), modRevision: header.modRevision };
}

/**
 * Reads a rollout to continue it. One from version 0.1 is converted, so that only changes need to be written
 * from then on.
 */
export async function openRollout(store: Store, revision: number): Promise<Stored<RolloutState> | undefined> {
  const header = await getJson<Header | FirstFormat>(store, keys.rollout(revision));
  const present = await readRollout(store, revision);
  if (header === undefined || present === undefined || !('nodes' in header.value)) return present;
  const result = await store.transact({
    compare: [{ key: keys.rollout(revision), modRevision: header.modRevision }],
    writes: rolloutWrites(undefined, present.value),
  });
  return result.committed ? { value: present.value, modRevision: result.revision } : present;
}

/** The newest rollouts first. */
export async function listRollouts(store: Store, limit: number): Promise<RolloutState[]> {
  const entries = await store.list(keys.rollouts, { limit, reverse: true });
  return Promise.all(entries.map((entry) => withNodes(store, decodeJson<Header | FirstFormat>(entry))));
}

/** The status of the newest rollouts, without reading their nodes. */
export async function listStatuses(store: Store, limit: number): Promise<Pick<Header, 'status'>[]> {
  const entries = await store.list(keys.rollouts, { limit, reverse: true });
  return entries.map((entry) => ({ status: decodeJson<Header | FirstFormat>(entry).status }));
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
