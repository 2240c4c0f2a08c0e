import { isDeepStrictEqual } from 'node:util';
import { isRolloutEnded, listed } from '@shoal/common';
import { settingsUnit } from '../../records/manifests/cluster-settings.js';
import type { OtherRollout } from '../nodes/observed-node.js';
import type { RolloutState } from './state.js';
import { isAwaitingTurn, isInProgress, isWaiting, unitsOf } from './state.js';

/** How many changes can wait for their turn. */
export const longestQueue: number = 100;

/** Whether its spec is still to be reached. */
export function isWanted({ status }: Pick<RolloutState, 'status'>): boolean {
  return !isRolloutEnded(status) && status !== 'undoing';
}

/** The services that both own. */
export function sharedServices(
  one: Pick<RolloutState, 'services'>,
  other: Pick<RolloutState, 'services'>,
): string[] {
  return one.services.filter((name) => other.services.includes(name));
}

/** The same, with the cluster's settings. */
export function sharedUnits(one: RolloutState, other: RolloutState): string[] {
  return sharedServices({ services: unitsOf(one) }, { services: unitsOf(other) });
}

/** Whether the newer rollout changes all services of the older one. It inherits that one's settings: see `withRollout`. */
export function covers(
  newer: Pick<RolloutState, 'services'>,
  older: Pick<RolloutState, 'services'>,
): boolean {
  return sharedServices(newer, older).length === older.services.length;
}

/** What a rollout or a maintenance run owns, and what those services need. */
export type Claim = Pick<RolloutState, 'services' | 'needs'>;

/** Whether one changes what the other needs. */
export function isRelated(one: Claim, other: Claim): boolean {
  const needs = (a: Claim, b: Claim) => (a.needs ?? []).some((name) => b.services.includes(name));
  return needs(one, other) || needs(other, one);
}

/** Whether it counts toward the limit. It doesn't while it waits for a person or its turn, or only for offline nodes. */
function isWorking(state: RolloutState): boolean {
  const { status, queued, nodes, services } = state;
  if (
    queued ||
    isAwaitingTurn(state) ||
    services.length === 0 ||
    (status !== 'running' && status !== 'undoing')
  )
    return false;
  const open = nodes.filter((node) => isWaiting(node) || isInProgress(node));
  return open.length === 0 || open.some((node) => node.status !== 'offline');
}

/** The rollouts that use up `apply.parallelRollouts`. Empty: `next` needn't wait for that. */
function usingUp(limit: number, next: RolloutState, others: readonly RolloutState[]): RolloutState[] {
  const working = others.filter(isWorking);
  return next.policy.isUrgent || working.length < limit ? [] : working;
}

function queuedBehind(found: readonly RolloutState[], why: string): string {
  const numbers = found.map(({ revision }) => String(revision));
  return `Queued behind ${numbers.length === 1 ? 'revision' : 'revisions'} ${listed(numbers, 3)}, because ${why}`;
}

/** Why a rollout that was promoted, resumed or retried can't continue yet; empty: it can. */
export function waitsToContinue(
  state: RolloutState,
  current: readonly RolloutState[],
  limit: number,
): string {
  const working = usingUp(limit, state, current);
  return working.length === 0 ? '' : queuedBehind(working, `apply.parallelRollouts is ${limit}`);
}

/** What a change does to the rollouts that haven't ended. */
export interface Turn {
  /** It replaces these now. */
  readonly replaces: readonly RolloutState[];
  /** It waits for these. Empty: it starts. */
  readonly behind: readonly number[];
  /** Why, as a sentence. */
  readonly waits: string;
}

/** Decides whether a rollout starts or waits. `limit`: see `apply.parallelRollouts`. */
export function turnOf(next: RolloutState, current: readonly RolloutState[], limit: number): Turn {
  const running = current.filter(({ status }) => !isRolloutEnded(status));
  const others = running.filter((one) => one !== next && (!one.queued || one.revision < next.revision));
  const overlapping = others.filter((one) => sharedUnits(next, one).length > 0);
  // A rollback comes first, so that the next one knows what to return to.
  const replaces = overlapping.filter((one) => covers(next, one) && isWanted(one));
  const rest = others.filter((one) => !replaces.includes(one));
  const waitFor = (found: readonly RolloutState[], why: string): Turn => ({
    replaces: replaces.filter(({ queued }) => queued),
    behind: found.map(({ revision }) => revision),
    waits: queuedBehind(found, why),
  });
  const sharing = rest.filter((one) => overlapping.includes(one));
  const shared = new Set(sharing.flatMap((one) => sharedUnits(next, one)));
  if (shared.delete(settingsUnit) && shared.size === 0)
    return waitFor(sharing, "both change the cluster's settings");
  if (sharing.length > 0)
    return waitFor(
      sharing,
      `of the same ${shared.size === 1 ? 'service' : 'services'} (${listed([...shared], 3)})`,
    );
  if (!next.policy.isUrgent && next.services.length !== 0) {
    // What waits for the replaced rollout must not hold up its replacement.
    const related = rest.filter((one) => isRelated(next, one) && !(one.queued && replaces.length > 0));
    if (related.length > 0) return waitFor(related, 'one changes a service that the other needs');
    const working = usingUp(
      limit,
      next,
      current.filter((one) => !replaces.includes(one)),
    );
    if (working.length > 0) return waitFor(working, `apply.parallelRollouts is ${limit}`);
  }
  return { replaces, behind: [], waits: '' };
}

/** What the other rollouts are doing, by node. */
export function othersOf(
  { revision }: RolloutState,
  all: readonly RolloutState[],
): Map<string, OtherRollout> {
  const others = new Map<string, OtherRollout>();
  for (const { nodes, status } of all.filter((one) => one.revision !== revision)) {
    for (const node of nodes) {
      if (isInProgress(node)) others.set(node.node, 'changing');
      else if (status === 'undoing' && node.status === 'failed' && !others.has(node.node))
        others.set(node.node, 'undoing');
    }
  }
  return others;
}

/** Whether a rollout still matters after another one has started, and can still be retried, undone or watched. */
export function staysCurrent(state: RolloutState, started: RolloutState): boolean {
  const { status, watch, nodes, undone, policy, services } = state;
  if (!isRolloutEnded(status)) return true;
  if (status === 'superseded' || services.length === 0 || sharedServices(state, started).length > 0)
    return false;
  // The author of a whole spec has dealt with the failures before it.
  const isDealtWith = started.policy.only === undefined && started.startedAt >= (state.endedAt ?? 0);
  if (status !== 'succeeded') return !(undone && isDealtWith);
  const isWatched = watch?.status === 'watching' || watch?.status === 'alerted';
  const isLate = nodes.some((node) => node.batch > 0 && node.status !== 'succeeded');
  return isWatched || isLate || (policy.isUndo === true && !isDealtWith);
}

/** Whether `next` has a value that `undone` had changed in `before`. */
export function bringsBack(before: unknown, undone: unknown, next: unknown): boolean {
  if (isDeepStrictEqual(before, undone)) return false;
  if (isDeepStrictEqual(undone, next)) return true;
  if (Array.isArray(undone) && Array.isArray(next)) {
    const has = (list: unknown, item: unknown) =>
      Array.isArray(list) && list.some((one) => isDeepStrictEqual(one, item));
    // Positions may have moved.
    if (undone.some((item) => !has(before, item) && has(next, item))) return true;
  }
  const [old, bad, wanted] = [before, undone, next].map(
    (one) => new Map(typeof one === 'object' ? Object.entries(one ?? {}) : []),
  );
  const keys = new Set([...(old?.keys() ?? []), ...(bad?.keys() ?? [])]);
  return (
    next !== undefined && [...keys].some((key) => bringsBack(old?.get(key), bad?.get(key), wanted?.get(key)))
  );
}
