import { getOrAdd, ShoalError, serviceHash } from '@shoal/common';
import type { Manifests } from '../../records/manifests/manifests.js';
import { entryAt } from '../../records/manifests/mixed-manifests.js';
import type { Entry } from './node-entry.js';
import type { KnownForRollout, OwnManifest } from './observe.js';
import { hashOf, servicesOf } from './observe.js';
import type { MeasuredState, ServiceChange } from './report.js';
import { isSettled } from './report.js';
import type { TargetSources } from './targets.js';
import { manifestWith } from './targets.js';

// Several rollouts can change one node, so each looks at it as if it ran only the rollout's own services.

export interface OwnManifestsDeps extends TargetSources {
  readonly manifests: Pick<Manifests, 'at' | 'mixed'>;
}

type Report = Pick<KnownForRollout, 'measured' | 'lastEvent' | 'isOutstanding'>;

/** Returns a function that finds what a node has of these services, if each comes from `revisionOf`. */
export function ownManifests(
  names: readonly string[],
  deps: OwnManifestsDeps,
): (node: Entry, revisionOf: (service: string) => number) => OwnManifest {
  // Thousands of nodes have the same entries.
  const known = new Map<string, OwnManifest>();
  return ({ record, measured }, revisionOf) => {
    const compiled = new Map<number, ReturnType<Manifests['at']>>();
    const sources = names
      .map(revisionOf)
      .map((revision) => getOrAdd(compiled, revision, () => deps.manifests.at(record, revision)));
    const error = sources.find(ShoalError.is);
    if (error || (names.length > 0 && sources.every((one) => one === undefined))) return error;
    const services = names.flatMap((name, index) => entryAt(sources[index], name) ?? []);
    const own = getOrAdd(known, services.map(serviceHash).join(), () => ({
      services,
      hash: jointHash(services.map((one) => [one.name, serviceHash(one)])),
    }));
    if (measured === null || measured.changes !== undefined) return own;
    // An outdated agent reports one hash for all its services.
    const whole = manifestWith(
      record,
      Object.fromEntries(names.map((name) => [name, revisionOf(name)])),
      deps,
    );
    return whole === undefined || ShoalError.is(whole)
      ? whole
      : { services: servicesOf(own), hash: whole.hash };
  };
}

/** What a rollout has asked of a node. */
interface Request {
  readonly services: readonly string[];
  /** The number of the last request about them. */
  readonly attempt: number;
  /** Their present target. */
  readonly desired: OwnManifest;
  /** The versions that the rollout can ask for. */
  readonly known: readonly OwnManifest[];
}

/** A node's report, reduced to the rollout's services. Its hashes are comparable to those of `ownManifests`. */
export function ownReport({ measured, lastEvent, isOutstanding }: Report, request: Request): Report {
  if (measured === null) return { measured, lastEvent, isOutstanding };
  const isOwn = (service: string): boolean => request.services.includes(service);
  const own = {
    ...measured,
    services: measured.services.filter(({ service }) => isOwn(service)),
    draining: measured.draining.filter(isOwn),
  };
  const changes = measured.changes?.filter(({ service }) => isOwn(service));
  if (changes === undefined) return { measured: own, lastEvent, isOutstanding };
  const { retry: _, ...rest } = own;
  const { retry } = changes.find((one) => one.retry) ?? {};
  const state = changes.find((one) => !isSettled(one))?.state ?? 'idle';
  const runningHash = jointHash(changes.map((one) => [one.service, one.runningHash]));
  const isStuck = state === 'idle' && runningHash !== hashOf(request.desired);
  return {
    lastEvent: lastEvent && (lastEvent.service === '' || isOwn(lastEvent.service)) ? lastEvent : undefined,
    isOutstanding: isOutstanding && request.attempt > (measured.attempt ?? 0),
    measured: {
      ...rest,
      ...(retry && { retry }),
      runningHash,
      failed: (isStuck ? refusal(measured, request) : null) ?? ownFailure(changes, request.known),
      state,
      convergingHash: hashOf(request.desired),
      extraTimeMs: changes.reduce((sum, { extraTimeMs = 0 }) => sum + extraTimeMs, 0),
    },
  };
}

function jointHash(services: readonly (readonly [name: string, hash: string])[]): string {
  const present = services.filter(([, hash]) => hash !== serviceHash(undefined));
  return `[${present.map((one) => one.join(':')).sort()}]`;
}

/** An agent that refuses a whole offer, for example for its signature, names no service. That fails each part in it. */
function refusal({ failed, changes }: MeasuredState, { attempt, desired }: Request): MeasuredState['failed'] {
  const isOfNoService = changes?.every((one) => !one.failed || one.failed.attempt !== failed?.attempt);
  return failed && isOfNoService && (failed.attempt ?? 0) >= attempt
    ? { ...failed, hash: hashOf(desired) }
    : null;
}

/** The last failure, with the hash of the version that it belongs to. */
function ownFailure(
  changes: readonly ServiceChange[],
  known: readonly OwnManifest[],
): MeasuredState['failed'] {
  const last = Math.max(...changes.map(({ failed }) => failed?.attempt ?? 0));
  const all = changes.filter(({ failed }) => failed && (failed.attempt ?? 0) === last);
  const failed = all[0]?.failed;
  if (!failed) return null;
  const isOf = (manifest: OwnManifest): boolean =>
    all.every(
      (one) =>
        one.failed?.hash === serviceHash(servicesOf(manifest).find(({ name }) => name === one.service)),
    );
  const version = known.find((one) => one !== undefined && !ShoalError.is(one) && isOf(one));
  return { ...failed, hash: version ? hashOf(version) : failed.hash };
}
