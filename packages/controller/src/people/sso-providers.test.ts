import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AuditEntry, CertificateAuthority } from '@shoal/common';
import t from 'tap';
import { startOidcProvider } from './sso/oidc-provider.test.support.js';
import { publicUrl, SsoWorld } from './sso.test.support.js';

const ca = await CertificateAuthority.create({ clusterName: 'company', now: Date.now() });
const { certificatePem: cert, keyPem: key } = await ca.issueServer({ hosts: ['127.0.0.1'], days: 1 });
const odd = { client_id: '123-a_b.apps:example', client_secret: "a+b/c%41:~'&=" };
const clients = [odd, { client_id: 'shared-key', id_token_signed_response_alg: 'HS256' as const }];
const provider = await startOidcProvider(t, { tls: { cert, key }, publicUrl, clients });
const world = await SsoWorld.start(t, provider);
const [caFile, clientSecretFile] = [join(world.directory, 'ca'), join(world.directory, 'odd-secret')];
writeFileSync(caFile, ca.certificatePem);
writeFileSync(clientSecretFile, odd.client_secret);
t.beforeEach(() => world.setGroups('ann', ['admins']));

t.test('with the login parameters for a refresh token, sessions follow the provider', async (t) => {
  const scopes = ['profile', 'offline_access'];
  await world.restart({ caFile, scopes, loginParameters: { prompt: 'consent' } });
  const ann = await world.logIn();
  t.has(await ann.user(), { name: 'sso:ann', role: 'admin' });
  world.setGroups('ann', ['berlin']);
  t.equal(await world.check(), '');
  t.has(await ann.user(), { role: 'operator' });
  t.equal(provider.refreshes(), 1);
  provider.people.delete('ann');
  t.same([await world.check(), await ann.user()], ['', null]);
});

t.test("a client's id and secret can have any characters", async (t) => {
  for (const clientAuth of ['basic', 'post'] as const) {
    await world.restart({ caFile, clientId: odd.client_id, clientSecretFile, clientAuth });
    t.has(await (await world.logIn()).user(), { role: 'admin' }, clientAuth);
  }
});

t.test('an ID token with HS256 is refused, and the audit log says what to change', async (t) => {
  await world.restart({ caFile, clientId: 'shared-key' });
  t.equal((await world.logIn()).error, 'sso-token-invalid');
  await world.restart({ caFile });
  const { entries } = await (await world.logIn()).json<{ entries: AuditEntry[] }>('audit');
  t.match(
    entries.map(({ outcome }) => outcome).join(),
    /"alg" is HS256; choose RS256 or ES256 for the client/,
  );
});
