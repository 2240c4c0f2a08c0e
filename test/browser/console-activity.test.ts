import type { EventView, Notice, TrafficPoint } from '@shoal/common';
import { test } from 'tap';
import { loadLogic } from './console-logic.js';
import { madeUpNode } from './made-up-nodes.js';
import { figures } from './made-up-traffic.js';

type Points = readonly (readonly [number, number])[];
interface Group {
  readonly name: string;
  readonly total: object;
  readonly points: readonly object[];
}

/** The tested functions: what the activity, service and node pages show. */
interface Logic {
  requestRates(points: readonly TrafficPoint[], steps: object): Points;
  errorRates(points: readonly TrafficPoint[], steps: object): Points;
  statusRates(points: readonly object[], steps: object, of: string): Points;
  latencies(points: readonly TrafficPoint[], steps: object, percentile: string): Points;
  lineColors(view: object, before: ReadonlyMap<string, number>): ReadonlyMap<string, number>;
  chartRows(group: object, from: number, to: number): readonly { at: number; values: readonly unknown[] }[];
  verdictOf(
    status: object,
    services?: object[],
  ): { tone: string; first?: Notice; others: readonly Notice[]; problems: number };
  noticeParts(notice: object): object;
  localText(notice: object, now: number): string;
  sortServices(services: readonly object[]): readonly { name: string }[];
  memberWords(service: object): string;
  groupBackends(backends: readonly object[]): readonly object[];
  filterNodes(nodes: readonly object[], filter: object): readonly { name: string }[];
  groupNodes(nodes: readonly object[]): readonly { heading?: string; rows: readonly { name: string }[] }[];
  mergeEvents(known: readonly object[], more: readonly object[]): readonly EventView[];
  marksOf(events: readonly object[], about: object): readonly { text: string; tone: string }[];
  compareNodes(nodes: readonly object[], groups: readonly object[]): readonly object[];
  visibleText(text: string): string;
  sectionOf(path: string): { label: string } | undefined;
}

const logic = await loadLogic<Logic>([
  'observe/traffic/steps',
  'observe/traffic/line-colors',
  'observe/traffic/compare-nodes',
  'observe/charts/points',
  'observe/activity/verdict',
  'observe/services/service-state',
  'observe/services/group-backends',
  'data/lib/names',
  'data/lib/notices',
  'data/lib/node-list',
  'observe/events/merge-events',
  'observe/events/event-kinds',
  'ui/navigation',
]);

const step = (at: number, perSecond: number, errorRate = 0, seconds = 10): TrafficPoint => ({
  at,
  ...figures({ perSecond, errorRate, latency: 0.1 }, seconds),
});

test('a step that has just begun looks neither like a drop nor like an outage', async (t) => {
  // The requests of two seconds are known.
  const steps = { stepMs: 10_000, until: 22_000 };
  const points = [step(0, 100), step(10_000, 100), step(20_000, 100, 0, 2)];
  t.same(
    logic.requestRates(points, steps).map(([, rate]) => rate),
    [100, 100, 100],
  );
  const failed = [...points.slice(0, 2), { ...step(20_000, 1, 0, 1), errors: 1, errorRate: 1 }];
  t.ok((logic.errorRates(failed, steps).at(-1)?.[1] ?? 1) < 0.01, 'one error in the first request');
  t.equal(logic.latencies(failed, steps, 'p95').length, 2, 'a single request has no percentile');
  t.same(logic.errorRates([step(0, 0)], steps), [], 'without requests, the share is unknown');
});

test('steps without status classes are drawn as unknown, not as 0', async (t) => {
  const steps = { stepMs: 10_000, until: 31_000 };
  const points = [
    { at: -10_000, requests: 0, errors: 0 },
    { at: 0, requests: 100, errors: 0 },
    { at: 10_000, requests: 0, errors: 0 },
    { at: 20_000, requests: 100, errors: 0, statuses: { '2xx': 75, '3xx': 0, '4xx': 25 } },
    { at: 30_000, requests: 10, errors: 0, statuses: { '2xx': 0, '3xx': 0, '4xx': 10 } },
  ];
  t.same(logic.statusRates(points, steps, '4xx').flat(), [10_000, 0, 20_000, 2.5, 30_000, 2.5]);
  t.same(logic.statusRates(points, steps, 'unknown'), [[0, 10]]);
});

test('lines keep their colors, and failing groups always have one', async (t) => {
  const group = (name: string, perSecond: number, errorRate = 0): Group => ({
    name,
    total: figures({ perSecond, errorRate }),
    points: [step(0, perSecond, errorRate)],
  });
  const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
  const groups = [...names.map((name, index) => group(name, 100 - index)), group('other', 5)];
  const view = { stepMs: 10_000, until: 10_000, groups };
  const first = logic.lineColors(view, new Map());
  t.same([...first.keys()], ['a', 'b', 'c', 'd', 'e', 'f']);
  t.equal(logic.lineColors({ ...view, groups: groups.toReversed() }, first), first, 'another order');
  const failing = groups.map((one) => (one.name === 'h' ? group('h', 93, 0.2) : one));
  const second = logic.lineColors({ ...view, groups: failing }, first);
  t.equal(second.get('h'), first.get('f'), 'it gets the color that became free');
  t.equal(second.get('a'), first.get('a'));
});

test('a chart has a short table whose rows stay while time passes', async (t) => {
  const points = Array.from({ length: 90 }, (_, index) => [index * 10_000, index] as const);
  const rows = (from: number) => logic.chartRows({ series: [{ label: 'a', points }] }, from, from + 900_000);
  t.ok(rows(0).length <= 16);
  t.same(rows(0).slice(1, 5), rows(5_000).slice(0, 4));
  t.same(rows(0)[1], { at: 60_000, values: [6] });
});

test('the verdict begins with the most severe problem', async (t) => {
  const notice = (severity: string, at: number | null = null) => ({ severity, text: severity, at });
  const verdict = (notices: readonly object[], warnings: readonly object[] = []) =>
    logic.verdictOf({ notices, license: { warnings } });
  t.match(verdict([]), { tone: 'good', problems: 0, others: [] });
  t.match(verdict([notice('info')]), { tone: 'good', first: undefined, problems: 0, others: [{}] });
  t.match(verdict([notice('warning'), notice('critical')]), {
    ...{ tone: 'bad', first: { text: 'critical' }, others: [{ text: 'warning' }], problems: 2 },
  });
  t.match(verdict([], [notice('warning')]), { tone: 'good' }, 'the license has its own banner');
  t.match(verdict([], [notice('critical')]), { tone: 'bad' });
  const above = (service: object) =>
    logic.verdictOf({ notices: [], license: { warnings: [] } }, [service]).tone;
  t.same(
    [{ notices: [] }, { notices: [notice('warning')] }, { causes: [notice('critical')], notices: [] }].map(
      above,
    ),
    ['good', 'warn', 'bad'],
  );
});

test('the verdict names causes, and leaves out what they explain', async (t) => {
  const [database, node, certificate] = ['db', 'node', 'certificate'].map((text) => ({
    severity: 'critical',
    text,
  }));
  const notices = [{ severity: 'critical', text: 'errors', isExplained: true }, certificate];
  t.same(logic.verdictOf({ causes: [database, node], notices, license: { warnings: [] } }), {
    tone: 'bad',
    first: database,
    others: [node, certificate],
    alsoCauses: [node],
    problems: 3,
  });
});

test('the beginning of a problem is shown in the time zone of the user', async (t) => {
  const at = Date.UTC(2026, 0, 2, 3, 4);
  const text = 'Node a is down, since 2026-01-02 03:04 UTC. Revision 2 was rolled out there 2 min before';
  const more = 'Revision 2 was rolled out there 2 min before';
  const parts = { what: 'Node a is down', more };
  t.same(logic.noticeParts({ text, parts, at }), { what: 'Node a is down', since: at, more });
  const time = new Date(at).toLocaleTimeString('en-GB', { hour: '2-digit', minute: '2-digit' });
  const what = `Node a is down, since Jan ${new Date(at).getDate()}, 2026, ${time}. ${more}`;
  t.same(logic.noticeParts({ text, at: null }), { what, since: undefined, more: '' }, 'so is any other time');
  t.equal(logic.localText({ text: 'until 2026-13-45 03:04 UTC' }, at), 'until 2026-13-45 03:04 UTC');
  t.match(logic.localText({ text, parts, at }, at), /^Node a is down, since \d\d:\d\d\. Revision 2 was/);
});

test('services with problems come first', async (t) => {
  const verdicts = {
    'web-10': 'healthy',
    'web-9': 'healthy',
    lost: 'down',
    lb: 'affected',
    new: 'changing',
    shop: 'failing',
    unused: 'empty',
  };
  const all = Object.entries(verdicts).map(([name, verdict]) => ({ name, verdict }));
  t.same(
    logic.sortServices(all).map(({ name }) => name),
    ['lost', 'shop', 'lb', 'new', 'web-9', 'web-10', 'unused'],
  );
  const members = { serving: 3, offline: 1 };
  t.equal(
    logic.memberWords({ members, serving: { healthy: 2, failing: 1 } }),
    '2 of 4 healthy, 1 failing, 1 offline',
  );
  t.equal(logic.memberWords({ members: { serving: 3 }, serving: { healthy: 3 } }), '3 healthy');
});

test('a backend has the worst state that a load balancer sees', async (t) => {
  const seen = (balancerNode: string, state: string, requests: number) => ({
    ...{ balancer: 'lb', balancerNode, address: '10.0.0.1:80', node: 'a', state, connections: 2 },
    traffic: figures({ perSecond: requests, latency: requests }, 1),
  });
  t.match(logic.groupBackends([seen('lb-1', 'up', 30), seen('lb-2', 'down', 10)]), [
    { state: 'down', seenBy: ['lb-2'], connections: 4, traffic: { requests: 40, p50: 30 } },
  ]);
  t.match(logic.groupBackends([seen('lb-1', 'up', 1), seen('lb-2', 'up', 1)]), [{ seenBy: [] }]);
});

test('nodes are filtered, and grouped by site with problems first', async (t) => {
  const nodes = [
    madeUpNode('gw-10', 'porto', ['web']),
    madeUpNode('gw-8', 'porto', ['web', 'auth']),
    { ...madeUpNode('gw-9', 'lisbon', ['web']), status: 'down' },
    madeUpNode('db-1', 'lisbon', []),
  ];
  const names = (group: readonly { name: string }[]) => group.map(({ name }) => name);
  t.same(
    logic.groupNodes(nodes).map(({ heading, rows }) => [heading, ...names(rows)]),
    [
      ['Needs attention (1)', 'gw-9'],
      ['lisbon (1)', 'db-1'],
      ['porto (2)', 'gw-8', 'gw-10'],
    ],
  );
  t.equal(logic.groupNodes(nodes.slice(0, 2))[0]?.heading, undefined, 'one site needs no heading');
  const all = { search: '', site: '', service: '', status: '' };
  t.same(names(logic.filterNodes(nodes, { ...all, search: 'GW porto' })), ['gw-10', 'gw-8']);
  t.same(names(logic.filterNodes(nodes, { ...all, service: 'auth' })), ['gw-8']);
  t.same(names(logic.filterNodes(nodes, { ...all, site: 'lisbon', status: 'down' })), ['gw-9']);
});

test('events are ordered, and marks in charts are about what is shown', async (t) => {
  const event = (id: string, at: number, service: string | null = null) => ({
    ...{ id, at, service, node: null, severity: 'critical', text: `a${id}\u0007` },
  });
  const merged = logic.mergeEvents([event('1', 5), event('2', 5)], [event('2', 5), event('3', 4)]);
  t.same(
    merged.map(({ id }) => id),
    ['2', '1', '3'],
  );
  const marks = logic.marksOf([event('1', 1, 'web'), event('2', 2, 'auth'), event('3', 3)], {
    service: 'web',
  });
  t.match(marks, [{ text: 'a1\ufffd', tone: 'bad' }, { text: 'a3\ufffd' }]);
  t.equal(marks.length, 2);
  t.equal(logic.visibleText('/a\u202e\u0000b\n'), '/a\ufffd\ufffdb\ufffd');
});

test('changed nodes of a rollout come before the others', async (t) => {
  const node = (name: string, status: string, batch = 1) => ({ node: name, status, batch, previous: 3 });
  const group = (name: string, perSecond: number) => ({ name, total: figures({ perSecond }) });
  const nodes = [node('a', 'pending', 2), node('b', 'succeeded'), node('c', 'pending', 2), node('d', 'x', 0)];
  t.match(
    logic.compareNodes(nodes, [
      group('a', 9),
      group('b', 1),
      group('c', 0),
      group('d', 5),
      group('other', 5),
    ]),
    [
      { node: 'b', isChanged: true },
      { node: 'a', isChanged: false, previous: 3 },
    ],
  );
});

test('every page belongs to a section of the navigation', async (t) => {
  const label = (path: string) => logic.sectionOf(path)?.label;
  t.same(
    ['/', '/services/web', '/nodes/gw-1', '/apply', '/revisions/3', '/rollouts', '/secrets'].map(label),
    ['Activity', 'Services', 'Nodes', 'Changes', 'Changes', 'Changes', 'Settings'],
  );
  t.equal(label('/nodesque'), undefined);
});
