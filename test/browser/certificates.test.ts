import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { TestAuthority } from '@shoal/controller/testing/openssl';
import { type Pebble, startPebble } from '@shoal/controller/testing/pebble';
import type { Locator, Page } from 'playwright-core';
import root, { type Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, heading, logInFirst, post, runStory, type Story, section } from './story.js';
import { region, table } from './visit.js';

const directory = mkdtempSync(join(tmpdir(), 'shoal-certificates-'));
root.teardown(() => rmSync(directory, { recursive: true, force: true }));
const command = join(directory, 'hook');
const skip = needs('chromium', 'openssl', 'pebble', 'curl');
let authority: TestAuthority;
let pebble: Pebble;

if (skip) root.pass('certificates in the console', { skip });
else {
  authority = new TestAuthority(directory);
  pebble = await startPebble(root);
  await pebble.writeHook(command);
  runStory(
    'certificates in the console',
    [
      ['files are imported, after an error that names what is missing', imported],
      ['an ACME order is corrected, followed, renewed and restored', ordered],
      ['the list shows expiry and use, and a notice leads to the certificate', listed],
      ['a certificate that was added or replaced elsewhere stays', outdated],
      ['a certificate in use is removed only after a confirmation', removed],
      ['exactly the keys that Chromium refuses get a warning', warned],
    ],
    logInFirst,
    { settings: { acme: { dnsProviders: [{ name: 'zone', command, resolvers: [pebble.dnsServer] }] } } },
  );
}

const press = (dialog: Locator, name: string) => dialog.getByRole('button', { name, exact: true }).click();

async function add(page: Page, source: string, name: string): Promise<Locator> {
  const dialog = page.getByRole('dialog');
  await goTo(page, 'Certificates');
  await button(page, 'Add certificate…').click();
  await press(dialog, source);
  await dialog.getByLabel('Name', { exact: true }).fill(name);
  return dialog;
}

async function imported(t: Test, { page }: Story): Promise<void> {
  const hosts = Array.from(
    { length: 400 },
    (_, index) => `${'shop'.repeat(index < 2 ? 14 : 1)}-${index}.example`,
  );
  authority.issue('shop', { hosts, days: 5 });
  authority.openssl('pkcs12 -export -in shop.pem -inkey shop.key -out shop.p12 -passout pass:herring');
  await goTo(page, 'Certificates');
  await region(page, 'No certificates yet').waitFor();
  const dialog = await add(page, 'Import files', 'shop');
  await dialog.getByLabel('Files').setInputFiles(join(directory, 'shop.p12'));
  await press(dialog, 'Import');
  await dialog.locator('.field', { hasText: 'Password' }).getByText('p12 is encrypted').waitFor();
  t.equal(
    await dialog.getByRole('alert').textContent(),
    'Nothing was saved. Check the field “Password”Give its password.',
  );
  await checkLooks(t, page, 'certificate-password');
  await dialog.getByLabel('Password').fill('herring');
  await press(dialog, 'Import');
  await dialog
    .getByRole('alert')
    .getByText(/intermediate/)
    .first()
    .waitFor();
  await checkLooks(t, page, 'certificate-import');
  await dialog.getByLabel('Pasted PEM').fill(authority.text('root.pem') + authority.text('intermediate.pem'));
  await press(dialog, 'Import');
  await heading(page, 'shop expiring').waitFor();
  t.equal((await region(page, 'All host names').textContent())?.split('\n').length, 400);
  t.equal(await button(page, 'Renew…').count(), 0, 'Shoal can’t renew it');
  t.equal(await button(page, 'Restore previous…').count(), 0, 'it has no previous version');
}

async function ordered(t: Test, { page }: Story): Promise<void> {
  const dialog = await add(page, 'Order by ACME', 'blog');
  await dialog.getByLabel('Host names').fill('blog.example, *.blog.example');
  await dialog.getByLabel('Certificate authority').selectOption('Another CA');
  await dialog.getByLabel('Directory URL').fill(pebble.directory);
  await dialog.getByLabel('Root certificate').fill(pebble.directoryCa);
  await dialog.locator('summary').click();
  await dialog.getByLabel('DNS provider').fill('zone');
  await checkLooks(t, page, 'certificate-order');
  await press(dialog, 'Order');
  await dialog.getByRole('alert').getByText('change the order and agree to them.').waitFor();
  await press(dialog, 'Change the order');
  await dialog.getByLabel('I agree').check();
  await press(dialog, 'Order');
  await dialog.getByText('The certificate was issued.').waitFor();
  t.match(await dialog.getByRole('log').textContent(), /Contacting the CA.*Stored the certificate/s);
  await press(dialog, 'Close');
  await region(page, 'Renewal').getByText('DNS-01 with zone').waitFor();
  const serial = await region(page, 'Chain').locator('code').first().textContent();
  await button(page, 'Renew…').click();
  await press(dialog, 'Renew');
  await dialog.getByText('The certificate was issued.').waitFor();
  await press(dialog, 'Close');
  const first = region(page, 'Chain').getByText(serial ?? '');
  await first.waitFor({ state: 'detached' });
  await button(page, 'Restore previous…').click();
  await press(dialog, 'Restore');
  await first.waitFor();
}

async function listed(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const dialog = await add(page, 'Cluster CA', 'inner');
  await dialog.getByLabel('Host names').fill('api.internal');
  await press(dialog, 'Issue');
  await heading(page, 'inner unused').waitFor();
  await cluster.join('node-1', (await post<{ token: string }>(story, '/tokens', { uses: 1 })).token);
  const web = '{ blueprint: gateway, nodes: all, params: { body: { certificate: shop } } }';
  await goTo(page, 'Nodes');
  await page.locator('tr[data-node="node-1"]').getByText('connected').waitFor();
  await post(story, '/spec/apply', {
    spec: `cluster: harbor\nservices: { web: ${web} }\nrollout: { gate: { observe: 0s } }`,
  });
  await goTo(page, 'Certificates');
  await page
    .getByRole('row', { name: /^shop expiring .* and 398 more Imported .* web on 1 node$/ })
    .waitFor();
  await page.getByRole('row', { name: /^inner unused api\.internal Cluster CA/ }).waitFor();
  await checkLooks(t, page, 'certificates');
  await goTo(page, 'Activity');
  await page.getByRole('main').locator('a[href="/certificates/shop"]').first().click();
  await table(page, 'The certificate on each node').getByText('up to date').waitFor();
  await checkLooks(t, page, 'certificate');
}

async function outdated(t: Test, story: Story): Promise<void> {
  const { page } = story;
  const issue = (host: string) => post(story, '/certificates/mail/issue', { hosts: [host] });
  const dialog = await add(page, 'Cluster CA', 'mail');
  await dialog.getByLabel('Host names').fill('mine.internal');
  await issue('theirs.internal');
  await page.locator('td', { hasText: 'theirs.internal' }).waitFor();
  await press(dialog, 'Issue');
  await dialog.getByText('The certificate mail was added meanwhile').waitFor();
  await press(dialog, 'Show the current state');
  await section(page, 'mail').click();
  await button(page, 'Remove…').click();
  await issue('newer.internal');
  await page.getByText('newer.internal').first().waitFor();
  await press(dialog, 'Remove');
  await dialog.getByText('The certificate mail was changed meanwhile').waitFor();
  await checkLooks(t, page, 'certificate-outdated');
  await press(dialog, 'Show the current state');
  await goTo(page, 'Certificates');
  await section(page, 'shop').click();
  await heading(page, 'shop expiring').waitFor();
}

async function removed(t: Test, { page }: Story): Promise<void> {
  const dialog = page.getByRole('dialog');
  await button(page, 'Remove…').click();
  t.ok(await dialog.getByRole('button', { name: 'Remove' }).isDisabled(), 'it is in use');
  await dialog.getByLabel('Remove it anyway: it is used by web').check();
  await press(dialog, 'Remove');
  await section(page, 'inner').waitFor();
  t.equal(await table(page, 'Certificates by name').getByRole('link', { name: 'shop' }).count(), 0);
}

async function warned(t: Test, story: Story): Promise<void> {
  const { page, context } = story;
  const visitor = await context.browser()?.newPage({ ignoreHTTPSErrors: true });
  t.teardown(() => visitor?.close());
  const curves = ['P-256', 'P-384', 'P-521'].map((curve) => `ec -pkeyopt ec_paramgen_curve:${curve}`);
  for (const [index, key] of ['rsa:2048', ...curves, 'rsa-pss', 'ed448', 'ed25519'].entries()) {
    const name = `key-${index}`;
    const files = authority.issue(name, { key: `-newkey ${key}` });
    const { warning } = await post<{ warning?: string }>(story, `/certificates/${name}`, { files });
    const pair = { cert: authority.text(`${name}.pem`), key: authority.text(`${name}.key`) };
    const server = createServer(pair, (_, response) => response.end('served'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const failure = await visitor?.goto(url).then(() => undefined, String);
    server.close().closeAllConnections();
    t.equal(warning !== undefined, /ERR_SSL_/.test(failure ?? ''), `${key}: ${failure ?? 'served'}`);
  }
  await goTo(page, 'Certificates');
  await page.getByRole('link', { name: 'key-6' }).click();
  await page.getByText('Browsers refuse its key, Ed25519.').waitFor();
  await checkLooks(t, page, 'certificate-warning');
}
