import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, logInFirst, post, runStory, type Story, section } from './story.js';

const markup = '<img src=x onerror=alert(1)>';

runStory(
  'the controller plans what recipes make',
  [
    ['a site shows its mistakes at their fields, and takes a stored certificate', site],
    ['an API gateway needs an address and a path', gateway],
    ["an application gets the password that was typed, and doesn't replace a stored one", application],
    ['an identity cluster has optional parts, and can use an external load balancer', identity],
  ],
  async (story) => {
    await logInFirst(story);
    const { token } = await post<{ token: string }>(story, '/tokens', { uses: 1 });
    await story.cluster.join('node-1', token);
    await story.page.goto(`${story.cluster.url}/nodes`);
    await story.page.locator('tr[data-node="node-1"]').getByText('connected').waitFor();
    await post(story, '/certificates/shop/issue', { hosts: ['shop.example'] });
  },
);

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const wrongFields = (page: Page) => page.locator('.field:has([aria-invalid="true"])').allInnerTexts();

async function open({ page, cluster }: Story, title: string): Promise<void> {
  await page.goto(`${cluster.url}/catalog`);
  await section(page, title).click();
  await button(page, 'More settings').click();
}

async function refused(page: Page): Promise<string[]> {
  await button(page, 'Review…').click();
  await page.locator('[aria-invalid="true"]:focus').waitFor();
  return wrongFields(page);
}

/** The changed YAML, once the controller has made its plan. */
async function planned(page: Page, port: string): Promise<string> {
  await button(page, 'Review…').click();
  await page.getByText(port).waitFor();
  return (await page.getByRole('region', { name: 'YAML' }).textContent()) ?? '';
}

async function site(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await open(story, 'HTTPS site');
  await field(page, 'Host name').fill(markup);
  await field(page, 'Directory').fill('www');
  await field(page, 'HTTPS port').fill('high');
  t.match(await refused(page), [/^Host name.*host name.*<img/s, /^Directory/, /^HTTPS port.*Expected/s]);
  t.equal(await page.locator('main img').count(), 0);
  await field(page, 'Host name').fill('other.example');
  await field(page, 'Directory').fill('/var/www/shop');
  await field(page, 'HTTPS port').fill('8443');
  await field(page, 'Certificate').selectOption('shop');
  t.match(await refused(page), [/^Certificate.*other\.example/s]);
  await field(page, 'Host name').fill('shop.example ');
  const yaml = await planned(page, 'site-lb opens port 8443 (https).');
  t.match(yaml, /root: \/var\/www\/shop.*certificate: shop/s);
  t.notMatch(yaml, 'create:');
}

async function gateway(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await open(story, 'API gateway');
  t.match(await refused(page), [/^Address of your API.*required/s, /^First endpoint.*required/s]);
  await field(page, 'Address of your API').fill(story.cluster.url);
  await field(page, 'First endpoint').fill('/users/{id}');
  t.match(await planned(page, 'api-lb opens port 8443 (https).'), /blueprint: krakend.*\/users\/\{id\}/s);
}

async function application(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/secrets/my-feeds-admin-password', { value: 'of a colleague' });
  await open(story, 'Application with a database');
  await field(page, 'Name').fill('my-feeds');
  await field(page, 'Program').selectOption('url');
  await field(page, 'Download URL').fill(`${cluster.url}/feeds`);
  await field(page, 'SHA-256').fill('ab'.repeat(32));
  await field(page, 'Administrator’s password').fill('only I know this');
  await field(page, 'Variables').fill('create an admin');
  t.match(await refused(page), [/^Variables/]);
  await checkLooks(t, page, 'recipe-application');
  await field(page, 'Variables').fill('CREATE_ADMIN=1\n');
  const yaml = await planned(page, 'my-feeds-db opens port 5432');
  t.match(yaml, /database: my_feeds.*secret: my-feeds-admin-password-2.*CREATE_ADMIN: "1"/s);
  t.notMatch(yaml, 'only I know this');
  t.same(await page.getByText('with a random value').locator('..').allInnerTexts(), [
    'Secret my-feeds-db-password with a random value',
  ]);
}

async function identity(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await open(story, 'Identity cluster');
  t.match(await refused(page), [/^Host name.*required/s]);
  await field(page, 'Host name').fill('id.example');
  await field(page, 'Administrators’ networks').fill('office');
  t.match(await refused(page), [/^Administrators’ networks.*203\.0\.113\.0\/24/s]);
  await checkLooks(t, page, 'recipe-identity-networks');
  for (const part of [/^An external/, /^Users come from/, /^Add a cache/, /^Choose Keycloak/])
    await page.getByRole('checkbox', { name: part }).check();
  await field(page, 'Its addresses').fill('balancer');
  await field(page, 'Realm').fill(markup);
  await field(page, 'Suffix').fill('example.org');
  await field(page, 'Shared folders').fill('uploads');
  await field(page, 'Version').fill('25');
  t.match(await refused(page), [/^Its addresses/, /^Realm/, /^Suffix/, /^Shared folders/, /^Version/]);
  t.equal(await page.locator('main img').count(), 0);
  await checkLooks(t, page, 'recipe-identity');
  await field(page, 'Its addresses').fill('192.0.2.0/24');
  await field(page, 'Realm').fill('staff');
  await field(page, 'Suffix').fill('o=gluu');
  await field(page, 'Custom schema').fill("objectclass ( 1.3.6.1.4.1.32473.3 NAME 'token' MUST cn )");
  await field(page, 'Shared folders').fill('/srv/uploads\n/srv/metadata');
  await page.getByRole('checkbox', { name: /^Choose Keycloak/ }).uncheck();
  const yaml = await planned(page, 'id-ldap opens port 636');
  const blueprints = [...yaml.matchAll(/blueprint: ([a-z]+)/g)].map(([, name]) => name);
  t.same(blueprints.sort(), ['files', 'keycloak', 'openldap', 'postgresql', 'redis']);
  for (const text of ["NAME 'token'", '192.0.2.0/24', '/srv/metadata']) t.match(yaml, text);
  t.notMatch(yaml, /version:/);
  t.equal(await page.getByText(/^[12] warning/).count(), 1);
  t.equal(await page.getByText("Shoal can't enforce adminNetworks of id").count(), 1);
  t.equal(await page.getByText(/opens port (80|443)\b/).count(), 0);
}
