import { keyOf } from './primary-tag.js';

type Tags = Readonly<Record<string, string>>;

/**
 * How far an instance is with a change, and what load balancers send it:
 *
 * - `draining`: only requests for assets that no other instance has.
 * - `finishing`: it is the only instance, and is about to restart. It gets requests for assets; others are held.
 * - `restarting`: all requests are held.
 * - `changing`: the usual requests, but its version is unknown.
 */
export type ReleasePhase = (typeof phases)[number];
const phases = ['draining', 'finishing', 'restarting', 'changing'] as const;

/** The tag `chg`: the phases of at most so many services. Held requests matter most, then drains. None without phases. */
export function phaseTag(services: ReadonlyMap<string, ReleasePhase>, mostEntries: number): Tags {
  const entries = [...services]
    .toSorted(([, a], [, b]) => urgency[a] - urgency[b])
    .map(([service, phase]) => keyOf(service) + phase.charAt(0));
  return entries.length === 0 ? {} : { chg: entries.slice(-mostEntries).join() };
}

const urgency = { changing: 0, draining: 1, finishing: 2, restarting: 3 } as const;

export function phaseOf(tags: Tags, service: string): ReleasePhase | undefined {
  const mark = entryOf(tags['chg'], service);
  return phases.find((phase) => phase.charAt(0) === mark);
}

/** Whether a phase asks load balancers to hold requests. */
export function isHolding(phase: ReleasePhase | undefined): phase is 'finishing' | 'restarting' {
  return phase === 'finishing' || phase === 'restarting';
}

/** The tag `rel`: a short digest of each service's version. None without services. */
export function versionTag(versions: ReadonlyMap<string, string>): Tags {
  const entries = [...versions].map(([service, digest]) => keyOf(service) + digest);
  return entries.length === 0 ? {} : { rel: entries.join() };
}

/** The tag `mix`. While rollouts run side by side, nodes with the same `rev` can have different versions. */
export function mixTag(hash: string | undefined): Tags {
  return hash ? { mix: hash.slice(0, 4) } : {};
}

/** Members with the same result have the same version of each service, apart from overrides. */
export function revisionIdOf({ rev, mix = '' }: Tags): string {
  return `${rev} ${mix}`.trim();
}

/** Undefined if the agent is older, or the tag didn't fit. */
export function versionOf(tags: Tags, service: string): string | undefined {
  return entryOf(tags['rel'], service);
}

/** The tag `hold` of a load balancer's node: for each service that asks for it, whether its requests are held. */
export function holdTag(answers: ReadonlyMap<string, boolean>, mostEntries: number): Tags {
  const entries = [...answers].map(([service, isHeld]) => keyOf(service) + Number(isHeld));
  return { hold: entries.slice(0, mostEntries).join() };
}

/** Whether a member runs a load balancer that follows phases. */
export function followsPhases({ tags }: { readonly tags: Tags }): boolean {
  return tags['hold'] !== undefined;
}

/** Undefined: the member hasn't answered yet. */
export function holdsRequests(tags: Tags, service: string): boolean | undefined {
  const mark = entryOf(tags['hold'], service);
  return mark === undefined ? undefined : mark === '1';
}

function entryOf(tag: string | undefined, service: string): string | undefined {
  if (tag === undefined) return undefined;
  const key = keyOf(service);
  const entry = tag.split(',').find((one) => one.startsWith(key));
  return entry?.slice(key.length);
}
