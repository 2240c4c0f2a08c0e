import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import type { Browser, Page } from 'playwright-core';
import { type Test, t } from 'tap';
import { launchBrowser, openPage, type Watched } from '../../../browser/browser.js';
import { checkLooks } from '../../../browser/looks.js';
import { button, heading, password, section } from '../../../browser/story.js';
import { loginCode, onLaptop } from '../../../laptop.js';
import { type Keycloak, startKeycloak } from '../../cluster/keycloak.js';
import { startKeycloakService } from '../../cluster/keycloak-service.js';
import { procedure } from '../../cluster/procedure.js';

// Each address is another site for the browser, so its rules for cookies apply as in production.
const hosts = { keycloak: '127.115.0.1', configured: '127.115.0.2', registered: '127.115.0.3' };
const urlOf = (host: string) => `http://${host}:9897`;
const secret = 'the_client.secret-1';
const people = {
  ann: ['shoal-admin'],
  bob: ['shoal-admin'],
  chloé: ['shoal-admin', 'shoal-berlin'],
  guest: [],
};
type Person = keyof typeof people;
const idOf = (name: string) => `00000000-0000-4000-8000-00000000000${Object.keys(people).indexOf(name)}`;

/** Keycloak's defaults, except that refresh tokens work only once. */
const realm = {
  realm: 'staff',
  enabled: true,
  revokeRefreshToken: true,
  roles: { realm: [{ name: 'shoal-admin' }, { name: 'shoal-berlin' }] },
  clients: [
    {
      clientId: 'shoal',
      secret,
      redirectUris: [`${urlOf(hosts.configured)}/api/v1/sso/callback`],
      attributes: { 'post.logout.redirect.uris': `${urlOf(hosts.configured)}/` },
    },
  ],
  users: Object.entries(people).map(([username, realmRoles]) => ({
    id: idOf(username),
    username,
    realmRoles,
    enabled: true,
    email: `${idOf(username)}@example.com`,
    firstName: username,
    lastName: 'Fisher',
    credentials: [{ type: 'password', value: password }],
  })),
};

/** Runs a controller with the settings of the manual and the local user `root`. With a token, it registers itself. */
async function runController(t: Test, keycloak: Keycloak, host: string, token?: string): Promise<string> {
  const home = join(t.testdirName, host);
  const url = urlOf(host);
  const files = { '/etc/shoal': home };
  const values = { ...files, 'https://shoal.example.com': url, 'https://id.example.com': keycloak.url };
  const configured = procedure('Set it up', values, 'guides/single-sign-on.md')('sso:');
  const registration = procedure('Dynamic registration', files, 'guides/single-sign-on.md')('register');
  await mkdir(home);
  await writeFile(join(home, token ? 'sso-token' : 'sso-secret'), token ?? secret);
  await writeFile(
    join(home, 'c.yaml'),
    token ? configured.replace(/( {2}client.*\n)+/, registration.replace(/^(?=.)/gm, '  ')) : configured,
  );
  const controller = onLaptop(t, home, 'controller run --config c.yaml', {
    SHOAL_CONTROLLER_DATA_DIR: join(home, 'data'),
    SHOAL_CONTROLLER_HTTP_LISTEN: `${host}:9897`,
    SHOAL_CONTROLLER_GRPC_LISTEN: `${host}:0`,
    SHOAL_CONTROLLER_GOSSIP_LISTEN: `${host}:0`,
  });
  void controller.ended.then(({ text }) => t.passing() || console.error(text));
  const firstRun = await fetch(`${url}/api/v1/first-run`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'x-shoal-csrf': '1' },
    body: JSON.stringify({ token: await controller.printed(/(?<=token=)[\w-]+/), name: 'root', password }),
  });
  t.equal(firstRun.status, 200);
  return url;
}

const ssoButton = (page: Page) => section(page, 'Log in with Keycloak');

async function logIn(browser: Browser, address: string, name: Person): Promise<Watched> {
  const watched = await openPage(browser, { ignoreHTTPSErrors: true });
  const { page } = watched;
  await page.goto(address);
  await ssoButton(page).click();
  await page.locator('#kc-login').waitFor();
  await page.locator('#username').fill(name);
  await page.locator('#password').fill(password);
  await page.locator('#kc-login').click();
  await page.waitForURL((url) => url.origin === new URL(address).origin);
  return watched;
}

function userOf(page: Page): Promise<{ role: string } | null> {
  return page.evaluate("fetch('/api/v1/session').then((answer) => answer.json()).then(({ user }) => user)");
}

/** `ann` is in the console's default group, and `bob` in a subgroup of the same name. */
const company = {
  realm: 'company',
  enabled: true,
  groups: [{ name: 'shoal-admins' }, { name: 'sales', subGroups: [{ name: 'shoal-admins' }] }],
  users: realm.users.map(({ id: _id, realmRoles: _roles, ...user }) => ({
    ...user,
    groups: { ann: ['/shoal-admins'], bob: ['/sales/shoal-admins'] }[user.username] ?? [],
  })),
};

const specWith = (publicUrl: string) => `cluster: shoal
rollout: { watch: 0s }
create:
  secrets: [password]
  certificates: { id: { hosts: [keycloak.internal] } }
services:
  id:
    blueprint: keycloak
    nodes: [id-1]
    params:
      publicUrl: ${publicUrl}
      certificate: { certificate: id }
      databasePassword: { secret: password }
      adminPassword: { secret: password }
      automationSecret: { secret: password }
      realms: { shop: {}, company: {} }
`;

async function oneButton(t: Test, keycloak: Keycloak, browser: Browser): Promise<void> {
  await keycloak.admin('POST', '', company);
  const { controller, publicUrl, provide } = await startKeycloakService(t, keycloak);
  const [url, home] = [`http://${controller.addresses.http}`, t.testdirName];
  const shoal = async (line: string) => {
    const { code, text } = await onLaptop(t, home, `--credentials ${controller.credentialsFile} ${line}`)
      .ended;
    t.comment(`shoal ${line}\n${text}`);
    return { code, text };
  };
  await writeFile(join(home, 'id.yaml'), specWith(publicUrl));
  t.has(await shoal('apply id.yaml'), { code: 0 });
  const { page, problems } = await openPage(browser);
  await page.goto(controller.firstRunUrl ?? '');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await button(page, 'Create administrator').click();
  await section(page, 'Settings').waitFor();
  await page.goto(`${url}/single-sign-on`);
  const offer = button(page, 'Use the cluster’s Keycloak…');
  await offer.waitFor();
  await checkLooks(t, page, 'sso-keycloak-offer');
  await offer.click();
  await page.getByLabel('Realm', { exact: true }).selectOption('company in id');
  await checkLooks(t, page, 'sso-keycloak-choice');
  await button(page, 'Review…').click();
  await page.getByText('no problems found').waitFor();
  await checkLooks(t, page, 'sso-keycloak-review');
  await button(page, /^Apply$/).click();
  await page.getByText(/^id is (ready|rolled out)/).waitFor();
  await checkLooks(t, page, 'sso-keycloak-rollout');
  await page.keyboard.press('Escape');
  await page.getByText(`${publicUrl}/realms/company`).waitFor();
  await offer.waitFor({ state: 'detached' });
  await checkLooks(t, page, 'sso-keycloak-on');
  t.same(problems, []);
  await provide();

  for (const name of ['guest', 'bob'] as const) {
    const { page, context } = await logIn(browser, url, name);
    await page.getByText('Your account has no role in Shoal').waitFor();
    t.equal(await userOf(page), null, `${name} gets no role`);
    await context.close();
  }
  const ann = await logIn(browser, url, 'ann');
  await button(ann.page, 'sso:ann').click();
  await controller.parts.sso.current?.check();
  t.has(await userOf(ann.page), { role: 'admin' }, 'also after her tokens are renewed');
  t.same(controller.parts.sso.current?.notices(), []);
  await button(ann.page, 'Log out').click();
  await ssoButton(ann.page).waitFor();
  const [{ id }] = await keycloak.admin<[{ id: string }]>('GET', '/company/users?username=ann');
  t.same(await keycloak.admin('GET', `/company/users/${id}/sessions`), [], 'she is logged out at Keycloak');

  t.has(await shoal('settings reset sso'), { code: 0 });
  t.has(await shoal('revision restore 1'), { code: 0 });
  t.match(await shoal('settings keycloak'), { code: 2, text: '--service id --realm company' });
  t.has(await shoal('settings keycloak --realm company --admin-group /sales/shoal-admins'), { code: 0 });
  await controller.parts.secrets.set('id-console-client', 'another-secret', {
    name: 'root',
    role: 'admin',
    door: 'grpc',
  });
  await writeFile(join(home, 'id.yaml'), (await controller.parts.revisions.record(4)).spec);
  t.has(await shoal('apply id.yaml'), { code: 0 });
  await provide();
  const bob = await logIn(browser, url, 'bob');
  await button(bob.page, 'sso:bob').waitFor();
  t.has(await userOf(bob.page), { role: 'admin' }, 'set up by command, and with a new secret');
  await Promise.all([page, ann.page, bob.page].map((one) => one.context().close()));
}

t.test('single sign-on with Keycloak', { skip: needs('chromium') }, async (t) => {
  t.testdir();
  const keycloak = await startKeycloak(t, hosts.keycloak);
  await keycloak.admin('POST', '', realm);
  const { token } = await keycloak.admin<{ token: string }>('POST', '/staff/clients-initial-access', {
    count: 1,
  });
  const url = await runController(t, keycloak, hosts.configured);
  const registered = await runController(t, keycloak, hosts.registered, token);
  const browser = await launchBrowser(t);

  await t.test("the cluster's Keycloak needs one button, or one command", (t) =>
    oneButton(t, keycloak, browser),
  );

  for (const [client, address] of Object.entries({ configured: url, registered })) {
    await t.test(`login, role and logout with a ${client} client`, async (t) => {
      const { page, context, problems } = await logIn(browser, `${address}/nodes?from=mail`, 'ann');
      await button(page, 'sso:ann').click();
      t.equal(page.url(), `${address}/nodes?from=mail`);
      t.has(await userOf(page), { name: 'sso:ann', role: 'admin' });
      await button(page, 'Log out').click();
      await page.waitForURL(`${address}/`);
      await ssoButton(page).waitFor();
      t.equal(await userOf(page), null);
      t.same(await keycloak.admin('GET', `/staff/users/${idOf('ann')}/sessions`), [], 'also at Keycloak');
      t.same(
        problems.filter((problem) => !problem.includes(keycloak.url)),
        [],
      );
      await context.close();
    });
  }

  await t.test('a person without a role is told why they are kept out', async (t) => {
    const { page, context } = await logIn(browser, url, 'guest');
    await page.getByText('Your account has no role in Shoal').waitFor();
    t.equal(await userOf(page), null);
    await checkLooks(t, page, 'sso-no-role');
    await context.close();
  });

  const chloe = await logIn(browser, url, 'chloé');

  await t.test('changes at Keycloak reach browsers, the command line and open streams', async (t) => {
    const home = t.testdir();
    const login = onLaptop(t, home, `login ${url}`);
    const bob = await logIn(browser, `${url}/cli-login?code=${await login.printed(loginCode)}`, 'bob');
    await button(bob.page, 'Approve').click();
    t.match(await login.ended, { code: 0, text: 'sso:bob' });
    const following = onLaptop(t, home, 'events --follow');
    const ann = await logIn(browser, url, 'ann');
    await button(ann.page, 'sso:ann').waitFor();
    await following.printed(/sso:bob logged in/);

    const adminRole = await keycloak.admin('GET', '/staff/roles/shoal-admin');
    const changedAt = performance.now();
    await Promise.all([
      keycloak.admin('DELETE', `/staff/users/${idOf('ann')}/role-mappings/realm`, [adminRole]),
      keycloak.admin('DELETE', `/staff/users/${idOf('chloé')}/role-mappings/realm`, [adminRole]),
      keycloak.admin('DELETE', `/staff/users/${idOf('bob')}`),
    ]);
    const gets = ({ page }: Watched, role?: string) =>
      until(`the role ${role}`, async () => (await userOf(page))?.role === role, { intervalMs: 500 });
    const effects = {
      'role removed: requests refused': gets(ann),
      'role removed: the open console shows the login page': heading(ann.page, 'Log in to Shoal').waitFor(),
      'user removed: requests refused': gets(bob),
      'user removed: the stream of the command line ends': following.ended,
      'admin demoted to operator': gets(chloe, 'operator'),
    };
    const timed = Object.entries(effects).map(async ([what, effect]) => {
      await effect;
      t.comment(`${what} after ${((performance.now() - changedAt) / 1000).toFixed(1)} s`);
    });
    await Promise.all(timed);
    t.has(await userOf(chloe.page), { name: 'sso:chloé', scope: { sites: ['berlin'] } });
    t.match(await onLaptop(t, home, 'status').ended, { code: 3, text: 'shoal login' });
  });

  await t.test('with Keycloak killed, local users log in and sessions continue', async (t) => {
    keycloak.kill();
    const { page } = await openPage(browser);
    await page.goto(`${url}/nodes`);
    await ssoButton(page).click();
    await page.getByText('The identity provider can’t be reached').waitFor();
    await page.getByLabel('User name').fill('root');
    await page.getByLabel('Password', { exact: true }).fill(password);
    await button(page, /^Log in$/).click();
    await button(page, 'root').waitFor();
    t.match(
      await page.getByText('Single sign-on has been failing').first().textContent(),
      'Local users can still log in',
    );
    t.has(await userOf(chloe.page), { role: 'operator' });
  });
});
