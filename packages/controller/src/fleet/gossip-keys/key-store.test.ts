import { gossipKeyFingerprint } from '@shoal/common';
import t from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { KeyStore } from './key-store.js';
import { withKey } from './machine.js';

const textOf = async (store: MemoryStore): Promise<string> =>
  (await store.list('')).map(({ value }) => Buffer.from(value).toString()).join('\n');

t.test('the first key is created once, and only the keys of the ring are kept', async (t) => {
  const store = new MemoryStore();
  const [first, racing] = await Promise.all([KeyStore.open(store, 1), KeyStore.open(store, 2)]);
  t.same(racing.keys(), first.keys(), 'simultaneous starts agree');
  t.same(
    first.keys().map((key) => key.length),
    [32],
  );
  const old = first.keys()[0] as Buffer;
  first.newKey();
  const fingerprint = first.newKey();
  await first.put(withKey(first.ring, fingerprint, 3), []);
  t.same(first.keys().map(gossipKeyFingerprint), [gossipKeyFingerprint(old), fingerprint]);
  t.same((await KeyStore.open(store, 4)).keys(), first.keys());
  await t.rejects(racing.put(racing.ring, []), { code: 'conflict' });
  await first.put({ ...first.ring, keys: first.ring.keys.slice(1) }, []);
  t.notOk((await textOf(store)).includes(old.toString('base64')), "a removed key isn't stored");
});
