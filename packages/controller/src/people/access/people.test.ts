import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { address, otherPassword, outcomes, password, refusal, root, Team } from './access.test.support.js';

const invalid = refusal('invitation-invalid');
const bo = { name: 'bo', role: 'operator' } as const;
const provider = { issuer: 'https://id.example', subject: '1' };

t.test(
  'an invitation works once, also for two requests at the same time, and starts no session',
  async (t) => {
    const team = new Team();
    const link = await team.people.add({ ...bo, scope: { sites: ['b', 'a', 'b'] } }, root);
    await t.rejects(team.checkLogin('bo', '', address), refusal('login-wrong'));
    for await (const { value } of team.store.snapshot())
      t.notMatch(Buffer.from(value).toString(), link.url.slice(-43));
    for (const url of ['#', '#\0', link.url.slice(0, -1)]) await t.rejects(team.accept({ url }), invalid);
    await t.rejects(team.accept(link, 'short'), refusal('password-too-short'));
    t.same(await outcomes(team.accept(link), team.accept(link)), ['invitation-invalid', 'ok']);
    await t.rejects(team.accept(link), invalid);
    t.same(await team.sessions.list(), []);
    t.has(await team.checkLogin('BO', otherPassword, address), bo);
    t.same(team.events, ['admin invited bo as operator (locations a, b)']);
  },
);

t.test('a link stops working', async (t) => {
  const causes: Record<string, (team: Team) => unknown> = {
    'after a day': (team) => Object.assign(team, { now: team.now + 24 * 3_600_000 }),
    'with a newer link': ({ people }) => people.resetPassword(bo, root),
    'after disabling and enabling': ({ people }) =>
      people.disable('bo', root).then(() => people.enable('bo', root)),
    'for a later user of that name': ({ people }) =>
      people.remove('bo', root).then(() => people.add(bo, root)),
    'when its creator is removed': ({ people }) => people.remove('ann', root),
    'when its creator is demoted': ({ people }) => people.setRole({ name: 'ann', role: 'viewer' }, root),
    'after a restore': ({ store }) => store.transact({ writes: [putJson(keys.restored, {})] }),
  };
  for (const [when, cause] of Object.entries(causes)) {
    const team = new Team();
    await team.logIn('cy', 'admin');
    const link = await team.people.add(bo, await team.logIn('ann', 'admin'));
    await cause(team);
    await t.rejects(team.accept(link), invalid, when);
  }
});

t.test('bad input adds no user', async (t) => {
  const { people } = new Team();
  for (const [input, reason] of [
    [{ ttl: '8d' }, 'invitation-ttl-invalid'],
    [{ ttl: 'soon' }, 'duration-invalid'],
    [{ role: 'admin', scope: { sites: ['a'] } }, 'scope-invalid'],
    [{ scope: { sites: [] } }, 'scope-invalid'],
    [{ scope: { services: [''] } }, 'scope-invalid'],
  ] as const)
    await t.rejects(people.add({ ...bo, ...input }, root), refusal(reason));
  for (const name of [
    '',
    ' ',
    'a b',
    'token:ci',
    '-a',
    'a/b',
    'a\0',
    'a\u202eb',
    'a\u200bb',
    'a\u3164',
    'a\ufe0f',
    '\u0430dmin',
    'a'.repeat(65),
  ])
    await t.rejects(people.add({ ...bo, name }, root), refusal('user-name-invalid'), JSON.stringify(name));
  t.same(await people.list(), []);
});

t.test('names can have any script, and two spellings are one user', async (t) => {
  const { people, users } = new Team();
  for (const [name, same] of [
    ['José', 'JOSE\u0301'],
    ['Weiß', 'WEISS'],
    ['Οδυσσέας', 'ΟΔΥΣΣΈΑΣ'],
    ['İpek', 'ipek'],
    ['ann', 'ａｎｎ'],
    ['Иван@example.com', 'иван@example.com'],
    ['山田タロウ', '山田ﾀﾛｳ'],
    ['प्रिया', ' प्रिया '],
    ['علیرضا', 'علی\u200cرضا'],
  ] as const) {
    await people.add({ ...bo, name }, root);
    t.equal((await users.get(same))?.name, name);
    await t.rejects(people.add({ ...bo, name: same }, root), refusal('user-exists'));
  }
  for (const typed of ['', '\0', 'ﷺ'.repeat(1024)]) t.equal(await users.get(typed), undefined);
});

t.test('one admin with a password remains, also after two requests at the same time', async (t) => {
  const ways = [
    ({ people }: Team, name: string) => people.remove(name, root),
    ({ people }: Team, name: string) => people.disable(name, root),
    ({ people }: Team, name: string) => people.setRole({ name, role: 'operator' }, root),
  ];
  for (const first of ways) {
    for (const second of ways) {
      const team = new Team();
      for (const name of ['ann', 'bo']) await team.logIn(name, 'admin');
      await team.people.add({ name: 'invited', role: 'admin' }, root);
      await team.users.create({ name: 'outside', role: 'admin', provider, createdAt: 0 });
      t.same(await outcomes(first(team, 'ann'), second(team, 'bo')), ['last-admin', 'ok']);
    }
  }
});

t.test('a reset ends the password, the sessions, and logins in progress', async (t) => {
  const team = new Team();
  const [ann, session] = [await team.logIn('ann', 'admin'), await team.logIn('bo')];
  const checked = await team.users.require('bo');
  t.equal((await team.people.resetPassword(bo, ann)).user.state, 'invited');
  t.same(await team.areIn(ann, session), [true, false]);
  await t.rejects(team.sessions.create(checked, { kind: 'browser' }), refusal('login-wrong'));
  await t.rejects(team.people.resetPassword(ann, ann), refusal('own-password-reset'));
  const link = await team.people.resetPassword(ann, root);
  t.equal(link.user.state, 'active', 'the last admin keeps the password for now');
  const meanwhile = await team.logIn('ann');
  await team.accept(link);
  t.same(await team.areIn(ann, meanwhile), [false, false]);
  await t.rejects(team.checkLogin('ann', password, address), refusal('login-wrong'));
});

t.test('open sessions follow their user', async (t) => {
  const team = new Team();
  const first = await team.logIn('bo');
  for (const rights of [{ scope: { sites: ['a'] } }, {}]) {
    await team.people.setRole({ ...bo, ...rights, replaceScope: true }, root);
    const { user } = await team.sessions.ofActor(first);
    t.same([user.role, user.scope], ['operator', rights.scope]);
  }
  await team.people.disable('bo', root);
  await t.rejects(team.checkLogin('bo', password, address), refusal('login-wrong'));
  await team.people.enable('bo', root);
  const second = await team.logIn('bo');
  t.same(await team.areIn(first, second), [false, true]);
  await team.users.remove(bo);
  const third = await team.logIn('bo');
  t.same(await team.areIn(second, third), [false, true], 'a later user inherits no session');
});

t.test('admins end the sessions of one user or of all', async (t) => {
  const team = new Team();
  const ann = await team.logIn('ann', 'admin');
  const all = [ann, await team.logIn('bo'), await team.logIn('cy')];
  await t.rejects(team.people.endSessions({}, ann), refusal('sessions-not-selected'));
  await team.people.endSessions({ name: 'bo' }, ann);
  t.same(await team.areIn(...all), [true, false, true]);
  await team.people.endSessions({ all: true }, ann);
  t.same(await team.areIn(...all), [true, false, false]);
});

t.test("a provider's user gets no password and no role here", async (t) => {
  const { users, people } = new Team();
  await users.create({ ...bo, provider, createdAt: 0 });
  t.same(await outcomes(people.setRole(bo, root), people.resetPassword(bo, root)), [
    'user-from-provider',
    'user-from-provider',
  ]);
  await people.remove('bo', root);
  await people.add(bo, root);
  t.equal(await users.byProvider(provider), undefined, "and doesn't become a later local user");
});
