import { ShoalError } from '@shoal/common';
import t from 'tap';
import { MemoryStore } from '../store/memory-store.js';
import { createSessions } from './sessions.js';
import { createUsers } from './users.js';

t.test('on a full disk, sessions stay valid, and a new login is told why it fails', async (t) => {
  const store = new MemoryStore();
  let now = 0;
  const sessions = createSessions(store, () => now);
  const ann = await createUsers(store).create({ name: 'ann', role: 'viewer', createdAt: 0 });
  const { secret } = await sessions.create(ann, { kind: 'browser' });
  store.transact = () => Promise.reject(new ShoalError('controller-disk-full', 'No space left'));
  now += 30 * 60_000;
  t.equal((await sessions.find('browser', secret, { touch: true }))?.user.name, 'ann');
  await t.rejects(
    sessions.create(ann, { kind: 'browser' }),
    /can't log in while the controller's disk is full/,
  );
});
