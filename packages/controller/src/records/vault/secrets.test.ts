import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { Revisions } from '../manifests/revisions.js';
import { SecretHistory } from './secret-history.js';
import { Secrets } from './secrets.js';
import { Vault } from './vault.js';

t.test('secrets are listed with their own revisions, and each revision is read once', async (t) => {
  const store = new MemoryStore();
  const vault = await Vault.open({ store, dataDir: t.testdir(), now: () => 1 });
  for (const name of ['always', 'odd', 'unused']) await vault.set(name, 'a long value', 'ann', new Set());
  const commit = (number: number, names: readonly string[]) => {
    const secrets = { ...Object.fromEntries(names.map((name) => [name, vault.newest(name)])), removed: 'v' };
    return store.transact({ writes: [putJson(keys.revision(number), { number, secrets })] });
  };
  const all = Array.from({ length: 50 }, (_, index) => index + 1);
  const odd = all.filter((number) => number % 2 === 1);
  for (const number of all) await commit(number, odd.includes(number) ? ['always', 'odd'] : ['always']);
  const revisions = new Revisions(store);
  const secrets = new Secrets({ store, vault, revisions, history: new SecretHistory(revisions) } as never);
  const list = async () => Object.fromEntries((await secrets.list()).map((one) => [one.name, one.revisions]));
  for (const listed of await Promise.all([list(), list()])) t.same(listed, { always: all, odd, unused: [] });

  await commit(60, ['always']);
  const reads = t.capture(store, 'list', store.list);
  t.same(await list(), { always: [...all, 60], odd, unused: [] });
  t.match(reads(), { length: 1, 0: { args: [keys.revisions, { after: keys.revision(50) }] } });
});
