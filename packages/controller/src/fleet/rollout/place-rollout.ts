import { awaitedServices, isRolloutEnded, ShoalError } from '@shoal/common';
import type { RevisionContent } from '../../records/manifests/manifests.js';
import type { Head } from '../../records/manifests/revisions.js';
import { baseRevision } from '../../records/manifests/revisions.js';
import { supersede } from './machine.js';
import {
  covers,
  isRelated,
  isWanted,
  longestQueue,
  sharedServices,
  staysCurrent,
  turnOf,
} from './overlap.js';
import type { RolloutSet, ServiceChanges, ServiceChangesDeps } from './service-changes.js';
import type { RolloutState } from './state.js';

/** Decides what a new rollout owns, which ones it replaces, and whether it has to wait. */
export async function placeRollout(
  begun: RolloutState,
  content: RevisionContent,
  { head, current, changes }: RolloutSet & { readonly changes: ServiceChanges },
  { targets, manifests, limit = 1 }: ServiceChangesDeps & { readonly limit?: number },
): Promise<{ readonly state: RolloutState; readonly replaces: readonly RolloutState[] }> {
  if (begun.policy.isCorrection) return { state: { ...begun, services: [], isPartial: true }, replaces: [] };
  const running = current.filter(({ status }) => !isRolloutEnded(status));
  const { services, isWhole } = await changes.ownership(content, begun.policy.only);
  const contents = head.active === 0 ? [content] : [content, await manifests.content(head.active)];
  const owning = { ...begun, services, needs: awaitedServices(services, contents) };
  // Before the first success, or after a recovery, nodes have no base that exceptions could refer to.
  if (head.active === 0 || targets.all.some(({ revision }) => revision === 0)) {
    const all = [...new Set([...services, ...running.flatMap((one) => one.services)])].sort();
    return { state: { ...owning, services: all }, replaces: running };
  }
  // The watch's restore starts from the revision that went bad.
  const bad =
    begun.policy.isUndo &&
    current.findLast((one) => one.watch && sharedServices(one, owning).length > 0)?.revision;
  const isAlone =
    isWhole &&
    (bad ?? head.active) === head.active &&
    !targets.hasExceptions &&
    running.every((one) => covers(owning, one));
  if (isAlone) return { state: owning, replaces: running };

  const state = {
    ...owning,
    from: bad ?? (await changes.before(services, begun.revision)),
    isPartial: true,
  } as const;
  const { replaces, behind, waits } = turnOf(state, current, limit);
  if (behind.length === 0) return { state, replaces };
  if (running.filter((one) => one.queued && !replaces.includes(one)).length >= longestQueue)
    throw new ShoalError('rollout-queue-full', `${longestQueue} changes are already waiting for their turn`, {
      hint: 'Wait, or promote or abort what they are waiting for: shoal status',
    });
  const buildsOn = running
    .filter((one) => isWanted(one) && (sharedServices(state, one).length > 0 || isRelated(state, one)))
    .flatMap(({ revision, buildsOn = [] }) => [...buildsOn, revision]);
  return { state: { ...state, waits, queued: { behind }, buildsOn: [...new Set(buildsOn)] }, replaces };
}

/** The head and the changed rollouts after one is committed, or leaves the queue. */
export function withRollout(
  { head: { open: _, ...head }, current }: RolloutSet,
  state: RolloutState,
  replaces: readonly RolloutState[],
  at: number,
): { readonly head: Head; readonly states: readonly RolloutState[] } {
  const replaced = replaces.map((one) => supersede(one, at));
  const others = current.filter((one) => one.revision !== state.revision && !replaces.includes(one));
  // A queued change takes no service from anyone yet.
  const staying = others.filter((one) =>
    staysCurrent(one, state.queued ? { ...state, services: [] } : state),
  );
  const latest = Math.max(head.latest, state.revision);
  const open = [...staying, state].map(({ revision }) => revision).filter((revision) => revision < latest);
  const carried = state.isPartial ? {} : Object.assign({}, ...replaced.map((one) => one.carried));
  return {
    head: { ...head, latest, ...(open.length > 0 && { open: open.sort((a, b) => a - b) }) },
    states: [
      ...replaced.map((one) => one.state),
      ...(state.isPartial ? [] : withoutBase(staying)),
      { ...state, carried },
    ],
  };
}

/** Those of the rollouts that change when the base of the targets moves on. From then on, they only set exceptions. */
export function withoutBase(states: readonly RolloutState[]): RolloutState[] {
  return states.flatMap((state) => (state.isPartial ? [] : { ...state, isPartial: true as const }));
}

/** The head after a rollout has succeeded. */
export function withSuccess(head: Head, { revision, isPartial, services }: RolloutState): Head {
  const active = Math.max(head.active, revision);
  if (!isPartial) return { ...head, active, ...(head.base !== undefined && { base: revision }) };
  const own = Object.fromEntries(services.map((name) => [name, revision]));
  return { ...head, active, base: baseRevision(head), services: { ...head.services, ...own } };
}
