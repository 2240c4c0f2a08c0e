import { isDeepStrictEqual } from 'node:util';
import type { GatePolicy, Manifest, OfferPart } from '@shoal/common';
import { failedAfter, failureOf, failuresOf, unknownHash, unsettledServices } from '../model/failures.js';
import { covers, differences, differsIn, hashIn, isWhole, namesIn, type Part, union } from '../model/part.js';
import { runningWith } from '../model/running.js';
import type { ConvergeState } from '../model/state.js';

/** A manifest as it was offered. */
export interface PendingOffer {
  readonly manifest: Manifest;
  readonly hash: string;
  readonly retryFailed: boolean;
  readonly attempt: number;
  readonly gate?: GatePolicy;
  readonly parts?: readonly OfferPart[];
}

/** A part that wasn't started yet. */
export interface PendingPart extends Part {
  readonly retryFailed?: boolean;
}

export function partsOf(
  { parts = [], ...offer }: PendingOffer,
  { isLost }: Pick<ConvergeState, 'isLost'>,
): PendingPart[] {
  const { manifest, hash } = offer;
  const whole = { ...offer, revision: manifest.revision };
  if (parts.length === 0) return [whole];
  // After a loss, one attempt must find all services on the host again.
  const keepOut = union(...parts.map(({ gate }) => gate?.keepOut));
  if (isLost) return [{ ...whole, gate: { ...offer.gate, keepOut }, except: [] }];
  const except = union(...parts.map(({ services }) => services));
  return parts.map(({ services = [], revision = 0, attempt = 0, gate }) => ({
    ...{ manifest, hash, revision: Number(revision), attempt },
    ...(gate && { gate }),
    ...(services.length > 0 ? { only: services } : { except }),
  }));
}

/** The part's services that aren't in force as it has them. */
function differing(part: Part, { manifest, services }: ConvergeState): string[] {
  const names = manifest
    ? differences(manifest, part.manifest)
    : union(
        services.map(({ name }) => name),
        namesIn(part.manifest),
      );
  return names.filter((name) => covers(part, name));
}

/** The services that the part's attempt must have: those that differ, and unsettled ones that it tries again. */
export function changesOf(part: Part, state: ConvergeState): string[] {
  const { attempt = 0, revision, gate, only } = part;
  const changed = differing(part, state);
  const isRepetition = changed.length === 0 && revision > (state.running?.revision ?? 0);
  const isTriedAgain = (name: string): boolean => {
    const failed = failureOf(name, state);
    if (!isWhole(part) && failed && attempt <= (failed.attempt ?? 0)) return false;
    return !gate?.onlyChanged || only !== undefined || isRepetition || revision <= (failed?.revision ?? 0);
  };
  return union(
    changed,
    unsettledServices(state).filter((name) => covers(part, name) && isTriedAgain(name)),
  );
}

/** Content that failed here is only applied again on request. */
export function isRefused(part: PendingPart, state: ConvergeState): boolean {
  if (isWhole(part)) return state.failed?.hash === part.hash && !part.retryFailed;
  const failures = failuresOf(state).filter(({ attempt = 0 }) => attempt >= (part.attempt ?? 0));
  const hasFailed = (name: string): boolean =>
    failures.some(
      ({ services }) =>
        services[name] === hashIn(part.manifest, name) ||
        Object.values(services).every((hash) => hash === unknownHash),
    );
  const changes = changesOf(part, state);
  return changes.length > 0 && changes.every(hasFailed);
}

/** Decides whether to `apply` or `ignore` a part, or only to change the state because it already runs. */
export function effectOf(
  part: PendingPart,
  state: ConvergeState,
): 'apply' | 'ignore' | Partial<Pick<ConvergeState, 'manifest' | 'running' | 'failed'>> {
  if (needsAttempt(part, state)) return isRefused(part, state) ? 'ignore' : 'apply';
  const unsettled = isWhole(part) && !part.gate?.onlyChanged ? [] : unsettledServices(state);
  // Returning to what runs resolves an earlier failure.
  const failed = failedAfter(
    state,
    (name, { revision }) => revision < part.revision && covers(part, name) && !unsettled.includes(name),
  );
  const runsAll = differences(state.manifest, part.manifest).length === 0;
  const { manifest, running } = runsAll ? runningWith(part, [], state) : state;
  const fields = {
    ...(running?.hash !== state.running?.hash && { manifest }),
    ...(!isDeepStrictEqual(running, state.running) && { running }),
    ...(!isDeepStrictEqual(failuresOf({ failed }), failuresOf(state)) && { failed }),
  };
  return Object.keys(fields).length === 0 ? 'ignore' : fields;
}

function needsAttempt(part: Part, state: ConvergeState): boolean {
  if (!isWhole(part)) return changesOf(part, state).length > 0;
  if (state.running?.hash !== part.hash) return true;
  if (part.gate?.onlyChanged && changesOf(part, state).length === 0) return false;
  // An explicit retry of the running manifest also repairs what a failed rollback left behind.
  return failuresOf(state).some(
    ({ failure, attempt = 0 }) => !failure.undone && (part.attempt ?? 0) > attempt,
  );
}

/**
 * Whether a part replaces an attempt, because it changes one of its services again. If both are whole offers, any new
 * change does, so that it is undone together with the attempt's. `busy`: the services of all attempts.
 */
export function replaces(
  part: PendingPart,
  attempt: { readonly part: Part; readonly changes: readonly string[] },
  busy: readonly string[],
  state: ConvergeState,
): boolean {
  const isMeant = (name: string): boolean =>
    attempt.changes.includes(name)
      ? covers(part, name)
      : isWhole(part) &&
        isWhole(attempt.part) &&
        !busy.includes(name) &&
        differsIn(name, part.manifest, state.manifest);
  return differences(part.manifest, attempt.part.manifest).some(isMeant) && !isRefused(part, state);
}
