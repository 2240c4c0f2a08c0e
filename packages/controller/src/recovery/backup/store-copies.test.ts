import { join } from 'node:path';
import { listIfExists, version } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { getJson, putJson } from '../../base/store/json.js';
import { logger } from '../../controller.test.support.js';
import type { Migration, Step } from '../migrations/chain.js';
import { readStoreVersion, storeFormat } from '../migrations/migrate-store.js';
import { fillDisk, killedAt, smallDisk } from './backup.test.support.js';
import { openStore, returnToStoreCopy, withStore } from './store-copies.js';

const setCount: Migration = async (store) => {
  await store.transact({ writes: [putJson('count', 1)] });
};

let now = 0;
const startAs = async (directory: string, version: string, ...chain: Step[]) =>
  (await openStore(directory, logger, ++now, { version, chain })).close();
const fill = (directory: string) =>
  withStore(directory, (store) => store.transact({ writes: [putJson('count', 0)] }));
const contentOf = (directory: string) =>
  withStore(directory, async (store) => ({
    ...(await readStoreVersion(store)),
    count: (await getJson(store, 'count'))?.value,
  }));
const copiesOf = async (directory: string) =>
  Promise.all(
    (await listIfExists(join(directory, 'copies'))).map((name) => contentOf(join(directory, 'copies', name))),
  );

t.test('each change of version makes a copy, and three are kept', async (t) => {
  const directory = t.testdir();
  for (const next of ['1.0.0', '1.0.0']) await startAs(directory, next);
  t.same(await copiesOf(directory), []);
  for (const next of ['2.0.0', '3.0.0', '4.0.0', '3.0.0']) await startAs(directory, next);
  t.same(
    (await copiesOf(directory)).map((copy) => copy.version),
    ['2.0.0', '3.0.0', '4.0.0'],
  );
});

t.test('a migration that keeps failing makes one copy, of the original', async (t) => {
  const directory = t.testdir();
  await fill(directory);
  const before = await contentOf(directory);
  for (const _ of [1, 2])
    await t.rejects(startAs(directory, '2.0.0', [2, () => Promise.reject(new Error('bug'))]), /bug/);
  t.same(await copiesOf(directory), [before]);
  await t.rejects(startAs(directory, '1.0.0'), /only reads formats up to 1/);
});

t.test('a newer format is refused, and the copy is the way back', async (t) => {
  const directory = t.testdir();
  await fill(directory);
  t.equal(await returnToStoreCopy(directory, 0), false);
  await startAs(directory, '9.0.0', [storeFormat + 1, setCount]);
  await t.rejects(startAs(directory, version), {
    reason: 'store-format-newer',
    message: new RegExp(`9.0.0.*format ${storeFormat + 1}`),
  });
  t.equal(await returnToStoreCopy(directory, 0), true);
  await startAs(directory, version);
  t.has(await contentOf(directory), { format: 1, count: 0, version });
  t.has(await contentOf(join(directory, 'replaced/19700101T000000.000Z')), {
    format: storeFormat + 1,
    count: 1,
  });
});

t.test('after SIGKILL at any step, the conversion continues and the original is kept', async (t) => {
  const root = t.testdir();
  for (const step of [1, 2, 3, 4]) {
    const directory = join(root, `${step}`);
    await fill(directory);
    const code = `const { openStore } = await import('./store-copies.js');
      const mark = (key) => async (store) => {
        step();
        await store.transact({ writes: [{ type: 'put', key, value: Buffer.from('1') }] });
      };
      await openStore(${JSON.stringify(directory)}, console, 0, { version: '2.0.0', chain: [[2, mark('first')], [3, mark('count')]] });`;
    t.ok(killedAt(step, code));
    await startAs(directory, '2.0.0', [2, async () => {}], [3, setCount]);
    t.same(await contentOf(directory), { format: 3, version: '2.0.0', count: 1 });
    t.has((await copiesOf(directory))[0], { format: 1, count: 0 });
  }
});

t.test('without space for the copy, nothing is migrated', { skip: needs('mount') }, async (t) => {
  const disk = smallDisk();
  await fill(disk);
  const free = fillDisk(disk);
  await t.rejects(startAs(disk, '2.0.0', [2, setCount]), {
    code: 'resource_exhausted',
    message: /to copy the store/,
  });
  await free();
  t.has(await contentOf(disk), { format: 1, count: 0 });
  await startAs(disk, '2.0.0', [2, setCount]);
  t.has(await contentOf(disk), { format: 2, count: 1 });
});
