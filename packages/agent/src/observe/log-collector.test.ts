import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { SpooledLog } from './blocks/spooled-lines.js';
import { LogCollector } from './log-collector.js';
import { Spool } from './spool/spool.js';
import { Traffic } from './traffic/traffic.js';

const logger = createLogger({ name: 'test', level: 'silent' });

t.test('every request is counted once, also while the spool is full', async (t) => {
  const directory = t.testdir();
  const file = join(directory, 'access.log');
  const spool = await Spool.open<SpooledLog>({
    directory: join(directory, 'spool'),
    maxBytes: 4000,
    syncIntervalMs: 10,
    logger,
  });
  const traffic = new Traffic();
  const collector = new LogCollector({ spool, logger, traffic });
  t.teardown(async () => {
    await collector.stop();
    await spool.close();
  });
  const source = { source: 'access', file, parser: 'json', traffic: { status: 'status' } } as const;
  await collector.update([{ service: 'web', logs: [source], metrics: [] }]);
  const request = (count: number) => appendFile(file, '{"status":"200"}\n'.repeat(count));
  const counted = () => traffic.window('web', Date.now() - 60_000, Date.now() + 1000)?.requests;

  await request(100);
  await until('the spool to be full', () => !spool.hasRoom);
  for (let round = 1; round <= 3; round += 1) {
    await request(100);
    await until('the requests to be counted', () => counted() === 100 + round * 100);
  }
  // The controller is back: the waiting lines are stored, and new ones arrive.
  const acknowledging = setInterval(() => spool.acknowledge(spool.durable), 10);
  t.teardown(() => clearInterval(acknowledging));
  await request(50);
  await until('all lines to be shipped', () => spool.acked === 450);
  await request(50);
  await until('the last ones', () => spool.acked === 500);
  t.equal(counted(), 500);
});

t.test('requests are counted at once while their lines wait for the processor', async (t) => {
  const directory = t.testdir();
  const file = join(directory, 'access.log');
  const spool = await Spool.open<SpooledLog>({ directory: join(directory, 'spool'), maxBytes: 1e6, logger });
  const traffic = new Traffic();
  const throttle = { delayMs: 3_600_000, charge: <T>(work: () => T) => work() };
  const collector = new LogCollector({ spool, logger, traffic, throttle });
  t.teardown(() => collector.stop().then(() => spool.close()));
  const source = { source: 'access', file, parser: 'json', traffic: { status: 'status' } } as const;
  const services = [{ service: 'web', logs: [source], metrics: [] }];
  await collector.update(services);
  const counted = () => traffic.window('web', Date.now() - 60_000, Date.now() + 1000)?.requests;
  for (const total of [1000, 2000]) {
    await appendFile(file, '{"status":"200"}\n'.repeat(1000));
    await until('the requests to be counted', () => counted() === total);
  }
  t.equal(spool.last, 0);

  await collector.stop();
  throttle.delayMs = 0;
  await collector.update(services);
  await until('the lines', () => spool.last === 2000);
  t.equal(counted(), 0, 'they are not counted again');
});
