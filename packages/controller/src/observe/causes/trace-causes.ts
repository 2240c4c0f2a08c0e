import { dependenciesFirst } from '@shoal/common';

/** A search for causes: where trouble can come from, and what the evidence says at each place. */
export interface Trace<Place, Finding> {
  dependenciesOf(place: Place): Iterable<Place>;
  /**
   * `behind`: the findings of its dependencies. In a cycle, the first round lacks some of them. Undefined: nothing is known
   * about this place.
   */
  judge(place: Place, behind: ReadonlyMap<Place, Finding>): Finding | undefined;
  /** Default: as many as it takes, which needs findings that compare with `===` and never change back. */
  readonly mostRounds?: number;
}

/**
 * The findings of `starts` and of all that they depend on, dependencies first.
 *
 * Trouble spreads from a service to those that use it. So each place is judged after its dependencies, and their findings
 * can explain its own symptoms. The first place whose symptoms nothing explains is a cause. A cycle has no first place, so
 * the round is repeated until no finding changes. Each begins without an explanation, so places can't just excuse each other.
 */
export function traceCauses<Place, Finding>(
  starts: Iterable<Place>,
  { dependenciesOf, judge, mostRounds = Number.POSITIVE_INFINITY }: Trace<Place, Finding>,
): Map<Place, Finding> {
  const order = dependenciesFirst(starts, dependenciesOf);
  const findings = new Map<Place, Finding>();
  const findingsBehind = (place: Place): Map<Place, Finding> => {
    const behind = new Map<Place, Finding>();
    for (const other of dependenciesOf(place)) {
      const finding = findings.get(other);
      if (finding !== undefined) behind.set(other, finding);
    }
    return behind;
  };
  for (let round = 0, isChanged = true; isChanged && round < mostRounds; round++) {
    isChanged = false;
    for (const place of order) {
      const finding = judge(place, findingsBehind(place));
      if (finding === undefined || finding === findings.get(place)) continue;
      findings.set(place, finding);
      isChanged = true;
    }
  }
  return findings;
}
