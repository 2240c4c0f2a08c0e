import { ShoalError } from '@shoal/common';
import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { migrateStore, thisProgram } from '../../recovery/migrations/migrate-store.js';
import { cheapHash, refusal, Team } from './access.test.support.js';
import { hashOf } from './secrets.js';
import { createSessions, maxSessionsPerUser } from './sessions.js';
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

t.test("ids and fingerprints don't work as cookies", async (t) => {
  const { users, sessions } = new Team();
  const ann = await users.create({ name: 'ann', role: 'viewer', createdAt: 0 });
  await sessions.create(ann, { kind: 'cli', secret: 'fingerprint' });
  const { session } = await sessions.create(ann, { kind: 'browser' });
  t.ok(await sessions.find('cli', 'fingerprint', { touch: false }));
  for (const cookie of ['fingerprint', session.id])
    t.notOk(await sessions.find('browser', cookie, { touch: false }));
});

t.test('one session too many ends the least recently used', async (t) => {
  const team = new Team();
  const oldest = await team.logIn('ann');
  team.now += 1;
  for (let count = 0; count < maxSessionsPerUser; count += 1) await team.logIn('ann');
  t.same([await team.areIn(oldest), (await team.sessions.list()).length], [[false], maxSessionsPerUser]);
});

t.test('users and sessions of store format 1 keep working', async (t) => {
  const { store, users, sessions } = new Team();
  const user = { name: 'Ann', role: 'admin', password: cheapHash, createdAt: 0 };
  const session = { user: 'Ann', createdAt: 0, usedAt: 0 };
  await store.transact({
    writes: [putJson('users/Ann', user), putJson(`sessions/${hashOf('cookie')}`, session)],
  });
  await migrateStore(store, thisProgram, async () => {});
  t.has(await sessions.find('browser', 'cookie', { touch: true }), { user, session });
  t.equal((await users.list()).length, 1);
  await t.rejects(
    migrateStore(store, { version: '0.1.0', chain: [] }, async () => {}),
    refusal('store-format-newer'),
  );
});
