import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger, type LogSource } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { statBatch } from '../cluster/link/batches.js';
import type { SpooledLog } from './blocks/spooled-lines.js';
import { HostSampler } from './host/host-sampler.js';
import { LogCollector } from './log-collector.js';
import { timeBetweenSamples } from './sample-pace.js';
import { Spool } from './spool/spool.js';
import { type SpooledSample, StatCollector } from './stat-collector.js';
import { CountedPositions } from './traffic/counted-positions.js';
import { Traffic } from './traffic/traffic.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const source: LogSource = { source: 'access', parser: 'json', traffic: { status: 'status' } };

function openSpool<T>(directory: string, maxBytes: number = 1024 * 1024): Promise<Spool<T>> {
  return Spool.open<T>({ directory, maxBytes, syncIntervalMs: 10, logger });
}

/** All requests of the samples that could be sent. */
async function requestsIn(spool: Spool<SpooledSample>): Promise<number> {
  let sum = 0;
  for (let after = 0; after < spool.durable;) {
    const records = await spool.read(after);
    const { samples = [] } = statBatch(spool.id, records);
    const counts = samples.flatMap(({ traffic = [] }) => traffic.flatMap((slot) => slot.counts ?? []));
    for (const { by, requests = 0 } of counts) if (by === 'all') sum += requests;
    after = records.at(-1)?.sequence ?? spool.durable;
  }
  return sum;
}

t.test('samples are taken more often while requests fail or somebody is looking', (t) => {
  const need = { intervalMs: 10_000, isFailing: false, liveMs: undefined };
  t.equal(timeBetweenSamples(need), 10_000);
  t.equal(timeBetweenSamples({ ...need, isFailing: true }), 2000);
  t.equal(timeBetweenSamples({ ...need, liveMs: 1000 }), 1000);
  t.equal(timeBetweenSamples({ ...need, isFailing: true, liveMs: 5000 }), 2000);
  t.equal(timeBetweenSamples({ ...need, liveMs: 1 }), 250);
  t.equal(timeBetweenSamples({ ...need, intervalMs: 1000, isFailing: true }), 1000);
  t.end();
});

t.test('somebody who is looking gets samples with all metrics, as long as requested', async (t) => {
  const spool = await openSpool<SpooledSample>(t.testdir());
  let elapsed = 0;
  const collector = new StatCollector({
    spool,
    intervalMs: 60_000,
    observed: () => [],
    traffic: new Traffic(),
    logger,
    clock: { now: () => 1000, elapsed: () => elapsed },
  });
  t.teardown(async () => {
    await collector.stop();
    await spool.close();
  });
  collector.start();
  await until('the first sample', () => spool.last === 1);
  collector.live(1000, 10_000);
  elapsed = 1000;
  collector.live(1000, 10_000);
  await until('another sample', () => spool.last === 2);
  t.ok((collector.latest?.m['memory.total_bytes'] ?? 0) > 0);
  elapsed = 11_000;
  collector.live(1000, 0);
  t.equal(spool.last, 2, 'nobody is looking any more');
});

/** A collector with an interval of ten seconds, and a service that refuses requests. Times are ms since its start. */
async function startSampling(t: Test) {
  const start = Date.UTC(2026, 10, 21);
  const spool = await openSpool<SpooledSample>(t.testdir());
  let time = 0;
  let measurements = 0;
  const traffic = new Traffic(() => start + time);
  const refusing = { ...source, traffic: { status: 'status', refused: 'refused' } };
  traffic.follow([{ service: 'web', logs: [refusing], metrics: [] }]);
  const sampler = new HostSampler();
  sampler.sample = async () => ({ measurement: ++measurements });
  // Like a real clock, it advances between two readings.
  const elapsed = (): number => {
    time += 0.125;
    return time;
  };
  const clock = { now: () => start + time, elapsed };
  const options = { spool, intervalMs: 10_000, observed: () => [], traffic, sampler, clock, logger };
  const collector = new StatCollector(options);
  t.teardown(async () => {
    await collector.stop();
    await spool.close();
  });
  collector.start();
  await until('the first sample', () => spool.last === 1);
  return {
    /** Reads ten refusals from the log. */
    refuse(answeredAt: number, readAt: number = answeredAt): void {
      time = readAt;
      const line = JSON.stringify({ time: new Date(start + answeredAt), status: 429, refused: 'limit' });
      for (let count = 0; count < 10; count += 1) traffic.line('web', refusing, line);
    },
    /** Lets the timer fire. `liveMs`: as requested by somebody who is looking. */
    async sampleAt(at: number, liveMs = 0): Promise<SpooledSample['m']> {
      const before = spool.last;
      time = at;
      collector.live(liveMs, 60_000);
      time = at;
      await until('a sample', () => spool.last > before);
      return collector.latest?.m ?? {};
    },
  };
}

t.test(
  'a regular sample has new metrics even if its timer is early, or it would not be stored',
  async (t) => {
    const { sampleAt } = await startSampling(t);
    t.match(await sampleAt(9999), { measurement: 2 });
    t.match(await sampleAt(19_998), { measurement: 3 });
  },
);

t.test('each refused request is in a sample with new metrics', async (t) => {
  const refused = 'service.web.refused_per_s';

  await t.test('if the sample is late', async (t) => {
    const { refuse, sampleAt } = await startSampling(t);
    refuse(2000);
    t.match(await sampleAt(22_500), { [refused]: 0.5, 'service.web.requests_per_s': 0.5 });
    t.match(await sampleAt(32_600), { [refused]: 0 }, 'only once');
  });

  await t.test('if its line is read late', async (t) => {
    const { refuse, sampleAt } = await startSampling(t);
    await sampleAt(12_500);
    refuse(2000, 13_000);
    t.match(await sampleAt(22_600), { [refused]: 0.5 });
  });

  await t.test('if it was too new for the sample before', async (t) => {
    const { refuse, sampleAt } = await startSampling(t);
    refuse(10_000);
    t.match(await sampleAt(10_500), { [refused]: 0 });
    t.match(await sampleAt(30_500), { [refused]: 0.5 });
  });

  await t.test('if a sample with repeated metrics already had it', async (t) => {
    const { refuse, sampleAt } = await startSampling(t);
    refuse(2000);
    t.match(await sampleAt(5500, 1000), { measurement: 1, [refused]: 1 });
    t.match(await sampleAt(22_500), { measurement: 2, [refused]: 0.5 });
  });

  await t.test('unless it is older than five minutes', async (t) => {
    const { refuse, sampleAt } = await startSampling(t);
    refuse(2000);
    t.match(await sampleAt(400_500), { [refused]: 0 });
  });
});

/** An agent's collectors with their spools, which continue where earlier ones in the directory stopped. */
async function startCollecting(t: Test, directory: string, file: string, logBytes: number) {
  const logs = await openSpool<SpooledLog>(join(directory, 'logs'), logBytes);
  const spool = await openSpool<SpooledSample>(join(directory, 'stats'), 16 * 1024 * 1024);
  const traffic = new Traffic();
  const counted = new CountedPositions(spool.positions);
  const stats = new StatCollector({
    spool,
    intervalMs: 60_000,
    observed: () => [],
    traffic,
    counted,
    logger,
  });
  const collector = new LogCollector({
    spool: logs,
    logger,
    traffic,
    counted,
    settled: () => stats.settled(),
  });
  await collector.update([{ service: 'web', logs: [{ ...source, file }], metrics: [] }]);
  let isOpen = true;
  const close = async (isCrash: boolean): Promise<void> => {
    if (!isOpen) return;
    isOpen = false;
    await collector.stop();
    if (!isCrash) await stats.finish();
    await logs.close();
    await spool.close();
  };
  t.teardown(() => close(true));
  return { logs, spool, stats, traffic, close };
}

t.test('samples contain each request once, also after a crash and with a full spool', async (t) => {
  const directory = t.testdir();
  const file = join(directory, 'access.log');
  const write = (count: number) => appendFile(file, `${JSON.stringify({ status: 200 })}\n`.repeat(count));
  const seen = (traffic: Traffic): number =>
    traffic.window('web', Date.now() - 200_000, Date.now() + 1000)?.requests ?? 0;

  const first = await startCollecting(t, directory, file, 4000);
  await write(20);
  await until('the first requests', () => seen(first.traffic) === 20);
  await first.stats.finish();
  // The spool is full after these, so only the second tail reads the later ones.
  await write(100);
  await until('the spool to be full', () => !first.logs.hasRoom);
  await write(50);
  await until('all requests', () => seen(first.traffic) === 170);
  await first.stats.finish();
  await write(30);
  await until('requests that no sample contains', () => seen(first.traffic) === 200);
  await first.close(true);

  const second = await startCollecting(t, directory, file, 1024 * 1024);
  await write(5);
  await until('the rest', () => second.logs.last === 205 && seen(second.traffic) === 35);
  await second.close(false);

  const third = await startCollecting(t, directory, file, 1024 * 1024);
  await write(1);
  await until('the last request', () => seen(third.traffic) === 1);
  await third.stats.finish();
  await until('the sync', () => third.spool.durable === third.spool.last);
  t.equal(await requestsIn(third.spool), 206);
});

t.test('a log that is read from its beginning fits into samples of limited size', async (t) => {
  const directory = t.testdir();
  const file = join(directory, 'access.log');
  const { traffic, stats, spool, logs } = await startCollecting(t, directory, file, 16 * 1024 * 1024);
  const lines = Array.from({ length: 10_000 }, (_, index) =>
    JSON.stringify({ time: new Date(Date.now() - index * 10_000), path: '/a', status: 200 }),
  );
  await appendFile(file, `${lines.join('\n')}\n`);
  await until('all lines', () => logs.last === lines.length);
  t.ok(spool.last > 3, 'samples were saved meanwhile');
  await stats.finish();
  t.ok(traffic.unsent.isEmpty);
  await until('the sync', () => spool.durable === spool.last);
  t.equal(await requestsIn(spool), lines.length);
});

t.test('batches contain the time at which they are sent, and old samples without requests', (t) => {
  const payload = { t: 5, m: { 'cpu.used': 1 } };
  t.strictSame(statBatch('s', [{ sequence: 1, payload }], 7), {
    spoolId: 's',
    sentAtMs: 7,
    samples: [{ sequence: 1, atMs: 5, values: payload.m, traffic: [] }],
  });
  const r = [{ v: 'web', t: 0, c: [['route', '/a', 3, 1, 0, [4, 9], [2, 1]] as const] }];
  t.match(statBatch('s', [{ sequence: 1, payload: { ...payload, r } }]).samples?.[0]?.traffic, [
    {
      service: 'web',
      atMs: 0,
      counts: [
        {
          by: 'route',
          name: '/a',
          requests: 3,
          errors: 1,
          refused: 0,
          buckets: [4, 9],
          bucketCounts: [2, 1],
        },
      ],
    },
  ]);
  t.end();
});
