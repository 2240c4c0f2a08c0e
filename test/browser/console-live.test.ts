import { type LogLine, type NodeView, rates, type StatSeries } from '@shoal/common';
import { test } from 'tap';
import { loadLogic } from './console-logic.js';

interface Known {
  readonly rollouts: ReadonlyMap<number, object>;
  readonly nodes: ReadonlyMap<string, object>;
}

/** The tested functions: requests, events and their effect on the state. */
interface Logic {
  placeInput(http: string, input: object): { method: string; path: string; body: object | undefined };
  createEventParser(onEvent: (event: { event: string; data: string }) => void): (text: string) => void;
  mergeLines(lines: readonly LogLine[], added: readonly LogLine[]): LogLine[];
  collapsed(text: string): { start: string; rest: string } | undefined;
  severity(line: LogLine): string | undefined;
  chartGroups(series: readonly StatSeries[]): readonly { title: string; minScale: number }[];
  cluster: { get(): Known; update(change: (state: Known) => object): void };
  updateRollout(request: Promise<object>): Promise<void>;
  updateNode(request: Promise<object>): Promise<void>;
  applyEvents(state: object, events: readonly object[]): { nodes: ReadonlyMap<string, NodeView> };
  applyEvent(
    state: object,
    event: object,
  ): { nodes: ReadonlyMap<string, NodeView>; steps: readonly object[]; gossipKeys: object; status?: object };
}

const logic = await loadLogic<Logic>([
  'data/api/routes',
  'data/api/event-stream',
  'observe/logs/log-buffer',
  'observe/logs/log-looks',
  'observe/charts/chart-groups',
  'data/state/cluster',
]);

const line = (change: Partial<LogLine>): LogLine => ({
  node: 'a',
  service: 'web',
  source: 'access',
  at: 1,
  line: 'x',
  fields: {},
  cursor: '1',
  ...change,
});

test('input goes into the path, query or body', async (t) => {
  const { placeInput } = logic;
  t.same(placeInput('GET /api/v1/nodes/:name', { name: 'a/b c' }), {
    method: 'GET',
    path: '/api/v1/nodes/a%2Fb%20c',
    body: undefined,
  });
  t.equal(
    placeInput('GET /stats', { node: 'a', metrics: ['x', 'y'], since: undefined }).path,
    '/stats?node=a&metrics=x&metrics=y',
  );
  t.same(placeInput('POST /tokens/{id}/revoke', { id: 't', why: 1 }), {
    method: 'POST',
    path: '/tokens/t/revoke',
    body: { why: 1 },
  });
});

test('server-sent events are parsed from chunks of any size', async (t) => {
  const text = 'retry: 2000\n\n:\n\ndata: {"a":\ndata: 1}\n\nevent: error\ndata:x\r\n\r\ndata: unfinished';
  for (const size of [1, 3, 1000]) {
    const events: object[] = [];
    const parse = logic.createEventParser((event) => events.push(event));
    for (let at = 0; at < text.length; at += size) parse(text.slice(at, at + size));
    t.same(
      events,
      [
        { event: 'message', data: '{"a":\n1}' },
        { event: 'error', data: 'x' },
      ],
      `chunks of ${size}`,
    );
  }
});

test('log lines are sorted by time and deduplicated', async (t) => {
  const first = line({ at: 1, cursor: '9' });
  const second = line({ at: 2, cursor: '1' });
  const third = line({ at: 3, cursor: '1', node: 'b' });
  t.strictSame(logic.mergeLines([first, third], [{ ...third }, second]), [first, second, third]);
});

test('long log entries are collapsed', async (t) => {
  t.equal(logic.collapsed('1\n2\n3\n4'), undefined);
  t.strictSame(logic.collapsed('1\n2\n3\n4\n5'), { start: '1\n2\n3', rest: '2 more lines' });
  t.strictSame(logic.collapsed('x'.repeat(65_536)), { start: `${'x'.repeat(600)}…`, rest: 'all' });
});

test('log lines are colored by level or status', async (t) => {
  t.equal(logic.severity(line({ fields: { level: 'error' } })), 'bad');
  t.equal(logic.severity(line({ fields: { level: 'WARN' } })), 'warn');
  t.equal(logic.severity(line({ fields: { status: '502' } })), 'bad');
  t.equal(logic.severity(line({ fields: { status: '404' } })), 'warn');
  t.equal(logic.severity(line({ fields: { status: '200' } })), undefined);
});

test('charts: counters become rates, and the scale of memory is its total', async (t) => {
  t.same(
    rates([
      [0, 100],
      [10_000, 150],
      [20_000, 20],
      [30_000, 50],
    ]),
    [
      [10_000, 5],
      [30_000, 3],
    ],
    'no rate when the counter is reset',
  );
  const series = (metric: string, value: number): StatSeries => ({
    node: 'a',
    metric,
    points: [[1, value]],
  });
  t.match(
    logic.chartGroups([
      series('service.web.requests_total', 7),
      series('memory.total_bytes', 8e9),
      series('memory.used_bytes', 2e9),
      series('cpu.used', 0.1),
    ]),
    [{ title: 'Requests, web' }, { title: 'CPU' }, { title: 'Memory', minScale: 8e9 }],
  );
});

test('charts: a service with traffic metrics has three charts, and none for its own counter', async (t) => {
  const series = (metric: string): StatSeries => ({ node: 'a', metric, points: [[1, 0.25]] });
  const groups = logic.chartGroups(
    ['requests_total', 'requests_per_s', 'error_rate', 'latency_p50_s', 'latency_p95_s'].map((name) =>
      series(`service.web-1.${name}`),
    ),
  );
  t.match(
    groups.map(({ title }) => title),
    ['Requests, web-1', 'Errors, web-1', 'Latency, web-1'],
  );
});

test('charts: containers show their current limits, and problems only if there were any', async (t) => {
  const titles = (values: Record<string, readonly number[]>): string[] =>
    logic
      .chartGroups(
        Object.entries(values).map(([name, list]) => ({
          node: 'a',
          metric: `service.web.container.${name}`,
          points: list.map((value, at) => [at, value] as const),
        })),
      )
      .map(({ title }) => title);
  const memory = { memory_bytes: [1, 1, 1], memory_limit_bytes: [1e6, 1e6, 2e6] };
  t.same(titles({ ...memory, cpu_throttled: [0, 0, 0], oom_kills_total: [4, 4, 0] }), [
    'Memory, web (limit 2.0 MB)',
  ]);
  t.same(titles({ ...memory, memory_limit_bytes: [1e6], oom_kills_total: [4, 0, 1] }), [
    'Memory, web',
    'Out-of-memory kills, web',
  ]);
});

test('events update the state', async (t) => {
  const start = { nodes: new Map(), rollouts: new Map(), steps: [], newest: null, revisionEvents: 0 };
  const node = { name: 'a', status: 'ok' };
  const one = logic.applyEvent(start, { type: 'node', node });
  t.same([...one.nodes.values()], [node]);
  t.equal(logic.applyEvent(one, { type: 'node-removed', name: 'a' }).nodes.size, 0);
  const keys = { encrypted: true };
  t.equal(logic.applyEvent(one, { type: 'gossip-keys', keys }).gossipKeys, keys);
  t.equal(start.nodes.size, 0, 'the previous state is unchanged');
  let state = one;
  for (let n = 0; n < 2100; n += 1) state = logic.applyEvent(state, { type: 'step', event: { at: n } });
  t.equal(state.steps.length, 2000, 'limited');
});

test('events that arrive together are applied in order', async (t) => {
  const nodes = new Map([['old', { name: 'old' }]]);
  const events = ['a', 'b', 'c'].map((name) => ({ type: 'node', node: { name } }));
  const after = logic.applyEvents({ nodes }, [...events, { type: 'node-removed', name: 'b' }]);
  t.same([...after.nodes.keys()], ['old', 'a', 'c']);
  t.equal(nodes.size, 1, 'the previous state is unchanged');
});

test('an answer is stored, unless an event about the same thing has overtaken it', async (t) => {
  const { cluster, applyEvent, updateRollout, updateNode } = logic;
  const receive = (event: object) => cluster.update((state) => applyEvent(state, event));
  const subjects = [
    {
      type: 'rollout',
      id: { revision: 4 },
      other: { revision: 5 },
      update: updateRollout,
      read: () => cluster.get().rollouts.get(4),
    },
    {
      type: 'node',
      id: { name: 'a' },
      other: { name: 'b' },
      update: updateNode,
      read: () => cluster.get().nodes.get('a'),
    },
  ];
  for (const { type, id, other, update, read } of subjects) {
    const answerAfter = async (event: object) => {
      const { promise, resolve } = Promise.withResolvers<object>();
      const stored = update(promise);
      receive({ type, [type]: event });
      resolve({ ...id, status: 'running' });
      await stored;
      return read();
    };
    t.match(
      await answerAfter({ ...id, status: 'succeeded' }),
      { status: 'succeeded' },
      `a newer ${type} stays`,
    );
    t.match(await answerAfter(other), { status: 'running' }, `another ${type} doesn't matter`);
  }
});

test('a license event replaces the license and its warnings', async (t) => {
  const licensed = (tier: string, message: string) => ({
    tier,
    warnings: [{ severity: 'warning', message }],
  });
  const before = licensed('premium', 'it ends');
  const notices = [{ text: 'node a is down' }];
  const status = { tier: 'premium', license: before, notices };
  const after = logic.applyEvent({ status }, { type: 'license', license: licensed('free', 'it ended') });
  t.same(after.status, { tier: 'free', license: licensed('free', 'it ended'), notices });
});
