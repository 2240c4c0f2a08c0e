import t from 'tap';
import { MemoryStore } from '../store/memory-store.js';
import { Secrets, useWrites } from './secrets.js';
import { Vault } from './vault.js';

t.test('secrets are listed with their own revisions, without a read for each', async (t) => {
  const store = new MemoryStore();
  const vault = await Vault.open({ store, dataDir: t.testdir(), now: () => 1 });
  const names = Array.from({ length: 20 }, (_, index) => `key${index}`);
  for (const [index, name] of names.entries()) {
    await vault.set(name, 'a long enough value', 'ann', new Set());
    await store.transact({
      writes: useWrites({ [name]: vault.newest(name) ?? '', removed: 'v' }, index + 1),
    });
  }
  const head = t.captureFn(async () => ({ value: { latest: 21 } }));
  const reads = t.capture(store, 'list', store.list);
  const listed = await new Secrets({ store, vault, revisions: { head } } as never).list();
  t.same(
    Object.fromEntries(listed.map(({ name, revisions }) => [name, revisions])),
    Object.fromEntries(names.map((name, index) => [name, [index + 1]])),
  );
  t.ok(head.calls.length + reads().length <= 3);
});
