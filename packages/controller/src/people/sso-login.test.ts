import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AuditEntry, CertificateAuthority } from '@shoal/common';
import { UnsecuredJWT } from 'jose';
import { t } from 'tap';
import { FakeProvider, newKeys } from './sso/fake-provider.test.support.js';
import { publicUrl, SsoWorld, Visitor } from './sso.test.support.js';

t.test('logging in', async (t) => {
  const world = await SsoWorld.start(t);
  const { provider } = world;
  const ann = await world.logIn('ann', '/cli-login?code=AB-CD#top');
  const lastAudit = async () => (await ann.json<{ entries: AuditEntry[] }>('audit')).entries[0];
  const { idToken } = provider;
  t.afterEach(() => {
    Object.assign(provider, { idToken, clockOffsetSeconds: 0, claimsIn: 'id' });
    world.laterMs += 61_000;
  });

  await t.test('gives the role of the claim, and returns to the requested page', async (t) => {
    t.equal(ann.location, `${publicUrl}/cli-login?code=AB-CD#top`);
    t.has(await ann.user(), { name: 'sso:ann', role: 'admin' });
    t.has(await lastAudit(), { actor: 'sso:ann', operation: 'session.login', outcome: 'ok' });
    t.equal(ann.cookies.size, 1, 'only the session cookie is left');
  });

  await t.test('returns only to pages of the console', async (t) => {
    const pages = [
      'https://a.example/x',
      '//a.example',
      '/\\a.example',
      '/.//a.example',
      '/\t/a.example',
      '@a.example',
    ];
    for (const page of [...pages, '/api/v1/sso/login', `/${'x'.repeat(3000)}`])
      t.equal((await world.logIn('ann', page)).location, `${publicUrl}/`, JSON.stringify(page.slice(0, 20)));
  });

  await t.test("can't be started by another site", async (t) => {
    const visitor = new Visitor(world);
    visitor.site = 'cross-site';
    await visitor.begin('ann', '/nodes');
    t.same([visitor.location, visitor.cookies.size], [`${publicUrl}/nodes`, 0]);
  });

  await t.test('keeps out people without a role, and disabled users', async (t) => {
    world.setGroups('guest', ['visitors']);
    t.equal((await world.logIn('guest', '/nodes')).location, `${publicUrl}/nodes?sso-error=sso-no-role`);
    t.match(await lastAudit(), { outcome: 'sso:guest has no role: the claim groups is ["visitors"]' });
    const { users } = world.controller.parts;
    t.equal(await users.get('sso:guest'), undefined);
    world.setGroups('guest', 'berlin');
    t.has(await (await world.logIn('guest')).user(), { role: 'operator' }, 'a string instead of a list');
    await ann.open('users/sso:guest/disable', {});
    t.equal((await world.logIn('guest')).error, 'sso-user-disabled');
  });

  await t.test('says so if Entra ID leaves out the groups of a person who has too many', async (t) => {
    provider.people.set('many', { preferred_username: 'many', _claim_names: { groups: 'src1' } });
    t.equal((await world.logIn('many')).error, 'sso-no-role');
    t.match(await lastAudit(), { outcome: /the claim groups is left out.*too many groups/ });
  });

  await t.test('refuses expired, replayed and foreign ID tokens', async (t) => {
    let earlier = '';
    provider.idToken = async (claims) => (earlier = await provider.sign(claims));
    await world.logIn();
    const bad: [string, typeof idToken, RegExp][] = [
      ['expired', (claims) => provider.sign({ ...claims, exp: Date.now() / 1000 - 200 }), /"exp"/],
      ['replayed', async () => earlier, /"nonce"/],
      ['another issuer', (claims) => provider.sign({ ...claims, iss: 'https://a.example' }), /"iss"/],
      ['another client', (claims) => provider.sign({ ...claims, aud: 'wiki' }), /"aud"/],
      ['another key', (claims) => provider.sign(claims, newKeys().privateKey), /signature/],
      ['a shared key', (claims) => provider.sign(claims, Buffer.from('client-secret'), 'HS256'), /"alg"/],
      ['unsigned', async (claims) => new UnsecuredJWT(claims).encode(), /alg/],
      ['not a token', async () => 'nonsense', /JWT/],
    ];
    for (const [what, token, why] of bad) {
      provider.idToken = token;
      const visitor = await world.logIn();
      t.same([visitor.error, await visitor.user()], ['sso-token-invalid', null], what);
      t.match(await lastAudit(), { outcome: why });
    }
  });

  await t.test('works once, for ten minutes, in the browser that began it', async (t) => {
    const [own, other] = [new Visitor(world), new Visitor(world)];
    const back = await own.begin();
    await other.open(back);
    t.equal(other.error, 'sso-login-expired', 'another browser');
    other.cookies = new Map(own.cookies);
    await own.open(back);
    t.ok(await own.user());
    await other.open(back);
    t.equal(other.error, 'sso-login-expired', 'a second time, even with the cookie');
    const [code] = (await own.begin()).split('&');
    await other.open(`${code}&${(await other.begin()).split('&')[1]}`);
    t.equal(other.error, 'sso-denied', "another browser's code fails PKCE");
    await other.open(`${await other.begin()}x`);
    t.equal(other.error, 'sso-token-invalid', 'a changed state');
    await other.open((await other.begin()).replace(/code=[^&]+/, 'error=access_denied'));
    t.equal(other.error, 'sso-denied', 'canceled');
    const late = await other.begin();
    world.laterMs += 601_000;
    await other.open(late);
    t.same([other.error, await other.user()], ['sso-login-expired', null], 'too late');
  });

  await t.test('works in several tabs, and ends the earlier session', async (t) => {
    const [visitor, copy] = [await world.logIn(), new Visitor(world)];
    copy.cookies = new Map(visitor.cookies);
    const tabs: string[] = [];
    for (let tab = 0; tab < 5; tab += 1) tabs.push(await visitor.begin());
    for (const strict of copy.cookies.keys()) visitor.cookies.delete(strict);
    t.equal(visitor.cookies.size, 3, "cookies don't pile up");
    await visitor.open(tabs[2] ?? '');
    t.ok(await visitor.user());
    t.equal(await copy.user(), null);
  });

  await t.test('works with a clock that is two minutes off', async (t) => {
    for (const seconds of [-120, 120, -600, 600]) {
      provider.clockOffsetSeconds = seconds;
      t.equal(
        (await world.logIn()).error,
        Math.abs(seconds) > 120 ? 'sso-token-invalid' : null,
        `${seconds} s`,
      );
    }
  });

  await t.test('accepts names in any script, and never takes over a user', async (t) => {
    await world.controller.parts.users.create({ name: 'root', role: 'admin', createdAt: 0 });
    const names: [unknown, RegExp][] = [
      ['山田 太郎', /^sso:山田\.太郎$/],
      ['محمد', /^sso:محمد$/],
      ['प्रिया', /^sso:प्रिया$/],
      ['Zoe\u0308', /^sso:Zoë$/],
      ['root', /^sso:root$/],
      ['ANN', /^sso:ANN-[0-9a-f]{8}$/],
      ['token:ci\n\u202e', /^sso:token\.ci$/],
      ['x'.repeat(5000), /^sso:x{50}$/],
      ['\u0430nn', /^sso:user-/],
      ['🙂', /^sso:user-/],
      [{}, /^sso:user-/],
    ];
    for (const [index, [given, name]] of names.entries()) {
      world.setGroups(`s${index}`, ['berlin'], given);
      t.match(await (await world.logIn(`s${index}`)).user(), { name, role: 'operator' });
    }
    world.setGroups('ann', ['admins'], 'renamed');
    t.has(await (await world.logIn()).user(), { name: 'sso:ann' }, 'a new name is the same person');
  });

  await t.test('finds roles in the user info, and in an access token that the provider signed', async (t) => {
    for (const place of ['userInfo', 'access'] as const) {
      provider.claimsIn = place;
      t.has(await (await world.logIn()).user(), { role: 'admin' }, place);
    }
    provider.accessToken = (claims) => provider.sign(claims, newKeys().privateKey);
    t.equal((await world.logIn()).error, 'sso-no-role');
    provider.accessToken = (claims) => provider.sign({ ...claims, sub: 'bob' });
    t.equal((await world.logIn()).error, 'sso-no-role');
  });

  await t.test('is rate limited', async (t) => {
    await Promise.all(Array.from({ length: 120 }, () => new Visitor(world).open('sso/callback')));
    t.equal((await world.logIn()).error, 'sso-rate-limited');
  });
});

t.test('mistakes in the setup are explained, and files are read again without a restart', async (t) => {
  const ca = await CertificateAuthority.create({ clusterName: 'company', now: Date.now() });
  const { certificatePem: cert, keyPem: key } = await ca.issueServer({ hosts: ['127.0.0.1'], days: 1 });
  const provider = await FakeProvider.start(t, { cert, key });
  const world = await SsoWorld.start(t, provider);
  t.match(await world.check(), /check sso.caFile/);
  const caFile = join(world.directory, 'ca');
  await world.restart({ caFile, clientAuth: 'post' });
  t.match(await world.check(), /sso.caFile: can't use/);
  writeFileSync(caFile, `\ufeff${ca.certificatePem.replaceAll('\n', '\r\n')}`);
  const ann = await world.logIn();
  provider.clients.set('shoal', 'rotated');
  t.match(await world.check(), /clientSecretFile.*invalid_client/);
  t.equal((await world.logIn()).error, 'sso-misconfigured');
  writeFileSync(join(world.directory, 'secret'), 'rotated');
  t.equal(await world.check(), '');
  provider.metadata = { issuer: `${provider.issuer}/` };
  t.match(await world.check(), /the provider calls itself/);
  provider.metadata = { jwks_uri: `${provider.issuer.replace('https', 'http')}/keys` };
  t.match(await world.check(), /it doesn't use HTTPS/);
  t.ok(await ann.user(), 'none of this ends a session');
});

t.test('the controller registers itself once, and again for a new token', async (t) => {
  const world = await SsoWorld.start(t);
  const { clients } = world.provider;
  const registrationTokenFile = join(world.directory, 'token');
  const settings = {
    clientId: undefined,
    clientSecretFile: undefined,
    register: true,
    registrationTokenFile,
  };
  clients.clear();
  writeFileSync(registrationTokenFile, 'wrong');
  await world.restart(settings);
  t.match(await world.check(), /Registration failed.*invalid_token/);
  writeFileSync(registrationTokenFile, 'may-register');
  t.ok(await (await world.logIn()).user());
  rmSync(registrationTokenFile);
  await world.restart(settings);
  t.ok(await (await world.logIn()).user());
  t.equal(clients.size, 1);
  writeFileSync(registrationTokenFile, 'may-register-again');
  t.ok(await (await world.logIn()).user());
  t.equal(clients.size, 2);
  const files = readdirSync(join(world.directory, 'data'), { recursive: true, withFileTypes: true });
  const stored = Buffer.concat(
    files.filter((file) => file.isFile()).map((file) => readFileSync(join(file.parentPath, file.name))),
  );
  t.ok(stored.includes('sso:ann'));
  const secrets = [...clients.values(), ...world.provider.tokens.keys()];
  t.same(
    secrets.filter((secret) => stored.includes(secret)),
    [],
    'secrets and tokens are stored encrypted',
  );
});

t.test('an e-mail address gives no role while the provider says that it is not verified', async (t) => {
  const world = await SsoWorld.start(t);
  await world.restart({ roleClaim: 'email', roles: [{ value: 'boss@example.com', role: 'admin' }] });
  const set = (claims: object) => world.provider.people.set('eve', { email: 'boss@example.com', ...claims });
  for (const isVerified of [false, 'false']) {
    set({ email_verified: isVerified });
    t.equal((await world.logIn('eve')).error, 'sso-no-role');
  }
  for (const claims of [{ email_verified: true }, { email_verified: 'true' }, {}]) {
    set(claims);
    t.has(await (await world.logIn('eve')).user(), { role: 'admin' });
  }
  const eve = await world.logIn('eve');
  set({ email_verified: false });
  world.laterMs += 61_000;
  await world.check();
  t.equal((await eve.open('whoami')).status, 401, 'an open session ends');
});
