/** How many of some requests were bad. */
export interface Sample {
  readonly bad: number;
  readonly all: number;
}

/**
 * How unlikely it is by chance that `after` has so much more bad requests than `before`: the statistic of a G-test, or
 * 0 if their share didn't rise. Chance exceeds 11 about once in 2,000 times, and 20 once in 250,000.
 */
export function riseOf(before: Sample, after: Sample): number {
  if (before.all === 0 || after.all === 0 || after.bad / after.all <= before.bad / before.all) return 0;
  const share = (before.bad + after.bad) / (before.all + after.all);
  return 2 * (divergence(before, share) + divergence(after, share));
}

/** How far a sample is from an expected share of bad requests: its size times their Kullback-Leibler divergence. */
export function divergence({ bad, all }: Sample, share: number): number {
  const part = (seen: number, expected: number): number => (seen <= 0 ? 0 : seen * Math.log(seen / expected));
  return part(bad, share * all) + part(all - bad, (1 - share) * all);
}
