import type { ObservedNode } from '../nodes/observed-node.js';
import type { TargetChange } from '../nodes/targets.js';
import { nodeNames, skippedWord } from './node-names.js';
import { PeerLocks } from './peer-locks.js';
import { replacementAmong } from './replacements.js';
import { waitsForSharedState } from './shared-state.js';
import type { Advance, Observation, RolloutNode, RolloutState } from './state.js';
import { withTurn } from './state.js';

/** The target that gives a node the rollout's revision. */
export function nextTarget(node: RolloutNode, revision: number, attempt: number): TargetChange {
  const { node: name, previous: good, batch } = node;
  return { node: name, revision, good, attempt, undo: false, batch };
}

/** A node that could be changed next. */
interface Candidate {
  readonly node: RolloutNode;
  readonly seen: ObservedNode;
}

/** The next step if no node failed: change more nodes, promote the canary, or end the rollout. */
export function offerNext(state: RolloutState, observation: Observation): Advance {
  const pending = state.nodes.filter(({ status }) => status === 'pending');
  const offered = state.nodes.filter(({ status }) => status === 'offered');
  const { doubt } = observation.verdicts ?? {};
  if (doubt !== undefined) {
    const { service, node, caller } = doubt;
    const who = caller === undefined ? `${service} on ${node}` : `${caller}, which calls ${service},`;
    const waits = `Waiting, because ${who} answers worse than before the change`;
    return {
      state: waiting(state.canaryAt === null ? state : { ...state, canaryAt: null }, waits),
      targets: [],
    };
  }
  if (pending.length === 0 && offered.length === 0) return finishOncePromoted(state, observation);
  if (state.status === 'paused') return { state: waiting(state, ''), targets: [] };
  const current = batchOf([...pending, ...offered]);
  const canary = current === undefined ? { state, isHeld: false } : promote(state, current, observation);
  if (canary.isHeld) return { state: canary.state, targets: [] };
  if (state.awaitsTurn !== undefined) return { state: waiting(canary.state, state.awaitsTurn), targets: [] };
  const inBatch = pending.filter(({ batch }) => batch === current);
  const { chosen, waits } = choose(state, inBatch, offered, observation);
  if (chosen.length === 0) {
    const why = offered.length > 0 ? '' : waits || waitsFor(pending);
    return { state: waiting(running(canary.state), why), targets: [] };
  }
  return offer(canary.state, chosen, observation);
}

function running(state: RolloutState): RolloutState {
  return state.status === 'running' ? state : { ...state, status: 'running' };
}

function waiting(state: RolloutState, waits: string): RolloutState {
  return state.waits === waits ? state : { ...state, waits };
}

function waitsFor(nodes: readonly RolloutNode[]): string {
  return `Waiting for ${nodeNames(nodes)} to connect`;
}

/** The first batch that isn't complete; undefined: no remaining node is in a batch. */
function batchOf(nodes: readonly RolloutNode[]): number | undefined {
  const batches = nodes.map(({ batch }) => batch).filter((batch) => batch > 0);
  return batches.length === 0 ? undefined : batches.reduce((first, batch) => Math.min(first, batch));
}

/**
 * Decides whether a later batch can start. Once the canary's batch is complete, the rollout waits for
 * promotion, or until the canary has been healthy for long enough. `isHeld`: no other batch can start yet.
 */
function promote(
  state: RolloutState,
  current: number,
  { at, nodes }: Observation,
): { readonly state: RolloutState; readonly isHeld: boolean } {
  if (state.policy.strategy !== 'canary' || state.promoted || current === 1) return { state, isHeld: false };
  const canary = state.nodes.filter(({ batch }) => batch === 1);
  const away = canary.filter(({ status }) => status === 'offline');
  if (away.length > 0 && away.length === canary.length) {
    // No node has shown yet that the revision works.
    return { state: waiting(running(state), canaryWaits(away, skippedWord(away))), isHeld: true };
  }
  const unhealthy = canary.filter(({ node, status }) => {
    const seen = nodes.get(node);
    return status === 'succeeded' && !(seen?.presence === 'connected' && seen.healthy);
  });
  const isGone = !canary.some(({ status }) => status === 'succeeded');
  const gone = isGone ? 'All canary nodes were removed' : '';
  const waits = unhealthy.length > 0 ? canaryWaits(unhealthy, 'not healthy') : gone;
  const canaryAt = unhealthy.length > 0 || isGone ? null : (state.canaryAt ?? at);
  const { promoteAfterMs } = state.policy.canary;
  if (promoteAfterMs !== null && canaryAt !== null && at >= canaryAt + promoteAfterMs) {
    // The next batch starts in a step of its own, because it may have to wait for its turn.
    return { state: { ...state, status: 'running', promoted: true, canaryAt, waits: '' }, isHeld: true };
  }
  const isSame =
    state.status === 'awaiting-promotion' && state.canaryAt === canaryAt && state.waits === waits;
  const held = { ...withTurn(state, '', at), status: 'awaiting-promotion' as const, canaryAt, waits };
  return { state: isSame ? state : held, isHeld: true };
}

function canaryWaits(nodes: readonly RolloutNode[], what: string): string {
  return `The canary ${nodeNames(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${what}`;
}

/**
 * Nodes that run a changed service but are down, unhealthy, drained by an operator, or being changed by another
 * rollout.
 */
function unavailable(nodes: Observation['nodes'], under: ReadonlySet<string>): Set<string> {
  const down = new Set<string>();
  for (const [name, seen] of nodes) {
    if (seen.affected && !under.has(name) && (isDown(seen) || seen.drained)) down.add(name);
  }
  return down;
}

function isDown({ presence, healthy, other }: ObservedNode): boolean {
  return presence !== 'connected' || !healthy || other === 'changing';
}

/** Explains which unavailable nodes prevent the next change. */
function heldBy(down: ReadonlySet<string>, nodes: Observation['nodes'], bound: number): string {
  const all = [...down].map((node) => ({ node }));
  const isDrained = ({ node }: { readonly node: string }): boolean => {
    const seen = nodes.get(node);
    return seen !== undefined && !isDown(seen);
  };
  const groups = [
    { who: all.filter((node) => !isDrained(node)), what: 'unavailable' },
    { who: all.filter(isDrained), what: 'drained by an operator' },
  ].filter(({ who }) => who.length > 0);
  const words = groups.map(({ who, what }) => `${nodeNames(who)} ${who.length === 1 ? 'is' : 'are'} ${what}`);
  return `${words.join(', ')}, and at most ${bound} may be unavailable (rollout.maxUnavailable)`;
}

/** Chooses the nodes of the batch that can change now. */
function choose(
  state: RolloutState,
  inBatch: readonly RolloutNode[],
  offered: readonly RolloutNode[],
  { nodes }: Observation,
): { readonly chosen: readonly Candidate[]; readonly waits: string } {
  const replacementOf = replacementAmong([...inBatch, ...offered], nodes);
  const waitsForPeers = waitsForSharedState(state, [...inBatch, ...offered], nodes);
  const reachable = inBatch.flatMap((node): Candidate[] => {
    const seen = nodes.get(node.node);
    return seen?.presence === 'connected' &&
      !seen.needsUpgrade &&
      replacementOf(node.node) === undefined &&
      !waitsForPeers(node.node)
      ? [{ node, seen }]
      : [];
  });
  // Nodes still busy with a superseded revision come first, because the change may fix them.
  const candidates = [
    ...reachable.filter(({ seen }) => !seen.settled),
    ...reachable.filter(({ seen }) => seen.settled),
  ];
  const isCounted = state.policy.maxUnavailable !== null;
  const under = new Set(offered.map(({ node }) => node));
  const down = isCounted ? unavailable(nodes, under) : new Set<string>();
  const locks = new PeerLocks(nodes, under);
  const chosen: Candidate[] = [];
  for (const candidate of candidates) {
    const { node } = candidate.node;
    // Changing an unavailable node costs no further availability, and may fix it.
    const others = down.has(node) ? 0 : down.size;
    if (under.size + others >= state.bound || !locks.take(node)) continue;
    under.add(node);
    down.delete(node);
    chosen.push(candidate);
  }
  const isHeld = candidates.length > 0 && chosen.length === 0 && down.size > 0;
  return { chosen, waits: isHeld ? heldBy(down, nodes, state.bound) : '' };
}

function offer(state: RolloutState, chosen: readonly Candidate[], { at }: Observation): Advance {
  const { revision, policy } = state;
  const targets: TargetChange[] = [];
  const offered = new Map<string, RolloutNode>();
  for (const { node, seen } of chosen) {
    const attempt = seen.attempt + 1;
    targets.push(nextTarget(node, revision, attempt));
    const deadlineAt = at + policy.nodeDeadlineMs;
    offered.set(node.node, { ...node, status: 'offered', attempt, startedAt: at, deadlineAt });
  }
  const nodes = state.nodes.map((node) => offered.get(node.node) ?? node);
  return { state: { ...state, status: 'running', waits: '', nodes }, targets };
}

/** The end gives the revision to offline nodes, so those behind a canary must wait for its promotion too. */
function finishOncePromoted(state: RolloutState, observation: Observation): Advance {
  const behind = state.nodes.find(({ status, batch }) => status === 'offline' && batch > 1);
  if (behind === undefined || state.policy.strategy !== 'canary' || state.promoted)
    return finish(state, observation);
  if (state.status === 'paused') return { state: waiting(state, ''), targets: [] };
  const canary = promote(state, behind.batch, observation);
  return canary.isHeld ? { state: canary.state, targets: [] } : finish(canary.state, observation);
}

/**
 * Ends the rollout once all nodes except offline ones are done. Offline nodes get the revision when they
 * reconnect, but only if it has worked on another node, or if it gives them nothing new.
 */
function finish(state: RolloutState, { at, nodes: observed }: Observation): Advance {
  const skipped = state.nodes.filter(({ status }) => status === 'offline');
  const proven = state.nodes.some(({ status, startedAt }) => status === 'succeeded' && startedAt !== null);
  const untried = skipped.filter(({ node }) => getsSomethingNew(observed.get(node)));
  if (!proven && untried.length > 0) {
    return {
      state: waiting(state, `All nodes to change are ${skippedWord(untried)}: ${nodeNames(untried)}`),
      targets: [],
    };
  }
  const targets: TargetChange[] = [];
  const nodes = state.nodes.map((node) => {
    if (node.status !== 'offline') return node;
    const attempt = (observed.get(node.node)?.attempt ?? node.attempt) + 1;
    targets.push(nextTarget(node, state.revision, attempt));
    return { ...node, attempt };
  });
  const ended = { ...state, status: 'succeeded' as const, endedAt: at, waits: '', pausedAt: null, nodes };
  const { watchMs } = state.policy;
  const watch = { status: 'watching' as const, until: at + watchMs, service: '', text: '' };
  return { state: proven && state.from > 0 && watchMs > 0 ? { ...ended, watch } : ended, targets };
}

function getsSomethingNew(seen: ObservedNode | undefined): boolean {
  return seen === undefined || !(seen.onlyLoses || seen.hash === seen.running || seen.hash === seen.back);
}
