import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  builtinBlueprintsDir,
  compileManifest,
  loadBlueprints,
  type Params,
  proxyVariables,
  renderTemplate,
} from '@shoal/common';
import { installed, needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { outsideHost, startTinyproxy } from '@shoal/common/testing/tinyproxy';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { FakeProvider } from '../people/sso/fake-provider.test.support.js';
import { TestAuthority } from '../records/certificates/openssl.test.support.js';

// The real oauth2-proxy with the blueprint's configuration, and a provider of our own.

const skip = needs('oauth2-proxy', 'tinyproxy', 'openssl');
const google = 'https://accounts.google.com';
const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

async function startProvider(t: Test) {
  const folder = t.testdir();
  const authority = new TestAuthority(folder);
  authority.issue('server', { by: 'root', hosts: ['127.0.0.1', outsideHost] });
  copyFileSync(join(folder, 'root.pem'), join(folder, 'ca.pem'));
  const provider = await FakeProvider.start(t, {
    cert: authority.text('server.pem'),
    key: authority.text('server.key'),
  });
  // Without discovery, oauth2-proxy only accepts RSA.
  provider.keys = generateKeyPairSync('rsa', { modulusLength: 2048 });
  provider.idToken = (claims) => provider.sign(claims, undefined, 'RS256');
  provider.metadata = { id_token_signing_alg_values_supported: ['RS256'] };
  return { provider, folder, ca: authority.text('root.pem') };
}

/** Returns its URL. By default, its proxy is a closed port, so that it reaches only loopback. */
async function startLogin(
  t: Test,
  config: string,
  given: Params,
  env?: Record<string, string>,
): Promise<string> {
  const host = `${await ownNetwork('127.217')}.1`;
  const client = { clientId: 'shoal', clientSecret: 'client-secret', cookieSecret: 'sixteen-letters!' };
  const params = { ...client, emailDomains: ['example.com'], ...given };
  const [service] = compileManifest({
    spec: { cluster: 'test', services: { sso: { blueprint: 'oauth2-proxy', nodes: 'all', params } } },
    blueprints,
    clusterId: 'test',
    node: { name: 'one', site: 'here' },
    revision: 1,
  }).services;
  const step = service?.steps.filter((one) => one.type === 'file').find(({ id }) => id === 'config');
  const text = await renderTemplate(typeof step?.template === 'object' ? step.template.text : '', 'config', {
    params: service?.params,
    host,
    config,
  });
  writeFileSync(join(config, 'login.cfg'), text);
  const program = installed<{ 'oauth2-proxy': string }>('oauth2-proxy')['oauth2-proxy'];
  const child = spawn(program, ['--config=login.cfg', '--metrics-address='], {
    cwd: config,
    env: env ?? proxyVariables({ url: `http://${host}:1` }),
  });
  let log = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk) => (log += chunk));
  t.teardown(() => void child.kill('SIGKILL'));
  const url = `http://${host}:4180`;
  await until('oauth2-proxy to start', async () => child.exitCode ?? fetch(`${url}/ping`), {
    retryErrors: true,
  });
  if (child.exitCode !== null) throw new Error(log);
  return url;
}

const get = (url: string, cookie = '') => fetch(url, { redirect: 'manual', headers: { cookie } });
const cookiesOf = ({ headers }: Response) =>
  headers
    .getSetCookie()
    .map((one) => one.split(';')[0])
    .join('; ');

/** Returns a function that asks for the session, as a load balancer does. */
async function logIn(url: string, provider: FakeProvider, claims: object): Promise<() => Promise<Response>> {
  provider.people.set('ann', { email: 'ann@example.com', ...claims });
  const start = await get(`${url}/oauth2/start`);
  const callback = provider.approve(start.headers.get('location') ?? '', 'ann').replace('https:', 'http:');
  const session = cookiesOf(await get(callback, cookiesOf(start)));
  return () => get(`${url}/oauth2/auth`, session);
}

t.test('behind a proxy, an address gets in unless the provider calls it unverified', { skip }, async (t) => {
  const { provider, folder, ca } = await startProvider(t);
  const proxy = await startTinyproxy(t, folder);
  provider.issuer = provider.issuer.replace('127.0.0.1', outsideHost);
  const url = await startLogin(
    t,
    folder,
    { issuer: provider.issuer, ca },
    proxyVariables(proxy.settings, proxy.password),
  );
  for (const [verified, status] of [
    [true, 202],
    [false, 401],
    [undefined, 202],
  ]) {
    const ask = await logIn(url, provider, { email_verified: verified });
    t.equal((await ask()).status, status, `email_verified: ${verified}`);
  }
  await proxy.saw(`CONNECT ${new URL(provider.issuer).host}`);
});

t.test('allowUnverifiedEmail admits the users of a provider like Authentik', { skip }, async (t) => {
  const { provider, folder, ca } = await startProvider(t);
  const url = await startLogin(t, folder, { issuer: provider.issuer, ca, allowUnverifiedEmail: true });
  const ask = await logIn(url, provider, { email_verified: false });
  t.equal((await ask()).status, 202);
});

t.test('sessions of a provider like Google are refreshed', { skip }, async (t) => {
  const { provider, folder, ca } = await startProvider(t);
  const { issuer: base } = provider;
  const endpoints = {
    authorization: `${base}/authorization?hd=example.com`,
    token: `${base}/token`,
    jwks: `${base}/keys`,
  };
  Object.assign(provider, { issuer: google, isLikeGoogle: true });
  const url = await startLogin(t, folder, { issuer: google, endpoints, ca, refreshAfter: '1s' });
  const ask = await logIn(url, provider, { groups: ['old'] });
  if (!t.equal(provider.tokens.size, 2, 'it got a refresh token too')) return;
  provider.people.set('ann', { email: 'ann@example.com', groups: ['new'] });
  await until('the new groups', async () => (await ask()).headers.get('x-auth-request-groups') === 'new');
});

t.test("the guide's example asks Google for a refresh token at each login", { skip }, async (t) => {
  const url = await startLogin(t, t.testdir(), { issuer: google });
  const { origin, searchParams } = new URL((await get(`${url}/oauth2/start`)).headers.get('location') ?? '');
  t.equal(origin, google);
  t.same(
    ['access_type', 'prompt', 'approval_prompt'].map((name) => searchParams.get(name)),
    ['offline', 'consent', null],
  );
});
