import t from 'tap';
import { hourMs, openTraffic, sampleOf, start, times } from './traffic.test.support.js';
import { type Totals, TrafficTotals } from './traffic-totals.js';

const sum = (totals: readonly Totals[]): number =>
  totals.flatMap(({ counts }) => counts).reduce((a, b) => a + b, 0);
const trafficOf = (...requests: Parameters<typeof sampleOf>[3]) =>
  sampleOf(1, start, 'web', requests).traffic;

function setUp() {
  const world = { now: start, removed: '' };
  const totals = new TrafficTotals({ now: () => world.now, isNode: (node) => node !== world.removed });
  return { world, totals };
}

t.test('status classes add up to the requests, also those of older or faulty agents', (t) => {
  const { totals } = setUp();
  const sent = { current: [1, 4, 2, 1], older: [], faulty: [0, 99, 99, 99, 99] };
  for (const [node, statusClasses] of Object.entries(sent)) {
    const counts = {
      by: 'all',
      name: '',
      requests: 10,
      errors: 2,
      refused: 0,
      buckets: [9999],
      bucketCounts: [1],
    };
    totals.add(node, [{ service: 'web', atMs: start, counts: [{ ...counts, statusClasses }] }]);
  }
  t.strictSame(totals.read('requests'), [
    { labels: { node: 'current', service: 'web' }, counts: [1, 4, 2, 1, 2, 0] },
    { labels: { node: 'older', service: 'web' }, counts: [0, 0, 0, 0, 2, 8] },
    { labels: { node: 'faulty', service: 'web' }, counts: [0, 8, 0, 0, 2, 0] },
  ]);
  t.equal(sum(totals.read('latencies')), 0, "a bucket that doesn't exist is ignored");
  t.end();
});

t.test('over the limits, nodes and then backends become _other, and sums stay right', (t) => {
  const { totals } = setUp();
  const backends = Array.from({ length: 10 }, (_, index) => ({ backend: `shared-${index}:80` }));
  for (let node = 0; node < 11_000; node += 1)
    totals.add(`n${node}`, trafficOf(...backends, { backend: `own-${node}:80` }));
  const [requests, calls] = [totals.read('requests'), totals.read('backendRequests')];
  t.strictSame([requests.length, calls.length, totals.read('backendLatencies').length], [10_001, 4001, 501]);
  t.strictSame([sum(requests), sum(calls)], [121_000, 121_000]);
  t.equal(sum(calls.filter(({ labels }) => labels['backend'] === 'shared-3:80')), 11_000);
  t.strictSame(calls.at(-1)?.labels, { node: '_other', backend: '_other', service: 'web' });
  t.end();
});

t.test('any number of services takes limited space', (t) => {
  const { totals } = setUp();
  for (let index = 0; index < 20_000; index += 1)
    totals.add('a', sampleOf(1, start, `s${index}`, [{ backend: 'b:80' }]).traffic);
  const tables = ['requests', 'backendRequests', 'latencies', 'backendLatencies'] as const;
  t.strictSame(
    tables.map((table) => totals.read(table).length),
    [10_501, 4501, 501, 601],
  );
  t.equal(sum(totals.read('backendRequests')), 20_000);
  t.end();
});

t.test('removed nodes and idle backends expire, which makes room for others', (t) => {
  const { world, totals } = setUp();
  totals.add('a', trafficOf(...Array.from({ length: 5000 }, (_, index) => ({ backend: `old:${index}` }))));
  totals.add('b', trafficOf({}));
  world.now += hourMs;
  world.removed = 'b';
  t.strictSame(totals.read('backendRequests'), []);
  t.strictSame(
    totals.read('requests').map(({ labels }) => labels['node']),
    ['a'],
  );
  totals.add('a', trafficOf({ backend: 'new:80' }, { backend: 'other' }));
  t.strictSame(
    totals.read('backendRequests').map(({ labels }) => Object.values(labels).join(' ')),
    ['a new:80 web', 'a _other web'],
  );
  world.now += 24 * hourMs;
  t.strictSame(totals.read('requests'), []);
  t.end();
});

t.test('a sample that is sent again counts once, also after a restart', async (t) => {
  const dir = t.testdir({});
  const [first, second] = [sampleOf(1, start, 'web', times(3)), sampleOf(2, start, 'web', times(4))];
  const before = await openTraffic(t, dir, { now: start });
  await Promise.all([before.append('a', 's', [first]), before.append('a', 's', [first])]);
  t.equal(sum(before.totals.read('requests')), 3);
  await before.close();
  const after = await openTraffic(t, dir, { now: start });
  t.strictSame(after.totals.read('requests'), []);
  await after.append('a', 's', [first, second], 2);
  t.equal(sum(after.totals.read('requests')), 4);
});

t.test("samples that another controller may have counted aren't counted", async (t) => {
  const storage = await openTraffic(t, t.testdir({}), { now: start }, { isShared: true });
  await storage.append(
    'a',
    's',
    [sampleOf(1, start, 'web', times(3)), sampleOf(2, start, 'web', times(4))],
    2,
  );
  t.equal(sum(storage.totals.read('requests')), 4);
});
