import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { logBlock, logRecords, sample } from '../telemetry/fixtures.test.support.js';
import {
  dayMs,
  hourMs,
  minuteMs,
  sampleOf,
  start,
  times,
} from '../telemetry/traffic/traffic.test.support.js';
import type { WholeHistory } from './history.js';
import { followed, Histories } from './history.test.support.js';

const texts = (lines: readonly { line: string }[]) => lines.map(({ line }) => line);
const requests = async ({ traffic }: WholeHistory) =>
  (await traffic.query({ by: 'all' })).groups[0]?.total.requests;

/** Each record has one line and ten requests. */
async function send(to: WholeHistory, from: number, upto: number, firstNew = from): Promise<void> {
  const lines = logRecords(from, upto);
  await to.logs.append('n', 's', [], [logBlock(lines)]);
  const samples = lines.map(({ sequence }) => sampleOf(sequence, start - minuteMs, 'web', times(10)));
  await to.stats.append('n', 's', samples, firstNew);
}

const failures: Record<string, (world: Histories) => unknown> = {
  'is known to be down': (world) => world.members.set('a', false),
  'has just died': (world) => world.stop('a'),
  'is frozen': (world) => world.frozen.add('a history.inventory'),
};
for (const [what, fail] of Object.entries(failures)) {
  t.test(`a controller that ${what} is named, and what was sent again counts once`, async (t) => {
    const world = new Histories(t);
    await send((await world.open('a')).lead(), 1, 3);
    await fail(world);
    const b = (await world.open('b', { waitMs: 20 })).lead();
    await send(b, 3, 5, 5);
    const { lines, missing } = await b.logs.search({});
    t.strictSame([texts(lines), missing], [texts(logRecords(3, 5)), ['a']]);
    t.strictSame(
      (await followed(b.logs, {}, 2)).map((line) => line.missing),
      [['a'], undefined],
    );
    t.match(await b.traffic.query({ by: 'all' }), { missing: ['a'], groups: [{ total: { requests: 30 } }] });
    t.match(await b.logs.usage({}), { missing: ['a'], sources: [{ lines: 3, oldestAt: 1_003_000 }] });
    world.frozen.clear();
    const a = (await world.open('a')).lead();
    t.equal(await requests(a), 50, 'when it is back');
    t.match(await a.logs.usage({}), { sources: [{ lines: 6, oldestAt: 1_001_000 }] }, 'both store line 3');
    t.strictSame((await a.logs.search({})).lines.slice(2), lines, 'with the same cursors');
  });
}

t.test("a controller with a slow disk doesn't block the answer", async (t) => {
  const world = new Histories(t);
  await world.open('a');
  world.frozen.add('a history.answer');
  const b = (await world.open('b', { waitMs: 20 })).lead();
  await send(b, 1, 1);
  t.match(await b.logs.search({}), { lines: [{ line: 'line 1' }], missing: ['a'] });
  await t.rejects(b.logs.search({ grep: '(' }), { code: 'invalid_input' });
});

t.test('a follower continues across leaders, even if a clock is five minutes ahead', async (t) => {
  const world = new Histories(t);
  const a = (await world.open('a', { aheadMs: 5 * minuteMs })).lead();
  const b = (await world.open('b')).lead();
  for (const [to, from, upto] of [
    [a, 1, 2],
    [b, 3, 4],
    [a, 5, 6],
  ] as const) {
    await send(to, from, upto);
    world.now += 20_000;
  }
  const seen: string[] = [];
  for await (const { line } of b.logs.follow({ arrivedWithin: 41_000 }, AbortSignal.timeout(20_000))) {
    seen.push(line);
    if (seen.length === 4) await send(b, 6, 7);
    if (seen.length === 5) await b.logs.append('n', 'a-new-spool', logRecords(1, 1));
    if (seen.length === 6) break;
  }
  t.strictSame(seen, [...texts(logRecords(3, 7)), 'line 1']);
});

t.test('lines of a single controller keep their cursors, and later ones are greater', async (t) => {
  const world = new Histories(t);
  const single = await world.open('a', { isEmbedded: true });
  t.equal(single.lead(), single.own, 'a single controller reads its storage directly');
  await send(single.own, 1, 2);
  const before = (await single.own.logs.search({})).lines;
  await world.open('a');
  const b = (await world.open('b')).lead();
  await send(b, 2, 3, 3);
  const { lines } = await b.logs.search({});
  t.strictSame(lines.slice(0, -1), before);
  const cursors = lines.map(({ cursor }) => cursor);
  t.strictSame(cursors.toSorted(), cursors);
  t.equal(await requests(b), 30);
});

t.test('an answer that is cut because of its size has no gap', async (t) => {
  const world = new Histories(t);
  const [a, b] = [(await world.open('a')).lead(), (await world.open('b')).lead()];
  await send(a, 1, 1);
  await b.logs.append('n', 's', logRecords(2, 140, { line: 'x'.repeat(65_000) }));
  const { lines, truncated } = await a.logs.search({});
  t.strictSame([truncated, lines[0]?.line.length], [true, 65_000]);
});

t.test("a new leader shows the nodes' latest metrics, and rates of its own time", async (t) => {
  const world = new Histories(t);
  await (await world.open('a')).own.stats.append('offline', 's', [sample(1, start, { cpu: 1 })]);
  const b = (await world.open('b')).lead();
  t.match(await until('the sample is known', () => b.stats.latest('offline')[0]), { values: { cpu: 1 } });
  world.now += 20_000;
  await b.stats.append('n', 's', [{ ...sampleOf(1, start, 'web', times(200)), atMs: world.now }]);
  t.equal(b.traffic.recent(minuteMs)[0]?.figures.perSecond, 10);
});

t.test('a controller that led days ago answers with the shortest periods that it still has', async (t) => {
  const world = new Histories(t);
  await send((await world.open('a')).lead(), 1, 1);
  await world.stop('a');
  world.now += 5 * dayMs;
  const old = { by: 'all', since: start - hourMs, until: start } as const;
  const idle = (await world.open('a')).lead();
  t.match(await idle.traffic.query(old), { stepMs: hourMs, groups: [{ total: { requests: 10 } }] });
  await idle.stats.append('n', 's', [sampleOf(900, world.now, 'web', times(1))]);
  const again = (await world.open('a')).lead();
  t.match(await again.traffic.query({ since: world.now - hourMs }), { stepMs: minuteMs });
});
