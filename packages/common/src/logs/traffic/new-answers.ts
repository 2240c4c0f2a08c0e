import { sumOfCounts } from './window.js';

/** When an instance got its new version, in seconds from the start of a period. */
export interface VersionChange {
  /** Until then, the old version answered. */
  readonly earliest: number;
  /** From then on, the new one did. Infinite: its node hasn't reported that yet. */
  readonly latest: number;
}

/** How many calls the new version of a service answered, by second. */
export interface NewAnswers {
  /** These may have come from it. */
  readonly possible: readonly number[];
  /** These did. */
  readonly certain: readonly number[];
  /** In this second, it may have given its first answer; infinite: it gave none. */
  readonly first: number;
  /** From this second on, an instance certainly ran it; infinite: none has reported that. */
  readonly runsFrom: number;
  /** The changes of the instances that followed. */
  readonly later: readonly VersionChange[];
}

/** An instance was drained if each instance could have had this many calls while it got none. */
const drainedCalls = 4;
/** A drained instance is back in its pools this long after its node's report at the latest, seconds. */
const returnSeconds = 15;

/**
 * Narrows a change to the end of the instance's drain, if the calls show one. `own` and `all`: the calls by second to
 * this instance, and to all `instances` of its service.
 */
export function afterDrain(
  change: VersionChange,
  own: readonly number[],
  all: readonly number[],
  instances: number,
): VersionChange {
  let drain = { missed: drainedCalls * instances - 1, change };
  let missed = 0;
  const end = Math.min(all.length, change.latest + returnSeconds);
  for (let second = Math.max(0, Math.floor(change.earliest)); second < end; second += 1) {
    if (own[second] && second >= change.latest) break;
    missed = own[second] ? 0 : missed + (all[second] ?? 0);
    if (missed <= drain.missed) continue;
    // Until its node reports, the drain may be yet to come.
    const latest = Number.isFinite(change.latest) ? second + 1 : change.latest;
    drain = { missed, change: { earliest: second + 1, latest } };
  }
  return drain.change;
}

/** Adds up the calls that changed instances got, by second. */
export function newAnswers(
  instances: readonly { readonly change: VersionChange; readonly calls: readonly number[] }[],
): NewAnswers {
  const from = (key: keyof VersionChange): number[] =>
    sumOfCounts(
      instances.map(({ change, calls }) => calls.map((count, second) => (second >= change[key] ? count : 0))),
    );
  // Without a drain, a second copy may have answered at another port before this one got a call.
  const first = Math.min(
    ...instances.map(({ change: { earliest, latest }, calls }) => {
      const second = calls.findIndex((count, at) => count > 0 && at >= earliest);
      return second < 0 ? Number.POSITIVE_INFINITY : earliest < latest ? earliest : second;
    }),
  );
  const runsFrom = Math.ceil(Math.min(...instances.map(({ change }) => change.latest)));
  const later = instances.map(({ change }) => change).filter(({ earliest }) => earliest > runsFrom);
  return { possible: from('earliest'), certain: from('latest'), first, runsFrom, later };
}
