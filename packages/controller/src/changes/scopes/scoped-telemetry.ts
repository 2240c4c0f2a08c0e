import { type EventKind, inScope } from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { LogQuery, LogStorage, StatStorage } from '../../observe/telemetry/storage.js';
import type { EventFilter, IndexedEvent } from '../../observe/timeline/event-index.js';
import type { Timeline } from '../../observe/timeline/timeline.js';

type Logs = Pick<LogStorage, 'search' | 'histogram' | 'usage' | 'follow'>;
type Stats = Pick<StatStorage, 'query' | 'latest'>;
type Events = Pick<Timeline, 'list' | 'follow'>;

/** The log lines in a scope. The storage filters, so that limits count only these. */
export function scopedLogs(logs: Logs, scope: ResolvedScope): Logs {
  const limited = <Query extends LogQuery>(query: Query): Query => {
    scope.check(query);
    return {
      ...query,
      within: { hasNode: (node: string) => scope.hasSiteOf(node), services: scope.scope.services },
    };
  };
  return {
    search: (query) => logs.search(limited(query)),
    histogram: (query) => logs.histogram(limited(query)),
    usage: (query) => logs.usage(limited(query)),
    follow: (query, signal) => logs.follow(limited(query), signal),
  };
}

/** The metrics of the services in a scope, and of their hosts. */
export function scopedStats(stats: Stats, scope: ResolvedScope): Stats {
  const isShown = (node: string, metric: string): boolean =>
    metric.startsWith('service.') ? scope.has(node, metric.split('.')[1]) : scope.touches(node);
  return {
    async query(query, onMissing) {
      scope.check(query);
      return (await stats.query(query, onMissing)).filter(({ node, metric }) => isShown(node, metric));
    },
    latest(only) {
      scope.check({ node: only });
      return stats
        .latest(only)
        .filter(({ node }) => scope.touches(node))
        .map(({ node, at, values }) => ({
          node,
          at,
          values: Object.fromEntries(Object.entries(values).filter(([metric]) => isShown(node, metric))),
        }));
    },
  };
}

/** The events in a scope. */
export function scopedTimeline(timeline: Events, scope: ResolvedScope): Events {
  const limited = <Filter extends EventFilter>(filter: Filter): Filter => {
    scope.check(filter);
    return { ...filter, isShown: (event: IndexedEvent) => isEventShown(event, scope) };
  };
  return {
    list: (filter, limit) => timeline.list(limited(filter), limit),
    follow: (filter, signal) => timeline.follow(limited(filter), signal),
  };
}

/** Events about what everyone can read anyway. */
const sharedKinds: readonly EventKind[] = [
  'controller-changed',
  'controller-started',
  'license',
  'rollout',
  'rollout-ended',
];
/** Events that concern all services of a host. */
const hostKinds: readonly EventKind[] = [
  'drain',
  'drain-ended',
  'node-crashed',
  'node-joined',
  'node-left',
  'node-removed',
  'node-changed',
  'node-returned',
  'node-unreachable',
];

function isEventShown(
  { kind, node, nodes = node === null ? [] : [node], service }: IndexedEvent,
  scope: ResolvedScope,
): boolean {
  if (sharedKinds.includes(kind)) return true;
  if (nodes.length === 0) return service !== null && inScope(scope.scope, { service });
  if (service === null && hostKinds.includes(kind)) return nodes.some((name) => scope.touches(name));
  // An event about several nodes may quote any of them.
  return nodes.every((name) => scope.has(name, service ?? undefined));
}
