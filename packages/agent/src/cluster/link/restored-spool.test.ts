import { EventEmitter } from 'node:events';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { createLogger } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { SpoolRecord } from '../../observe/spool/entry.js';
import { Spool } from '../../observe/spool/spool.js';
import { Shipper } from './shipper.js';

const logger = createLogger({ name: 'test', level: 'silent' });

interface Batch {
  readonly spoolId: string;
  readonly records: readonly SpoolRecord<string>[];
}

/** Like the controller: stores what is beyond the highest number of a spool, and acknowledges that number. */
class Receiver {
  readonly stored: string[] = [];
  readonly #highest = new Map<string, number>();

  open(): EventEmitter {
    const stream = new EventEmitter();
    const write = ({ spoolId, records }: Batch) => {
      const known = this.#highest.get(spoolId) ?? 0;
      for (const { sequence, payload } of records) if (sequence > known) this.stored.push(payload);
      const sequence = Math.max(known, records.at(-1)?.sequence ?? 0);
      this.#highest.set(spoolId, sequence);
      setImmediate(() => stream.emit('data', { spoolId, sequence }));
      return true;
    };
    return Object.assign(stream, { write, cancel: () => undefined });
  }
}

/** One run of an agent. Without a receiver, it is offline. */
async function run(directory: string, lines: readonly string[], receiver?: Receiver): Promise<void> {
  const spool = await Spool.open<string>({
    directory,
    maxBytes: 1e6,
    segmentBytes: 200,
    syncIntervalMs: 5,
    logger,
  });
  for (const payload of lines) await spool.append([{ payload }], new AbortController().signal);
  const shipper = new Shipper<string, Batch>({
    spool,
    open: () => receiver?.open() as never,
    batch: (spoolId, records) => ({ spoolId, records }),
    logger,
    what: 'logs',
  });
  shipper.resume();
  await until('all is acknowledged', () => receiver === undefined || spool.acked === spool.last);
  shipper.stop();
  await spool.close();
}

t.test('a spool from an older copy loses no new record, and repeats no old one', async (t) => {
  const directory = t.testdir();
  const [original, copy] = [join(directory, 'original'), join(directory, 'copy')];
  const receiver = new Receiver();
  await run(original, ['a'], receiver);
  await run(original, ['b', 'c']);
  await cp(original, copy, { recursive: true });
  await run(original, ['d', 'e', 'f'], receiver);
  await run(copy, ['g']);
  await run(copy, [...'hijklmn']);
  await run(copy, ['o'], receiver);
  t.equal(receiver.stored.join(''), 'abcdefghijklmno');
});
