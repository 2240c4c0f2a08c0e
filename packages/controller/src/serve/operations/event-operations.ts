import type { EventOperations, EventView } from '@shoal/common';
import { checkRange } from '../../base/store/check-range.js';
import type { Rows } from '../../records/feature/rows.js';
import type { CoreOperationDeps } from './deps.js';

/**
 * Removed nodes may have events.
 * @throws ShoalError `not_found` for an unknown node without events
 */
async function refuseUnknownNode(node: string | undefined, deps: CoreOperationDeps): Promise<void> {
  if (node === undefined) return;
  const { events } = await deps.timeline.list({ node }, 1);
  if (events.length === 0) deps.nodes.view(node);
}

async function* follow(
  filter: Parameters<CoreOperationDeps['timeline']['follow']>[0],
  deps: CoreOperationDeps,
  signal: AbortSignal,
): AsyncGenerator<EventView> {
  await refuseUnknownNode(filter.node, deps);
  yield* deps.timeline.follow(filter, signal);
}

/** The timeline: what happened in the cluster. */
export const eventOperations: Rows<EventOperations, CoreOperationDeps> = {
  'event.list': {
    summary: 'List what happened in the cluster, newest first',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/timeline' },
    run: async ({ limit = 100, ...filter }, { parts }) => {
      checkRange(filter.since, filter.until);
      await refuseUnknownNode(filter.node, parts);
      return parts.timeline.list(filter, limit);
    },
  },
  'event.follow': {
    summary: 'Show the latest events, then new ones as they happen',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/timeline/watch' },
    watch: (input, { parts, signal }) => follow({ backlog: 20, ...input }, parts, signal),
  },
};
