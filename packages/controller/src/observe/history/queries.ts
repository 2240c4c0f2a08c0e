import type { LatestSample, LogSourceUsage, Scope } from '@shoal/common';
import type { Arrival } from '../telemetry/arrived-lines.js';
import type { Telemetry } from '../telemetry/open-telemetry.js';
import type { CountQuery } from '../telemetry/search/histogram.js';
import type { SequenceRanges } from '../telemetry/sequence-ranges.js';
import type { ResolvedStatQuery, StatMean } from '../telemetry/stat-buckets.js';
import type { FoundLines, LogHistogram, LogQuery } from '../telemetry/storage.js';
import type { Steps } from '../telemetry/traffic/steps.js';
import type { StepCounts } from '../telemetry/traffic/traffic-groups.js';
import { placesOf, type ResolvedTrafficQuery } from '../telemetry/traffic/traffic-query.js';
import type { TrafficInventory } from '../telemetry/traffic/traffic-storage.js';
import { chunksOf } from './chunks.js';

/** The first question to a part: what does it have? */
export type Topic =
  | { readonly of: 'logs' | 'stats'; readonly node?: string | undefined }
  | { readonly of: 'traffic'; readonly question: ResolvedTrafficQuery };

/** The answer to it. */
export type Inventory = Partial<TrafficInventory> & {
  readonly held: SequenceRanges;
  /** A leader of 0.4.0 only searches controllers that send these two. */
  readonly searchesWords?: true;
  readonly reportsUsage?: true;
};

/** Answers the first question, from memory. */
export function inventoryOf(part: Telemetry, topic: Topic): Inventory {
  return topic.of === 'traffic'
    ? part.traffic.inventory(topic.question)
    : { held: part[topic.of].held(topic.node), searchesWords: true, reportsUsage: true };
}

/** A `LogQuery` as JSON. */
export interface LogQueryJson extends Omit<LogQuery, 'within'> {
  readonly within?: { readonly nodes: readonly string[]; readonly services: Scope['services'] };
}

/** The second question to a part, and the pieces of its answer. Both travel between versions, as JSON. */
export interface PartQueries {
  search: { input: LogQueryJson; piece: FoundLines };
  histogram: { input: LogQueryJson & Pick<CountQuery, 'since' | 'until' | 'steps'>; piece: LogHistogram };
  usage: { input: LogQueryJson; piece: readonly LogSourceUsage[] };
  /** The period is relative, because the controllers' clocks can differ. */
  arrived: { input: { query: LogQueryJson; withinMs: number }; piece: Arrival };
  stats: { input: { question: ResolvedStatQuery; skip: SequenceRanges }; piece: readonly StatMean[] };
  latest: { input: null; piece: LatestSample };
  /** Only the leader knows the nodes' sites. */
  traffic: {
    input: {
      question: ResolvedTrafficQuery;
      steps: Steps;
      skip: SequenceRanges;
      sites: readonly (readonly [string, string])[];
    };
    piece: readonly StepCounts[];
  };
}

export type Kind = keyof PartQueries;

/** A question to the part with this identity. */
export interface PartQuery<K extends Kind> {
  readonly id: string;
  readonly kind: K;
  readonly input: PartQueries[K]['input'];
}

function queryOf({ within, ...query }: LogQueryJson): LogQuery {
  if (within === undefined) return query;
  const nodes = new Set(within.nodes);
  return { ...query, within: { hasNode: (node) => nodes.has(node), services: within.services } };
}

/** How a part answers. `now`: ms since the epoch. */
export const answers: {
  readonly [K in Kind]: (
    part: Telemetry,
    input: PartQueries[K]['input'],
    now: number,
  ) => AsyncIterable<PartQueries[K]['piece']>;
} = {
  async *search({ logs }, query) {
    yield await logs.search(queryOf(query));
  },
  async *histogram({ logs }, { since, until, steps, ...query }) {
    yield await logs.count({ ...queryOf(query), since, until, steps });
  },
  async *usage({ logs }, query) {
    yield (await logs.usage(queryOf(query))).sources;
  },
  arrived: ({ logs }, { query, withinMs }, now) => logs.arrived(queryOf(query), now - withinMs),
  async *stats({ stats }, { question, skip }) {
    yield* chunksOf((await stats.buckets(question, skip)).means());
  },
  async *latest({ stats }) {
    yield* stats.latest();
  },
  async *traffic({ traffic }, { question, steps, skip, sites }) {
    const known = new Map(sites);
    const places = placesOf(question, (node) => known.get(node));
    yield* chunksOf(await traffic.sums(places, steps, skip));
  },
};
