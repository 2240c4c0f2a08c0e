import type { LogLine } from '@shoal/common';
import type { Arrival } from '../telemetry/arrived-lines.js';
import { defaultBacklog, type OpenLogStorage } from '../telemetry/log-storage.js';
import { sumUsage } from '../telemetry/retention/usage.js';
import { countQuery, mergeHistograms } from '../telemetry/search/histogram.js';
import { mergeSearches } from '../telemetry/search/log-search.js';
import { nodesOf } from '../telemetry/sequence-ranges.js';
import type { FollowQuery, FoundLines, LogQuery, LogStorage } from '../telemetry/storage.js';
import { type AskedPart, FanOutQuery, type FanOutQueryDeps } from './fan-out-query.js';
import type { LogQueryJson } from './queries.js';

/** The logs of all controllers. New lines go to `own`. */
export function mergedLogs(
  own: OpenLogStorage,
  deps: FanOutQueryDeps & { readonly now: () => number },
): LogStorage {
  const start = ({ node }: Pick<LogQuery, 'node'>): Promise<FanOutQuery> =>
    FanOutQuery.start(deps, { of: 'logs', node });
  return {
    append: (...batch) => own.append(...batch),
    search: async (query) => search(await start(query), query),
    async histogram(asked) {
      const query = countQuery(asked, deps.now());
      const { since, until, steps } = query;
      const survey = await start(query);
      const parts = await survey.ask('histogram', (part) => ({
        ...questionOf(query, part),
        since,
        until,
        steps,
      }));
      return { ...mergeHistograms(steps, parts), ...survey.gaps };
    },
    async usage(query) {
      const survey = await start(query);
      const parts = await survey.ask('usage', (part) => questionOf(query, { ...part, skip: {} }));
      return { sources: sumUsage(parts.flat()), ...own.limits, ...survey.gaps };
    },
    async *follow(query, signal) {
      const startedAt = performance.now();
      const survey = await start(query);
      const skip = survey.parts.at(-1)?.skip ?? {};
      const first = existing(survey, query, performance.now() - startedAt);
      let named = 0;
      for await (const line of own.follow({ ...query, skip }, signal, first)) {
        const { missing = [] } = survey.gaps;
        yield missing.length > named ? { ...line, missing } : line;
        named = missing.length;
      }
    },
  };
}

function questionOf({ within, ...query }: LogQuery, { held, skip }: AskedPart): LogQueryJson {
  if (within === undefined) return { ...query, skip };
  return {
    ...query,
    skip,
    within: { nodes: nodesOf(held).filter(within.hasNode), services: within.services },
  };
}

async function search(survey: FanOutQuery, query: LogQuery): Promise<FoundLines> {
  const results = await survey.ask('search', (part) => questionOf(query, part));
  return { ...mergeSearches(results, query), ...survey.gaps };
}

/** `waitedMs`: how long ago the follower asked. */
async function* existing(
  survey: FanOutQuery,
  { backlog: limit = defaultBacklog, arrivedWithin, ...query }: FollowQuery,
  waitedMs: number,
): AsyncGenerator<LogLine> {
  if (arrivedWithin !== undefined) {
    const withinMs = arrivedWithin + waitedMs;
    yield* byArrival(survey.streams('arrived', (part) => ({ query: questionOf(query, part), withinMs })));
  } else if (limit > 0) yield* (await search(survey, { ...query, limit })).lines;
}

/** Merges streams that are in the order of arrival, and holds only one batch of each in memory. */
async function* byArrival(streams: readonly AsyncIterable<Arrival>[]): AsyncGenerator<LogLine> {
  const iterators = streams.map((stream) => stream[Symbol.asyncIterator]());
  const headOf = async (iterator: AsyncIterator<Arrival>) => {
    const next = await iterator.next();
    return next.done ? [] : [{ ...next.value, iterator }];
  };
  try {
    const heads = (await Promise.all(iterators.map(headOf))).flat();
    for (;;) {
      const head = heads.sort((a, b) => a.afterMs - b.afterMs).shift();
      if (head === undefined) return;
      yield* head.lines;
      heads.unshift(...(await headOf(head.iterator)));
    }
  } finally {
    await Promise.allSettled(iterators.map((iterator) => iterator.return?.()));
  }
}
