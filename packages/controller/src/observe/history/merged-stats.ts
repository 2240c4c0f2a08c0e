import type { LatestSample } from '@shoal/common';
import { resolveStatQuery, StatBuckets } from '../telemetry/stat-buckets.js';
import type { StatStorage } from '../telemetry/storage.js';
import { FanOutQuery, type FanOutQueryDeps } from './fan-out-query.js';

/** The metrics of all controllers, for one leadership. New samples go to `own`. */
export function mergedStats(
  own: StatStorage,
  deps: FanOutQueryDeps & { readonly now: () => number },
): StatStorage {
  // The others get no more samples, so they are asked once. A new leader doesn't wait for that.
  let inherited: readonly LatestSample[] = [];
  FanOutQuery.start(deps, { of: 'stats' })
    .then(async (survey) => {
      inherited = await survey.ask('latest', () => null);
    })
    .catch((error: unknown) => deps.logger.warn({ err: error }, 'latest metrics not read'));
  return {
    append: (...batch) => own.append(...batch),
    async query(query, onMissing) {
      const question = resolveStatQuery(query, deps.now());
      const survey = await FanOutQuery.start(deps, { of: 'stats', node: query.node });
      const means = await survey.ask('stats', ({ skip }) => ({ question, skip }));
      const buckets = new StatBuckets(question);
      // By time, so that the rounding doesn't depend on which controller has which part.
      for (const mean of means.flat().sort((a, b) => a[2] - b[2])) buckets.add(...mean);
      const { missing } = survey.gaps;
      if (missing !== undefined) onMissing?.(missing);
      return buckets.series();
    },
    latest(only) {
      const older = inherited.filter(({ node }) => node === (only ?? node));
      const now = deps.now();
      // A controller whose clock is ahead must not hide new samples.
      const all = [...older.filter(({ at }) => at <= now), ...own.latest(only)].sort((a, b) => a.at - b.at);
      const newest = new Map(all.map((sample) => [sample.node, sample]));
      return [...newest.values()].sort((a, b) => (a.node < b.node ? -1 : 1));
    },
  };
}
