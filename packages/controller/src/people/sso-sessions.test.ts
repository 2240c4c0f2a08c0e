import { ShoalError } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { FakeProvider, newKeys } from './sso/fake-provider.test.support.js';
import { SingleSignOn } from './sso/single-sign-on.js';
import { publicUrl, SsoWorld, Visitor } from './sso.test.support.js';

const minuteMs = 60_000;

t.test('sessions follow the provider', async (t) => {
  const world = await SsoWorld.start(t);
  const { provider } = world;
  const sessions = () => world.controller.parts.sessions;
  const user = () => world.controller.parts.users.require('sso:ann');
  /** Logs ann in with a browser and on the command line. */
  const logIn = async () => {
    const ann = await world.logIn();
    await sessions().create(await user(), { kind: 'cli' });
    return ann;
  };
  const left = async () => (await sessions().list()).length;
  t.afterEach(async () => {
    const usual = {
      state: 'up',
      claimsIn: 'id',
      givesRefreshTokens: true,
      renewsIdTokens: true,
      metadata: {},
      refusal: undefined,
    };
    Object.assign(provider, usual);
    world.setGroups('ann', ['admins']);
    await sessions().endAll(await user());
  });

  await t.test('a changed role applies, and a removed one ends all sessions', async (t) => {
    const ann = await logIn();
    world.setGroups('ann', ['berlin']);
    await world.check();
    t.has(await user(), { role: 'operator', scope: { sites: ['berlin'] } });
    t.equal((await ann.open('audit')).status, 403);
    world.setGroups('ann', undefined);
    t.equal(await world.check(), '');
    t.equal(await left(), 0);
  });

  await t.test("an admin's invitations end when the provider takes the role away", async (t) => {
    const { people } = world.controller.parts;
    await logIn();
    const credential = { kind: 'session', id: '' } as const;
    await people.add({ name: 'bo', role: 'admin' }, { ...(await user()), door: 'http', credential });
    const state = async () => (await people.list()).find(({ name }) => name === 'bo')?.state;
    t.equal(await state(), 'invited');
    world.setGroups('ann', undefined);
    await world.check();
    t.equal(await state(), 'link-expired');
  });

  await t.test('a removed user is out', async (t) => {
    const ann = await logIn();
    provider.people.delete('ann');
    t.equal(await world.check(), '');
    t.same([await ann.user(), await left()], [null, 0]);
  });

  await t.test('a logout at the provider ends only that login', async (t) => {
    const first = await logIn();
    provider.tokens.clear();
    await world.logIn();
    await world.check();
    t.same([await first.user(), await left()], [null, 2]);
  });

  await t.test('rotating refresh tokens survive restarts, failed checks and a full disk', async (t) => {
    await logIn();
    await Promise.all([world.check(), world.check()]);
    await world.restart();
    provider.broken = '/keys';
    t.match(await world.check(), /503/);
    provider.broken = '';
    const full = () => Promise.reject(new ShoalError('disk-full', 'The disk is full'));
    const writes = t.capture(sessions(), 'update', full);
    t.same([await world.check(), await world.check()], ['', '']);
    writes.restore();
    t.same([await world.check(), await left()], ['', 2]);
  });

  await t.test('new signing keys work immediately', async (t) => {
    await logIn();
    for (const keyId of ['second', 'second']) {
      Object.assign(provider, { keyId, keys: newKeys() });
      t.equal(await world.check(), '');
      t.ok(await (await world.logIn()).user());
    }
    t.equal(await left(), 4);
  });

  await t.test('during an outage, sessions last for the grace period', async (t) => {
    await logIn();
    const outages = { down: /hang up|ECONNRESET/, overloaded: /503/, huge: /1 MiB/, html: /sso.issuer/ };
    for (const [state, text] of Object.entries(outages)) {
      Object.assign(provider, { state });
      world.laterMs += 10 * minuteMs;
      t.match(await world.check(), text, state);
    }
    provider.state = 'up';
    t.equal(await world.check(), '');
    provider.state = 'down';
    world.laterMs += 55 * minuteMs;
    await world.restart();
    t.equal(await left(), 2);
    world.laterMs += 6 * minuteMs;
    await world.check();
    t.equal(await left(), 0);
  });

  await t.test("Dex's answer for a removed person ends the session within a minute", async (t) => {
    await logIn();
    provider.refusal = [500, { error: 'invalid_request' }];
    await world.check();
    t.equal(await left(), 2, 'once, it may be a fault of its directory');
    world.laterMs += 40_000;
    await world.check();
    t.equal(await left(), 0);
  });

  await t.test("Entra ID's throttling and other server errors are outages", async (t) => {
    await logIn();
    world.laterMs += 10 * minuteMs;
    provider.refusal = [400, { error: 'invalid_grant', error_description: 'AADSTS50196: a request loop' }];
    t.match(await world.check(), /too frequent; raise sso.checkEvery.*AADSTS50196/);
    provider.refusal = [500, { error: 'unknown_error' }];
    t.match(await world.check(), /answered 500/);
    t.equal(await left(), 2);
    provider.refusal = [400, { error: 'invalid_grant', error_description: 'AADSTS50057: account disabled' }];
    await world.check();
    t.equal(await left(), 0);
  });

  await t.test('without refresh tokens, the user info is asked', async (t) => {
    Object.assign(provider, { givesRefreshTokens: false, claimsIn: 'userInfo' });
    const ann = await logIn();
    world.setGroups('ann', ['berlin']);
    t.equal(await world.check(), '');
    t.has(await ann.user(), { role: 'operator' });
    provider.people.delete('ann');
    await world.check();
    t.equal(await left(), 0);
  });

  for (const lacking of ['givesRefreshTokens', 'renewsIdTokens'] as const) {
    await t.test(`a role that can't be checked lasts for the grace period (${lacking})`, async (t) => {
      provider[lacking] = false;
      await logIn();
      t.match(await world.check(), /Roles can't be checked again/);
      t.equal(await left(), 2);
      world.laterMs += 61 * minuteMs;
      await world.check();
      t.equal(await left(), 0);
    });
  }

  await t.test('a logout continues at the provider, if that is possible', async (t) => {
    const { redirect } = await (await logIn()).json<{ redirect: string }>('logout', {});
    t.match(redirect, `${provider.issuer}/end_session?`);
    t.equal(new URL(redirect).searchParams.get('post_logout_redirect_uri'), `${publicUrl}/`);
    t.equal(await left(), 0);
    const [first, second] = [await logIn(), await logIn()];
    const tokens = provider.tokens.size;
    provider.metadata = { end_session_endpoint: undefined };
    t.same(await first.json('logout', {}), {});
    t.equal(provider.tokens.size, tokens - 1, 'without a logout page, the token is revoked');
    provider.state = 'down';
    t.same(await second.json('logout', {}), {});
    t.equal(await left(), 0);
  });

  await t.test('another issuer, or none, ends all sessions', async (t) => {
    await logIn();
    await world.restart({ issuer: `${provider.issuer}/other` });
    t.equal(await left(), 0);
    await world.restart();
    const ann = await logIn();
    await world.restart(null);
    t.equal(await left(), 0);
    t.same(await ann.json('sso'), { provider: null });
  });
});

t.test('the controller starts and local users log in while the provider never answers', async (t) => {
  const provider = await FakeProvider.start(t);
  provider.state = 'silent';
  const world = await SsoWorld.start(t, provider);
  t.same(world.controller.parts.sso.current?.notices(), [], "the start didn't wait for the first check");
  const waiting = world.logIn();
  const local = new Visitor(world);
  const account = { name: 'root', password: 'violet tractor under snow' };
  const [token] = /(?<=token=).+/.exec(world.controller.firstRunUrl ?? '') ?? [];
  await new Visitor(world).open('first-run', { ...account, token });
  await local.open('login', account);
  t.has(await local.user(), { name: 'root' });
  t.equal((await waiting).error, 'sso-unavailable');
  const notice = await until('the notice', () => world.controller.parts.sso.current?.notices()[0]);
  t.match(notice.text, /no answer within 10 s. Local users can still log in/);
  t.match(await (await local.open('/metrics')).text(), /^shoal_sso_failing 1$/m);
});

t.test('with Google, the settings from the manual keep a session', async (t) => {
  const world = await SsoWorld.start(t);
  const clientId = '123-abc.apps.googleusercontent.com';
  world.provider.isLikeGoogle = true;
  world.provider.clients.set(clientId, 'client-secret');
  await world.restart({ clientId, loginParameters: { access_type: 'offline', prompt: 'consent' } });
  t.has(await (await world.logIn()).user(), { role: 'admin' });
  t.equal(await world.check(), '');
  await world.restart({ clientId });
  await world.logIn();
  t.match(await world.check(), /no refresh token .*sso.loginParameters/);
});

t.test('checkEvery sets the pause between checks', async (t) => {
  const world = await SsoWorld.start(t);
  await world.restart({ checkEvery: '7m' });
  const timers = t.capture(globalThis, 'setTimeout', setTimeout);
  SingleSignOn.prototype.start.call(world.controller.parts.sso.current);
  await until('the timer', () => timers.args().some(([, ms]) => ms === 7 * minuteMs));
  t.pass();
});

t.test('the status warns if a disabled person could keep their session', async (t) => {
  const world = await SsoWorld.start(t);
  const { provider } = world;
  const warning = async () => {
    await world.check();
    const { notices } = await world.controller.parts.status.view();
    return notices.find(({ code }) => code === 'sso-unchecked')?.text ?? '';
  };
  provider.metadata = { token_endpoint: `${provider.issuer}/jans-auth/restv1/token` };
  t.match(await warning(), 'Turn on checkUserPresenceOnRefreshToken');
  await world.restart({ providerChecksUsers: true });
  t.equal(await warning(), '');

  Object.assign(provider, { metadata: {}, givesRefreshTokens: false, claimsIn: 'userInfo' });
  const ann = await world.logIn();
  t.match(await warning(), 'add offline_access');
  provider.userInfoLeft = 0;
  t.match(await world.check(), 'answered 429');
  provider.userInfoLeft = 1;
  for (const _ of [1, 2, 3]) t.equal(await world.check(), '', 'a limited provider is asked once a minute');
  provider.people.delete('ann');
  world.laterMs += minuteMs;
  await world.check();
  t.equal(await ann.user(), null);
});
