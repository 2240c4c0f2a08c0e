import { createLogger } from '@shoal/common';
import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { leaseSerialsKey, Serials } from './serials.js';

const logger = createLogger({ name: 'test', level: 'silent' });

t.test('serials increase across blocks, restarts, clocks set back and restored backups', async (t) => {
  const store = new MemoryStore();
  let now = 1_000_000;
  const open = (from = store) => Serials.open({ store: from, now: () => now, logger });
  const backup = new MemoryStore();
  await open(backup);
  let last = 0;
  const rises = async (serials: Serials, count: number): Promise<void> => {
    for (let i = 0; i < count; i += 1) {
      const next = serials.next();
      if (next <= last) t.fail(`${next} after ${last}`);
      last = next;
      if (i % 10_000 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
  };
  await rises(await open(), 350_000);
  now = 5;
  await rises(await open(), 10);
  now = 2_000_000;
  await rises(await open(backup), 10);
  t.ok(last >= 2_000_000);
});

t.test('serials are only used once their block is stored', async (t) => {
  const store = new MemoryStore();
  const serials = await Serials.open({ store, now: () => 0, logger });
  const transact = store.transact.bind(store);
  store.transact = async () => {
    throw new Error('disk full');
  };
  const later = await Serials.open({ store, now: () => 0, logger });
  t.throws(() => later.next(), { code: 'unavailable' }, 'a controller starts even with a full disk');
  for (let i = 0; i < 100_000; i += 1) serials.next();
  t.throws(() => serials.next(), { code: 'unavailable', message: /state can't be written/ });
  await new Promise((resolve) => setImmediate(resolve));
  store.transact = transact;
  t.throws(() => serials.next());
  await new Promise((resolve) => setImmediate(resolve));
  t.equal(serials.next(), 100_000);
});

t.test('serials are integers, whatever time they start from', async (t) => {
  const store = new MemoryStore();
  await store.transact({ writes: [putJson(leaseSerialsKey, { reserved: 1000.25 })] });
  const open = (now: number) => Serials.open({ store, now: () => now, logger });
  t.equal((await open(999.5)).next(), 1001, 'even if an earlier version stored a fraction');
  t.equal((await open(200_000.5)).next(), 200_001);
});
