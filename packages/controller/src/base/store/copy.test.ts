import t from 'tap';
import { copyData } from './copy.js';
import { putJson } from './json.js';
import { keys } from './keys.js';
import { MemoryStore } from './memory-store.js';
import { isRestored } from './restored.js';
import type { Write } from './store.js';

async function storeWith(...names: string[]): Promise<MemoryStore> {
  const store = new MemoryStore();
  for (const name of names) await store.transact({ writes: [putJson(name, name)] });
  return store;
}

t.test('a copy still knows which values came with a restore', async (t) => {
  const [from, to] = [await storeWith('a', 'y', keys.restored, 'b', 'z'), await storeWith('left over')];
  t.match(await copyData(from, to), { keys: 5 });
  t.same(await Promise.all([...'aybz'].map((key) => isRestored(to, key))), [true, true, false, false]);
  t.equal(await to.get('left over'), undefined);
});

t.test('a changed, missing or additional key is named', async (t) => {
  const faults: Write[] = [putJson('a', 'changed'), { type: 'delete', key: 'b' }, putJson('c', 'c')];
  for (const fault of faults) {
    const to = new MemoryStore();
    const copying = copyData(await storeWith('a', 'b'), to, () => void to.transact({ writes: [fault] }));
    await t.rejects(copying, { message: `The copy differs from its source at the key ${fault.key}` });
  }
});
