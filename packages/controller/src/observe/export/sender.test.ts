import { randomBytes } from 'node:crypto';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Destination, Sender, type Source } from '@shoal/common/export';
import { needs } from '@shoal/common/testing/needs';
import { tinyDisk } from '@shoal/common/testing/tiny-disk';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { silent as logger } from '../telemetry/fixtures.test.support.js';
import { otlpLogs, otlpMetrics } from './destinations/otlp.js';
import { lineOf, origin, settingsOf, startServer } from './export.test.support.js';
import { exportNotices } from './export-notices.js';
import { MetricSpool, packSnapshot } from './metric-spool.js';
import { snapshotOf } from './snapshot.js';

const mib = 1024 * 1024;
const hour = 3_600_000;

/** Starts a sender whose waits only move `clock`. */
function send<T>(
  t: Test,
  source: Source<T>,
  destination: Destination<T>,
  clock = { now: 0 },
  onWait = async () => {},
) {
  const sleep = async (ms: number): Promise<void> => {
    clock.now += ms;
    await onWait();
    await new Promise(setImmediate);
  };
  const parts = { name: 'there', gaps: { count: 0 }, logger, now: () => clock.now, sleep };
  const sender = new Sender({ ...parts, data: 'metrics', source, destination });
  sender.start();
  t.teardown(() => sender.stop());
  return sender;
}

function oneBatch(length: number): Source<number> & { isDone: boolean } {
  const items = Array.from({ length }, (_, index) => index);
  const source: ReturnType<typeof oneBatch> = {
    backlogMs: 0,
    isDone: false,
    take: async () => (source.isDone ? undefined : { items, done }),
  };
  const done = (): void => {
    source.isDone = true;
  };
  return source;
}

/** Random labels make it about `bytes` large. */
function snapshot(at: number, bytes = 10) {
  const values = [{ labels: { noise: randomBytes(bytes).toString('base64') }, value: 1 }];
  return packSnapshot(
    snapshotOf([{ name: 'up', help: '', type: 'gauge', values }], { at: Math.round(at), since: 0 }),
  );
}

async function openSpool(dir: string, bytes = mib) {
  const gaps: string[] = [];
  const spool = await MetricSpool.open({
    dir,
    bytes,
    onGap: (text) => gaps.push(text),
    logger,
    now: () => 0,
  });
  const drain = async (): Promise<number[]> => {
    const batch = await spool.take();
    await batch?.done();
    return batch === undefined ? [] : [...batch.items.map(({ at }) => at), ...(await drain())];
  };
  return { spool, gaps, drain };
}

t.test(
  'a collector that returns 429 for an hour gets few requests, and then the newest data in order',
  async (t) => {
    const [dir, clock] = [t.testdir(), { now: 0 }];
    const refusedAt: number[] = [];
    const { url } = await startServer(t, (response) => {
      if (clock.now < hour) {
        refusedAt.push(clock.now);
        response.writeHead(429, { 'retry-after': '60' });
      }
      response.end();
    });
    const { spool, gaps } = await openSpool(dir);
    const sampled: number[] = [];
    const accepted: number[] = [];
    let [mostBytes, notice] = [0, ''];
    const otlp = otlpMetrics(settingsOf({ otlp: url }), origin);
    const destination: typeof otlp = async (points, signal) => {
      const outcome = await otlp(points, signal);
      if (outcome.retry === undefined) accepted.push(...points.map(({ at }) => at));
      return outcome;
    };
    const sender = send(t, spool, destination, clock, async () => {
      if (sampled.length === 120 || clock.now < sampled.length * 30_000) return;
      await spool.add(await snapshot(sampled.length * 30_000, 50_000));
      sampled.push(sampled.length * 30_000);
      mostBytes = Math.max(
        mostBytes,
        readdirSync(dir).reduce((sum, name) => sum + statSync(join(dir, name)).size, 0),
      );
      notice = exportNotices(sender.state, clock.now)[0]?.text ?? '';
    });
    await until('the newest snapshot', () => accepted.at(-1) === hour - 30_000);
    const waits = refusedAt.slice(1).map((at, index) => at - (refusedAt[index] ?? 0));
    t.ok(waits.length >= 39 && waits.every((ms) => ms >= 59_999 && ms <= 90_000), 'it waits as asked');
    t.ok(mostBytes <= mib && mostBytes > mib * 0.8, 'the spool fills up to its limit');
    t.same(
      accepted,
      [0, ...sampled.slice(gaps.length + 1)],
      'the first was in memory, and the oldest others are reported',
    );
    t.match(notice, /^Export of metrics to there has been failing since .*: the server answered 429$/);
    await until('an empty spool', () => readdirSync(dir).length === 0);
    t.same(exportNotices(sender.state, clock.now), []);
  },
);

t.test('waits grow to 30 seconds, and only failed items are sent again', async (t) => {
  const [source, clock] = [oneBatch(3), { now: 0 }];
  const requests: { at: number; items: readonly number[] }[] = [];
  const sender = send(
    t,
    source,
    async (items) => {
      requests.push({ at: clock.now, items });
      if (requests.length === 1) return { retry: [2], dropped: 1, reason: 'bad' };
      if (requests.length < 12) throw new Error('refused');
      return {};
    },
    clock,
  );
  await until('the batch', () => source.isDone);
  const waits = requests.slice(1).map(({ at }, index) => at - (requests[index]?.at ?? 0));
  t.ok(Math.min(...waits) <= 1500 && Math.min(...waits.slice(6)) >= 15_000 && Math.max(...waits) <= 30_001);
  t.same(requests.at(-1)?.items, [2]);
  t.match(sender.state, { sent: 2, dropped: 1, failure: undefined });
  t.match(exportNotices(sender.state, 0), [
    { code: 'export-rejected', text: /dropped 1 data point, last at .*: bad$/ },
  ]);
  t.same(exportNotices(sender.state, hour), []);
});

t.test('a request that is too large is split, and an item that is too large is dropped', async (t) => {
  const source = oneBatch(100);
  const accepted: number[] = [];
  const sender = send(t, source, async (items) => {
    if (items.length > 10 || items.includes(42)) return { isTooLarge: true };
    accepted.push(...items);
    return {};
  });
  await until('the batch', () => source.isDone);
  t.same(
    accepted,
    [...Array(100).keys()].filter((item) => item !== 42),
  );
  t.match(sender.state, { sent: 99, dropped: 1 });
});

t.test('a stop cuts off a request that hangs, and its batch stays', async (t) => {
  const source = oneBatch(1);
  let isSending = false;
  const sender = send(t, source, (_items, signal) => {
    isSending = true;
    return new Promise((_resolve, reject) => signal.addEventListener('abort', reject));
  });
  await until('a request', () => isSending);
  await sender.stop();
  t.notOk(source.isDone);
});

t.test('snapshots survive a restart in order, and a damaged one is reported', async (t) => {
  const dir = t.testdir({ '.1-1.json.gz.abc.tmp': 'half' });
  const before = await openSpool(dir);
  for (let at = 1; at <= 11; at += 1) await before.spool.add(await snapshot(at));
  await before.spool.take();
  writeFileSync(join(dir, '2-2.json.gz'), '');
  const { drain, gaps } = await openSpool(dir);
  t.same(await drain(), [1, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
  t.match(gaps, [/2-2.json.gz can't be read/]);
  t.same(readdirSync(dir), []);
});

t.test('on a full disk, the newest snapshots wait in limited memory', { skip: needs('mount') }, async (t) => {
  const full = tinyDisk(64);
  const { spool, gaps, drain } = await openSpool(full, 256 * mib);
  const { data } = await snapshot(1, mib);
  for (let at = 1; at <= 20; at += 1) await spool.add({ at, data });
  t.equal((await drain()).length, 7);
  t.equal(gaps.length, 13);
  t.match(gaps[0], "couldn't be written");
});

t.test('a server that is too slow for a batch gets smaller ones', async (t) => {
  const clock = { now: 0 };
  const source = oneBatch(4000);
  const slow: Destination<number> = async ({ length }) => {
    clock.now += 15_000;
    if (length > 600) throw new Error('no answer');
    return {};
  };
  const sender = send(t, source, slow, clock);
  await until('the batch is sent', () => source.isDone);
  t.match(sender.state, { sent: 4000, dropped: 0 });
});

t.test('a server that answers 503 to large requests gets smaller ones', async (t) => {
  const source = oneBatch(4000);
  const sender = send(t, source, async (items) =>
    items.length > 600 ? { retry: items, isServerError: true } : {},
  );
  await until('the batch', () => source.isDone);
  t.match(sender.state, { sent: 4000, dropped: 0 });
});

t.test('OTLP sends smaller requests after repeated 503, but never repeats one after 500', async (t) => {
  const answers = [503, 503, 500];
  const { url, received } = await startServer(t, (response) =>
    response.writeHead(answers.shift() ?? 200).end(),
  );
  const batches = [
    { items: Array.from({ length: 400 }, (_, index) => lineOf(index)), done: () => undefined },
  ];
  const source = { backlogMs: 0, take: async () => batches.pop() };
  const sender = send(t, source, otlpLogs(settingsOf({ otlp: url }), origin));
  await until('all lines', () => sender.state.sent + sender.state.dropped === 400);
  t.match(sender.state, { sent: 200, dropped: 200 });
  t.equal(received.length, 4);
});

t.test('OTLP requests stay below 4 MiB, although fields repeat their lines', async (t) => {
  const { url, received } = await startServer(t);
  const path = 'p'.repeat(700);
  const items = Array.from({ length: 4000 }, (_, index) => lineOf(index, { line: path, fields: { path } }));
  const batches = [{ items, done: () => undefined }];
  const sender = send(
    t,
    { backlogMs: 0, take: async () => batches.pop() },
    otlpLogs(settingsOf({ otlp: url }), origin),
  );
  await until('all lines', () => sender.state.sent === 4000);
  const sizes = received.map(({ body }) => body.length);
  t.ok(sizes.length > 1 && Math.max(...sizes) < 4 * mib, sizes.join());
  t.match(received[0]?.body.toString(), 'service.instance.id');
});
