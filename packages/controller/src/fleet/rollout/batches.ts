import { isSkipped, type ObservedNode } from '../nodes/observed-node.js';
import { countOf, type Policy } from './policy.js';
import { isHalfUndone, type RolloutNode, type RolloutState } from './state.js';

type Named = readonly [name: string, observed: ObservedNode];

/**
 * Whether the rollout must change the node: it runs something else, is about to, or failed to undo a change.
 */
export function isTouched(seen: ObservedNode): boolean {
  return !(seen.running === seen.hash && (seen.settled || seen.refreshes)) || isHalfUndone(seen);
}

/** Sorts nodes by the policy's site order, then by dependencies between services, then unhealthy ones first, then by name. */
function inOrder(nodes: Iterable<Named>, { order, maxUnavailable }: Policy): Named[] {
  const place = new Map(order.map((site, index) => [site, index]));
  const siteOf = ([, { site }]: Named): number => place.get(site) ?? order.length;
  // Changing a node that is down costs no availability. Left for later, it could block the others forever.
  const isDown = ([, { healthy, drained }]: Named): number =>
    maxUnavailable !== null && (!healthy || drained) ? 0 : 1;
  // The last node that serves can only restart once another one is back.
  const serves = ([, { healthy, drainsItself }]: Named): number => Number(healthy && !drainsItself);
  return [...nodes].sort(
    (a, b) =>
      isDown(a) - isDown(b) ||
      siteOf(a) - siteOf(b) ||
      a[1].rank - b[1].rank ||
      serves(a) - serves(b) ||
      (a[0] < b[0] ? -1 : Number(a[0] > b[0])),
  );
}

/** Determines the size of the first batch. Nodes named as canary are moved to the front. */
function firstBatch(touched: readonly Named[], policy: Policy): { nodes: readonly Named[]; first: number } {
  const { strategy, canary, batch } = policy;
  if (strategy === 'all-at-once') return { nodes: touched, first: Math.max(1, touched.length) };
  if (strategy === 'one-by-one') return { nodes: touched, first: 1 };
  if (strategy === 'batches') return { nodes: touched, first: countOf(batch, touched.length) };
  if (typeof canary.nodes === 'number' || typeof canary.nodes === 'string') {
    // An offline canary would hold up the rollout, and prove nothing.
    const nodes = touched.toSorted(([, a], [, b]) => Number(isSkipped(a)) - Number(isSkipped(b)));
    return { nodes, first: countOf(canary.nodes, touched.length) };
  }
  const names = new Set<string>(canary.nodes);
  const chosen = touched.filter(([name]) => names.has(name));
  const others = touched.filter(([name]) => !names.has(name));
  // If no named node needs the change, the first one in order is the canary.
  return { nodes: [...chosen, ...others], first: Math.max(1, chosen.length) };
}

function nodeOf([name, observed]: Named, batch: number): RolloutNode {
  return {
    node: name,
    status: 'pending',
    batch,
    previous: observed.good,
    attempt: 0,
    startedAt: null,
    deadlineAt: null,
    endedAt: null,
    failure: null,
  };
}

/** Assigns the nodes to batches when the rollout starts, and determines how many can change at once. */
function plan(state: RolloutState, observed: ReadonlyMap<string, ObservedNode>): RolloutState {
  const { policy } = state;
  const ordered = inOrder(observed, policy);
  const untouched = ordered.filter(([, node]) => !isTouched(node));
  const { nodes, first } = firstBatch(
    ordered.filter(([, node]) => isTouched(node)),
    policy,
  );
  const size = policy.strategy === 'canary' ? countOf(policy.batch, nodes.length) : first;
  const batchOf = (index: number): number => (index < first ? 1 : 2 + Math.floor((index - first) / size));
  const usual = Math.max(size, first);
  const bound = policy.maxUnavailable === null ? usual : countOf(policy.maxUnavailable, nodes.length);
  return {
    ...state,
    batches: Math.max(1, nodes.length === 0 ? 1 : batchOf(nodes.length - 1)),
    bound,
    size,
    nodes: [
      ...nodes.map((named, index) => nodeOf(named, batchOf(index))),
      ...untouched.map((named) => nodeOf(named, 0)),
    ],
  };
}

/** The batch for a node that joined later: the last one unless it is full, but never the canary. */
function laterBatch({
  nodes,
  policy,
  size,
  batches,
}: Pick<RolloutState, 'nodes' | 'policy' | 'size' | 'batches'>): number {
  const inLast = nodes.filter(({ batch }) => batch === batches).length;
  const isCanary = policy.strategy === 'canary' && batches === 1;
  return isCanary || (inLast >= size && policy.strategy !== 'all-at-once') ? batches + 1 : batches;
}

function put(state: RolloutState, node: RolloutNode, index: number): RolloutState {
  const batch = laterBatch(state);
  const nodes = [...state.nodes];
  nodes[index] = { ...node, batch };
  return { ...state, nodes, batches: Math.max(state.batches, batch) };
}

/**
 * Updates the rollout with the cluster's current nodes: drops removed ones and queues new ones, as well as
 * nodes that turn out to need the change after all.
 */
export function updateNodes(state: RolloutState, observed: ReadonlyMap<string, ObservedNode>): RolloutState {
  if (state.batches === 0) return plan(state, observed);
  const kept = state.nodes.filter(({ node }) => observed.has(node));
  let next = kept.length === state.nodes.length ? state : { ...state, nodes: kept };
  if (kept.length < observed.size) {
    const known = new Set(kept.map(({ node }) => node));
    const fresh = inOrder(
      [...observed].filter(([name]) => !known.has(name)),
      state.policy,
    );
    for (const named of fresh) {
      const node = nodeOf(named, 0);
      next = isTouched(named[1])
        ? put(next, node, next.nodes.length)
        : { ...next, nodes: [...next.nodes, node] };
    }
  }
  for (const [index, node] of next.nodes.entries()) {
    const seen = observed.get(node.node);
    if (node.batch !== 0 || node.status !== 'pending' || seen?.presence !== 'connected') continue;
    if (isTouched(seen)) next = put(next, node, index);
  }
  return next;
}
