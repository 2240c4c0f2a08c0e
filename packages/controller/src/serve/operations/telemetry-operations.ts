import type { LogLine, TelemetryOperations } from '@shoal/common';
import { checkRange } from '../../base/store/check-range.js';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/**
 * Removed nodes may have left lines or samples.
 * @throws ShoalError `not_found` for an unknown node without log lines
 */
async function refuseUnknownNode(
  node: string | undefined,
  { nodes, logs }: Pick<CoreOperationDeps, 'nodes' | 'logs'>,
): Promise<void> {
  if (node === undefined) return;
  try {
    nodes.view(node);
  } catch (unknown) {
    const { lines, missing } = await logs.search({ node, limit: 1 });
    if (lines.length === 0 && missing === undefined) throw unknown;
  }
}

/** A query for a renamed service also finds its lines from before. */
function withOriginalName<T extends { readonly service?: string }>(
  query: T,
  { scopes }: Pick<CoreOperationDeps, 'scopes'>,
): T {
  const originalName = query.service && scopes.originalNameOf(query.service);
  return !originalName || originalName === query.service ? query : { ...query, originalName };
}

function withNotes<T>(found: T, notes: readonly string[]): T {
  return notes.length === 0 ? found : { ...found, notes };
}

async function* follow(
  query: Parameters<CoreOperationDeps['logs']['follow']>[0],
  deps: CoreOperationDeps,
  signal: AbortSignal,
): AsyncGenerator<LogLine> {
  await refuseUnknownNode(query.node, deps);
  yield* deps.logs.follow(withOriginalName(query, deps), signal);
}

/** Logs and metrics of the nodes. */
export const telemetryOperations: Rows<TelemetryOperations, CoreOperationDeps> = {
  'log.search': {
    summary: 'Search the logs of all nodes; returns the newest matches, oldest first',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/logs' },
    run: async (input, { parts }) => {
      checkRange(input.since, input.until);
      await refuseUnknownNode(input.node, parts);
      return withNotes(
        await parts.logs.search({ limit: 200, ...withOriginalName(input, parts) }),
        await parts.services.logNotes(input),
      );
    },
  },
  'log.histogram': {
    summary: 'Count the matching log lines over time',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/logs/histogram' },
    run: async (input, { parts }) => {
      checkRange(input.since, input.until);
      await refuseUnknownNode(input.node, parts);
      return withNotes(
        await parts.logs.histogram(withOriginalName(input, parts)),
        await parts.services.logNotes(input),
      );
    },
  },
  'log.usage': {
    summary: 'Show how far back the logs of each source reach, and how much space they take',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/logs/usage' },
    run: async (input, { parts }) => {
      await refuseUnknownNode(input.node, parts);
      return parts.logs.usage(withOriginalName(input, parts));
    },
  },
  'log.watch': {
    summary: 'Show the latest log lines, then new ones as they arrive',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/logs/watch' },
    watch: (input, { parts, signal }) => follow({ backlog: 20, ...input }, parts, signal),
  },
  'stat.query': {
    summary: 'Show metrics over time, averaged to a limited number of points',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/stats' },
    run: async (input, { parts }) => {
      checkRange(input.since, input.until);
      const incomplete: { missing?: readonly string[] } = {};
      const series = await parts.stats.query({ points: 360, ...input }, (missing) => {
        incomplete.missing = missing;
      });
      return { series, ...incomplete };
    },
  },
  'stat.latest': {
    summary: 'Show the latest metrics of each node',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/stats/latest' },
    run: async ({ node, hostOnly }, { parts }) => {
      const nodes = parts.stats.latest(node);
      if (nodes.length === 0) await refuseUnknownNode(node, parts);
      if (!hostOnly) return { nodes };
      const host = (values: object) =>
        Object.entries(values).filter(([name]) => !name.startsWith('service.'));
      return {
        nodes: nodes.map((sample) => ({ ...sample, values: Object.fromEntries(host(sample.values)) })),
      };
    },
  },
};
