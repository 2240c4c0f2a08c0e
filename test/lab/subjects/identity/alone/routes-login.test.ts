import { needs } from '@shoal/common/testing/needs';
import type { Page } from 'playwright-core';
import { type Test, t } from 'tap';
import { openPage } from '../../../../browser/browser.js';
import { serveFolder } from '../../../cluster/identity.js';
import { oauth2ProxyPackage } from '../../../cluster/oauth2-proxy.js';
import {
  type Additions,
  entries,
  password,
  ports,
  type Scene,
  specOf,
  startScene,
} from './routes-login-scene.js';

// A login on haproxy and nginx-lb in Chromium: groups, a directory, large sessions, another provider, an unreachable
// Keycloak and a power cut.

const origins = (host: string) => Object.values(ports).map((port) => `https://${host}${port}`);
const wikis = origins('wiki.example');
const slow = { timeoutMs: 900_000 };

/** What the application got. */
interface Echo {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

const echoOn = async (page: Page) => JSON.parse((await page.locator('body').textContent()) ?? '') as Echo;
const apply = (scene: Scene, additions?: Additions) =>
  scene.cluster.apply(specOf(scene, additions), 'a test', slow);

/** Opens a URL in a new session, and logs in at Keycloak. `status`: of the page on which that ends. */
async function logIn({ browser }: Scene, url: string, user: string): Promise<{ page: Page; status: number }> {
  const { page } = await openPage(browser);
  await page.setExtraHTTPHeaders({ 'X-Forwarded-User': 'root', 'X-Forwarded-Groups': '/root' });
  await page.goto(url);
  await page.locator('#username').fill(user);
  await page.locator('#password').fill(password);
  const [answer] = await Promise.all([page.waitForNavigation(), page.locator('#kc-login').click()]);
  return { page, status: answer?.status() ?? 0 };
}

/** The status of a page, or 302. Keycloak would log its user in again unnoticed, so redirects don't count. */
async function visit(page: Page, url: string): Promise<number | undefined> {
  const answer = await page.goto(url);
  return answer?.request().redirectedFrom() ? 302 : answer?.status();
}

async function sessionCookies(page: Page): Promise<string[]> {
  const cookies = await page.context().cookies(page.url());
  return cookies.filter(({ name }) => /^_oauth2_proxy(_\d)?$/.test(name)).map(({ value }) => value);
}

/** Visits the URL until all cookies of the session are new. Returns each status. */
async function refresh({ cluster }: Scene, page: Page, url: string): Promise<Set<number | undefined>> {
  const [before, statuses] = [await sessionCookies(page), new Set<number | undefined>()];
  const isNew = async () => {
    statuses.add(await visit(page, url));
    return (await sessionCookies(page)).every((value) => !before.includes(value));
  };
  await cluster.lab.waitFor(isNew, { what: 'a refreshed session', timeoutMs: 60_000, intervalMs: 500 });
  return statuses.add(await visit(page, url));
}

/** Calls Keycloak's admin API for the realm. */
async function admin({ cluster }: Scene, method: string, path: string): Promise<{ id: string }[]> {
  const curl = async (...words: string[]) =>
    JSON.parse(
      (await cluster.controller.exec(['curl', '-sSf', '--cacert', '/root/ca.pem', ...words])).stdout || '[]',
    );
  const form = `grant_type=client_credentials&client_id=shoal&client_secret=${password}`;
  const token = await curl('-d', form, 'https://id.example/realms/master/protocol/openid-connect/token');
  const authorization = `Authorization: Bearer ${token.access_token}`;
  return await curl('-X', method, '-H', authorization, `https://id.example/admin/realms/staff/${path}`);
}

async function firstRollout(_: Test, scene: Scene): Promise<void> {
  const { cluster } = scene;
  await apply(scene);
  await cluster.controller.write('/root/ca.pem', (await cluster.shoal(['certificate', 'ca'])).stdout);
  await cluster.controller.write('/root/people.ldif', entries);
  await cluster.shoal(['service', 'run', 'ldap', 'import', '--file', '/root/people.ldif'], slow);
}

async function arrival(t: Test, scene: Scene): Promise<void> {
  for (const origin of wikis) {
    const url = '/admin/a%2Fb/page?x=1&rd=%2Fy+z';
    const { page } = await logIn(scene, origin + url, 'ann');
    t.equal(page.url(), origin + url);
    const headers = {
      'x-forwarded-user': 'ann',
      'x-forwarded-email': 'ann@example.org',
      'x-forwarded-groups': '/admins',
    };
    t.has(await echoOn(page), { url, headers }, origin);
    await page.goto(`${origin}/open`);
    t.notOk(
      (await echoOn(page)).headers['x-forwarded-user'],
      "a client's own header doesn't arrive elsewhere",
    );
    await page.context().close();
  }
}

async function otherGroup(t: Test, scene: Scene): Promise<void> {
  for (const origin of wikis) {
    const { page, status } = await logIn(scene, `${origin}/admin`, 'bob');
    t.same([status, page.url()], [403, `${origin}/admin`]);
    await page.context().close();
  }
}

async function directoryUser(t: Test, scene: Scene): Promise<void> {
  const { page } = await logIn(scene, `${wikis[0]}/admin`, 'dora');
  const headers = { 'x-forwarded-user': 'dora', 'x-forwarded-email': 'dora', 'x-forwarded-groups': '/ops' };
  t.has(await echoOn(page), { headers });
  await page.context().close();
}

async function splitSession(t: Test, scene: Scene): Promise<void> {
  for (const origin of wikis) {
    const { page } = await logIn(scene, `${origin}/admin`, 'max');
    const sizes = (await sessionCookies(page)).map(({ length }) => length);
    t.ok(sizes.length > 1, `cookies of ${sizes.join(' and ')} bytes`);
    t.same([...(await refresh(scene, page, `${origin}/admin`))], [200]);
    t.equal((await echoOn(page)).headers['x-forwarded-groups']?.split(',').length, 41);
    await page.goto(`${origin}/oauth2/sign_out?rd=/admin`);
    t.ok(await page.locator('#password').isVisible(), 'after signing out, Keycloak asks for the password');
    await page.context().close();
  }
}

async function leftGroup(_: Test, scene: Scene): Promise<void> {
  const url = `${wikis[1]}/admin`;
  const { page } = await logIn(scene, url, 'eve');
  const [eve] = await admin(scene, 'GET', 'users?username=eve');
  const [group] = await admin(scene, 'GET', `users/${eve?.id}/groups`);
  await admin(scene, 'DELETE', `users/${eve?.id}/groups/${group?.id}`);
  await scene.cluster.lab.waitFor(async () => (await visit(page, url)) === 403, {
    what: 'a 403',
    intervalMs: 500,
  });
  await page.context().close();
}

/** The same Keycloak as a foreign provider, with the program from conda-forge's package on lb1, and from the host on lb2. */
async function otherProvider({ cluster }: Scene): Promise<object> {
  const [lb1, lb2] = [cluster.lab.host('lb1'), cluster.lab.host('lb2')];
  await lb2.exec('cp /opt/shoal-oauth2-proxy/sso/*/bin/oauth2-proxy /usr/local/bin/');
  await lb1.copyIn(oauth2ProxyPackage(), '/srv/releases/a.conda');
  const params = {
    issuer: 'https://id.example/realms/staff',
    clientId: 'by-hand',
    clientSecret: { secret: 'known' },
    emailDomains: ['example.org'],
    providerVerifiesEmail: true,
    ca: (await cluster.shoal(['certificate', 'ca'])).stdout,
    listenPort: 4190,
    metricsPort: 4191,
  };
  const perNode = {
    lb1: { url: `${await serveFolder(lb1, '/srv/releases', 8002)}/a.conda` },
    lb2: { binary: '/usr/local/bin/oauth2-proxy' },
  };
  return { blueprint: 'oauth2-proxy', nodes: ['lb1', 'lb2'], params, perNode };
}

async function addedUnderTraffic(t: Test, scene: Scene): Promise<void> {
  const { controller, lab } = scene.cluster;
  const keycloak = () => lab.host('id1').mainPid('keycloak-id');
  const [before, other] = [await keycloak(), await otherProvider(scene)];
  const requests = ['lb1', 'lb2'].flatMap((name) =>
    [...wikis, ...origins('docs.example')].map(
      (origin) => `curl -sk --connect-to ::${name}: -o /dev/null '${origin}/[1-5]'`,
    ),
  );
  const loop = `while sleep 0.5; do ${requests.join('; ')}; done > /dev/null`;
  await controller.exec(['systemd-run', '--unit', 'traffic', 'sh', '-c', loop]);
  const isCounted = async () =>
    (await scene.cluster.shoal(['logs', '--service', 'nginx-lb', '--limit', '200'])).stdout.split('/5')
      .length > 20;
  await lab.waitFor(isCounted, { what: 'traffic', timeoutMs: 60_000, intervalMs: 2000 });
  const { stdout, stderr } = await apply(scene, { everywhere: true, other });
  t.match(stdout + stderr, /intended change on haproxy, nginx-lb: docs.example gets a login/);
  t.match(stdout, /lb1 haproxy: .*traffic: \d+ requests.*\n.*lb1 nginx-lb: .*traffic: \d+ requests/);
  await controller.exec('systemctl stop traffic');
  t.equal(await keycloak(), before, "Keycloak isn't restarted");
  for (const origin of ['https://wiki.example', `https://blog.example${ports['nginx-lb']}`]) {
    const { page } = await logIn(scene, `${origin}/`, 'ann');
    t.has(await echoOn(page), { headers: { 'x-forwarded-user': 'ann' } }, origin);
    await page.context().close();
  }
}

async function byIssuer(t: Test, scene: Scene): Promise<void> {
  const [first, second] = origins('docs.example');
  const cases = [
    [first, 'bob', /200/],
    [second, 'bob', /200/],
    [first, 'eve', /403/],
    // Her address isn't verified. Version 7.15.1, on lb1, answers 500 to that.
    [second, 'ann', /403|500/],
  ] as const;
  for (const [origin, user, expected] of cases) {
    const { page, status } = await logIn(scene, `${origin}/`, user);
    t.match(`${status}`, expected, `${user} at ${origin}`);
    await page.context().close();
  }
}

async function providerDown(t: Test, scene: Scene): Promise<void> {
  const { lab } = scene.cluster;
  const [id1, lb1, url] = [lab.host('id1'), lab.host('lb1'), `${wikis[0]}/admin`];
  const { page } = await logIn(scene, url, 'ann');
  await refresh(scene, page, url);
  await id1.exec('systemctl stop haproxy');
  const logs = async () => {
    const read = ['lb1', 'lb2'].map((name) =>
      lab.host(name).exec('journalctl -u shoal-oauth2-proxy-sso -o cat'),
    );
    return (await Promise.all(read)).map(({ stdout }) => stdout);
  };
  const statuses = new Set<number | undefined>();
  const haveTried = async () => {
    statuses.add(await visit(page, url));
    return (await logs()).every((log) => /Unable to refresh.*connection refused/.test(log));
  };
  await lab.waitFor(haveTried, {
    what: 'a failed refresh on both nodes',
    timeoutMs: 60_000,
    intervalMs: 500,
  });
  t.same([...statuses], [200], 'the session continues');

  const cookies = await sessionCookies(page);
  await page.goto(`${wikis[0]}/oauth2/callback?code=a-private-code&state=a:b`);
  await page.goto(`${wikis[0]}/oauth2/sign_out?rd=/oauth2/userinfo`);
  const log = (await logs()).join('');
  t.match(log, /CSRF cookie.*logout URL can't be reached|logout URL can't be reached.*CSRF cookie/s);
  for (const text of ['a-private-code', 'eyJ', ...cookies.map((value) => value.slice(0, 40))])
    t.notOk(log.includes(text), 'the log has no code, token or cookie');

  await lb1.exec('systemctl restart shoal-oauth2-proxy-sso');
  await lab.waitFor(async () => (await lab.fetch(`http://${lb1.address}:4180/ping`)).status === 200, {
    what: 'oauth2-proxy to start without its provider',
  });
  await id1.exec('systemctl start haproxy');
  await lab.waitFor(() => admin(scene, 'GET', 'groups'), { what: 'Keycloak', timeoutMs: 60_000 });
  await page.context().close();
}

async function powerCut(t: Test, scene: Scene): Promise<void> {
  const { lab, controller } = scene.cluster;
  const lb2 = lab.host('lb2');
  const { page } = await logIn(scene, `${wikis[0]}/admin`, 'ann');
  let logins = 0;
  page.on('request', (request) => {
    if (request.url().startsWith('https://id.example')) logins += 1;
  });
  const began = performance.now();
  await lab.host('lb1').powerCut();
  // As keepalived would.
  await lb2.exec(`ip address add ${scene.floating}/32 dev host0`);
  await controller.exec('ip neighbour flush all');
  for (const origin of wikis) {
    let inARow = 0;
    const works = async () => {
      inARow = (await visit(page, `${origin}/admin`).catch(() => 0)) === 200 ? inARow + 1 : 0;
      return inARow === 6;
    };
    await lab.waitFor(works, { what: `${origin} on lb2`, timeoutMs: 120_000 });
    t.comment(
      `${origin} serves steadily ${Math.round((performance.now() - began) / 1000)} s after the power cut`,
    );
    t.same([...(await refresh(scene, page, `${origin}/admin`))], [200]);
    t.has(await echoOn(page), { headers: { 'x-forwarded-user': 'ann' } });
  }
  t.equal(logins, 0, 'the browser never went to Keycloak');
  await lb2.exec('systemctl stop shoal-oauth2-proxy-sso');
  for (const origin of wikis)
    t.equal(await visit(page, `${origin}/admin`), 503, `without any oauth2-proxy, ${origin} refuses`);
}

const steps = {
  'one rollout sets up Keycloak and a login': firstRollout,
  'a user logs in, and arrives where she wanted': arrival,
  'a user of /a/admins gets 403': otherGroup,
  'a user of the directory needs no email address': directoryUser,
  'a session in several cookies is refreshed, and ends by signing out': splitSession,
  'a user who leaves the group is out': leftGroup,
  'logins are added to routes with traffic, one together with its service': addedUnderTraffic,
  'a provider that is named by its issuer admits only verified addresses of its domains': byIssuer,
  'Keycloak is unreachable': providerDown,
  "a load balancer's host loses power": powerCut,
};

const options = { skip: needs('chromium', 'go', 'oauth2-proxy'), timeout: 1_800_000 };
t.setTimeout(options.timeout);
t.test('a login protects routes of haproxy and nginx-lb', options, async (t) => {
  const scene = await startScene(t);
  for (const [name, step] of Object.entries(steps)) {
    const began = performance.now();
    await t.resolves(step(t, scene), name);
    t.comment(`${name}: ${Math.round((performance.now() - began) / 1000)} s`);
    if (!t.passing()) return t.comment(await scene.cluster.journals());
  }
});
