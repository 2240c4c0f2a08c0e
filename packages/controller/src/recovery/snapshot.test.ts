import t from 'tap';
import { putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { MemoryStore } from '../base/store/memory-store.js';
import { readOutline } from './snapshot.js';

t.test('routine leaves a backup current, but one from the middle of a system update differs', async (t) => {
  const store = new MemoryStore();
  const digestAfter = async (key: string, value: unknown): Promise<string> => {
    await store.transact({ writes: [putJson(key, value)] });
    return (await readOutline(store)).digest;
  };
  const node = { name: 'a', enrolledAt: 1, certificates: [] };
  const first = await digestAfter(keys.node('a'), node);
  t.equal(await digestAfter(keys.node('a'), { ...node, certificates: [{ serial: '1' }] }), first);
  t.not(await digestAfter(keys.maintenanceRun(1), { run: { endedAt: null } }), first);
  t.equal(await digestAfter(keys.maintenanceRun(1), { run: { endedAt: 2 } }), first);
});
