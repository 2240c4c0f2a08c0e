import { EventEmitter } from 'node:events';
import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { Spool } from '../../observe/spool/spool.js';
import { Shipper } from './shipper.js';

const logger = createLogger({ name: 'test', level: 'silent' });

t.test('each record is sent as new only once, also across a restart', async (t) => {
  const spool = await Spool.open<string>({
    directory: t.testdir(),
    maxBytes: 1024 * 1024,
    syncIntervalMs: 5,
    logger,
  });
  t.teardown(() => spool.close());
  const sent: string[] = [];
  const stream = { write: (batch: string[]) => sent.push(...batch) > 0, cancel: () => undefined };
  const create = () =>
    new Shipper<string, string[]>({
      spool,
      open: () => Object.assign(new EventEmitter(), stream) as never,
      batch: (_id, records, firstNew) =>
        records.map(({ sequence }) => `${sequence} ${sequence < firstNew ? 'again' : 'new'}`),
      logger,
      what: 'stats',
    });
  const connect = async (shipper: Shipper<string, string[]>, count: number) => {
    await spool.append([{ payload: 'sample' }], new AbortController().signal);
    await until('it is durable', () => spool.durable === count);
    shipper.resume();
    await until('all are sent', () => sent.length === count);
    shipper.pause();
    return sent.splice(0);
  };
  const first = create();
  t.strictSame(await connect(first, 1), ['1 new']);
  t.strictSame(await connect(first, 2), ['1 again', '2 new']);
  t.strictSame(await connect(create(), 3), ['1 again', '2 again', '3 new']);
});
