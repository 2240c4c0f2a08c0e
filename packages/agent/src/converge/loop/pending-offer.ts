import { isDeepStrictEqual } from 'node:util';
import type { GatePolicy, Manifest, OfferPart } from '@shoal/common';
import { failedAfter, failureOf, failuresOf, unknownHash, unsettledServices } from '../model/failures.js';
import { differences, hashIn, namesIn, type Part, union } from '../model/part.js';
import { runningWith } from '../model/running.js';
import type { ConvergeState } from '../model/state.js';

/** A manifest as it was offered. */
export interface PendingOffer {
  readonly manifest: Manifest;
  readonly hash: string;
  /** That of the last request. */
  readonly attempt: number;
  /** For an offer that lists no parts, as a standalone host makes it. */
  readonly gate?: GatePolicy;
  readonly parts?: readonly OfferPart[];
}

/**
 * Gives each service of the offer and of this host to one part. Those that no part names belong to the part without names,
 * or else to the last one: the controller may not know all that this host has. `busy`: the services of running attempts.
 */
export function partsOf(
  { parts = [], ...offer }: PendingOffer,
  state: ConvergeState,
  busy: readonly string[],
): Part[] {
  const { manifest, hash } = offer;
  const failed = failuresOf(state).flatMap(({ services }) => Object.keys(services));
  const all = union(namesIn(manifest), presentServices(state), failed, busy);
  const whole = { ...offer, revision: manifest.revision, services: all };
  if (parts.length === 0) return [whole];
  // After a loss, one attempt must find all services on the host again.
  if (state.isLost)
    return [{ ...whole, gate: { keepOut: union(...parts.map(({ gate }) => gate?.keepOut)) } }];
  const named = union(...parts.map(({ services }) => services));
  const unnamed = all.filter((name) => !named.includes(name));
  const taker = parts.find(({ services = [] }) => services.length === 0) ?? parts.at(-1);
  return parts.map((part) => ({
    ...{ manifest, hash, revision: Number(part.revision ?? 0), attempt: part.attempt ?? 0 },
    ...(part.gate && { gate: part.gate }),
    services: union(part.services, part === taker ? unnamed : []),
  }));
}

/** After a loss there is no manifest, but the services may still be known. */
function presentServices({ manifest, services }: ConvergeState): string[] {
  return manifest ? namesIn(manifest) : services.map(({ name }) => name);
}

/**
 * The services that the part's attempt changes: those that aren't in force as it has them, and those that an earlier request
 * has left unsettled. It doesn't touch the others, even if they have drifted.
 */
export function changesOf({ manifest, services, attempt = 0 }: Part, state: ConvergeState): string[] {
  const differing = state.manifest
    ? differences(state.manifest, manifest)
    : union(presentServices(state), namesIn(manifest));
  const unsettled = unsettledServices(state).filter(
    (name) => attempt > (failureOf(name, state)?.attempt ?? -1),
  );
  return union(differing, unsettled).filter((name) => services.includes(name));
}

/** Whether the part has failed here already. It is only tried again by a request with a higher number. */
export function isRefused(part: Part, state: ConvergeState): boolean {
  const changes = changesOf(part, state);
  const failures = failuresOf(state).filter(({ attempt = 0, failure, services }) => {
    // The others were only rolled back along with the service that failed. Without it, they may well succeed.
    const hasCulprit = part.services.includes(failure.service) || !Object.hasOwn(services, failure.service);
    return attempt >= (part.attempt ?? 0) && hasCulprit;
  });
  const hasFailed = (name: string): boolean =>
    failures.some(
      ({ services }) =>
        services[name] === hashIn(part.manifest, name) ||
        Object.values(services).every((hash) => hash === unknownHash),
    );
  return changes.length > 0 && changes.every(hasFailed);
}

/** Decides whether to `apply` or `ignore` a part, or only to change the state because it already runs. */
export function effectOf(
  part: Part,
  state: ConvergeState,
): 'apply' | 'ignore' | Partial<Pick<ConvergeState, 'manifest' | 'running' | 'failed' | 'isLost'>> {
  if (changesOf(part, state).length > 0) return isRefused(part, state) ? 'ignore' : 'apply';
  // A later revision that asks for what runs resolves an earlier failure.
  const unsettled = unsettledServices(state);
  const isResolved = (name: string): boolean =>
    name === '' || (part.services.includes(name) && !unsettled.includes(name));
  const failed = failedAfter(state, (name, { revision }) => revision < part.revision && isResolved(name));
  const runsAll = differences(state.manifest, part.manifest).length === 0;
  const { manifest, running } = runsAll ? runningWith(part, [], state) : state;
  const fields = {
    ...(running?.hash !== state.running?.hash && { manifest }),
    ...(!isDeepStrictEqual(running, state.running) && { running }),
    ...(!isDeepStrictEqual(failuresOf({ failed }), failuresOf(state)) && { failed }),
    ...(runsAll && state.isLost && { isLost: false }),
  };
  return Object.keys(fields).length === 0 ? 'ignore' : fields;
}

/** Whether a part replaces an attempt, because it has another version of a service that the attempt changes. */
export function replaces(
  part: Part,
  attempt: { readonly part: Pick<Part, 'manifest'>; readonly changes: readonly string[] },
  state: ConvergeState,
): boolean {
  const isMeant = (name: string): boolean => attempt.changes.includes(name) && part.services.includes(name);
  return differences(part.manifest, attempt.part.manifest).some(isMeant) && !isRefused(part, state);
}
