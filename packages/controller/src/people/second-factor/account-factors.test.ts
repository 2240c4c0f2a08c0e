import type { IdentityProof } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { codeAt, createWorld, password, refused } from './factors.test.support.js';

const host = { name: 'admin', role: 'admin', door: 'grpc' } as const;

t.test('a factor counts once it is confirmed in time', async (t) => {
  const { account, actor, pass, clock } = await createWorld('Зоя+李');
  const { secret = '', uri = '' } = (await account.add({ password, kind: 'app' }, actor)).app ?? {};
  t.equal(decodeURIComponent(new URL(uri).pathname), '/Shoal harbor:Зоя+李');
  t.equal(new URL(uri).searchParams.get('secret'), secret);
  await t.rejects(account.confirm({}, actor), refused('second-factor-wrong'));
  const confirm = (offsetMs: number) =>
    account.confirm({ code: codeAt(secret, clock.now + offsetMs) }, actor);
  await t.rejects(confirm(120_000), refused('second-factor-clock'));
  clock.now += 600_000;
  await t.rejects(confirm(0), refused('second-factor-setup-expired'));
  t.match(await pass({}), { factor: 'none' });
});

t.test('every change needs the password, and the factor unless the login is recent', async (t) => {
  const { account, actor, addApp, clock, newSession, pass } = await createWorld();
  const { code, codes } = await addApp();
  const input = { password, kind: 'app', id: (await account.list(actor)).factors[0]?.id ?? '' } as const;
  const again = refused('second-factor-needed-again');
  for (const change of ['checkAgain', 'add', 'renewCodes', 'remove'] as const) {
    const run = (proof: IdentityProof, by: Actor): Promise<unknown> =>
      account[change]({ ...input, ...proof }, by);
    clock.now += 600_000;
    await t.rejects(run({ password: 'no', code: code() }, actor), refused('password-wrong'));
    await t.rejects(run(input, actor), again);
    await t.rejects(run(input, await newSession('cli')), again);
    await t.rejects(run({ password, code: '' }, actor), refused('second-factor-wrong'));
    await t.resolves(run({ password, code: code() }, actor), change);
    if (change === 'renewCodes') await t.rejects(pass({ code: String(codes[0]) }), 'old codes stop working');
  }
  t.equal((await account.list(actor)).recoveryCodesLeft, 0, 'the codes end with the last factor');
});

t.test('a new factor ends the other sessions, and logins that are in progress', async (t) => {
  const { actor, addApp, newSession, parts, pass } = await createWorld();
  await newSession('cli');
  const { user } = await pass({});
  await addApp();
  await t.rejects(parts.sessions.create(user, { kind: 'browser' }), refused('login-wrong'));
  t.same(
    (await parts.sessions.list()).map(({ id }) => id),
    [actor.credential?.id],
  );
});

t.test('a required factor can be replaced, but not removed', async (t) => {
  const { account, actor, addApp, parts, pass } = await createWorld();
  parts.isRequired = true;
  const [first, second] = [await addApp(), await addApp()];
  await t.rejects(pass({ code: first.code() }));
  await t.resolves(pass({ code: second.code() }));
  await t.resolves(pass({ code: String(first.codes[0]) }), 'recovery codes stay');
  const id = (await account.list(actor)).factors[0]?.id ?? '';
  await t.rejects(account.remove({ password, id }, actor), refused('second-factor-last'));
  await t.rejects(account.remove({ password, id: 'other' }, actor), refused('second-factor-unknown'));
});

t.test("an admin resets another user's factor", async (t) => {
  const { account, actor, addApp, parts, pass } = await createWorld();
  await addApp();
  await t.rejects(account.reset('ANNA', actor), refused('second-factor-own'));
  await t.rejects(account.reset('nobody', host), refused('user-not-found'));
  t.same(await account.reset('anna', host), { name: 'anna', hadFactor: true, isRequired: false });
  t.same(await parts.sessions.list(), []);
  t.match(await pass({}), { factor: 'none' });
  await parts.users.create({
    name: 'ben',
    role: 'viewer',
    createdAt: 0,
    provider: { issuer: 'i', subject: 's' },
  });
  await t.rejects(account.reset('ben', host), refused('user-from-provider'));
});
