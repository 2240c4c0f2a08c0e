import type { EventKind } from '@shoal/common';
import t from 'tap';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { type EventFilter, fits } from '../../observe/timeline/event-index.js';
import { scopedTimeline } from './scoped-telemetry.js';

const layout = { siteOf: (node: string) => (node.startsWith('b') ? 'berlin' : 'paris'), runs: () => true };
const berlin = new ResolvedScope({ name: 'bea', scope: { sites: ['berlin'] } }, layout);

/** Whether a caller whose scope is Berlin gets such an event. */
async function isListed(kind: EventKind, service: string | null, nodes: string[]): Promise<boolean> {
  let asked: EventFilter = {};
  const list = async (filter: EventFilter) => {
    asked = filter;
    return { events: [], truncated: false };
  };
  await scopedTimeline({ list, follow: async function* () {} }, berlin).list({}, 1);
  return fits({ id: '1', at: 1, kind, node: null, nodes, service }, asked);
}

t.test("a service's event about several nodes is shown only if all are in the scope", async (t) => {
  t.equal(await isListed('service-restarted', 'web', ['b1', 'b2']), true);
  t.equal(await isListed('service-restarted', 'web', ['b1', 'p1']), false);
  t.equal(await isListed('service-restarted', 'web', ['p1', 'p2']), false);
});

t.test('an event about several hosts is shown if one of them is in the scope', async (t) => {
  t.equal(await isListed('node-unreachable', null, ['b1', 'p1']), true);
  t.equal(await isListed('node-unreachable', null, ['p1', 'p2']), false);
});
