import { once } from 'node:events';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { SettingsView } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, logInFirst, post, runStory, type Story, section } from './story.js';
import { region, table } from './visit.js';

const markup = '<img src=x onerror=alert(1)>';

runStory(
  'the pages of settings',
  [
    ['a receiver is added, tested, changed and removed', receivers],
    ['alerts are silenced, and that is ended', silences],
    ['a download counts as a backup, and warns until the key is saved', download],
    ['backups are scheduled, and a failure is shown until one succeeds', backups],
    ['a schedule that was changed elsewhere is shown, and not overwritten', outdatedSchedule],
    ['single sign-on is set up, and keeps what the form lacks', singleSignOn],
    ['a signing key is rotated and scheduled, and old public keys are exported', signingKeys],
    ['the gossip key is rotated; controllers and packages are listed', others],
  ],
  logInFirst,
  { settings: { backup: { keep: 5 } } },
);

const press = (page: Page, name: string) =>
  page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
const fill = (page: Page, label: string, text: string) =>
  page.getByRole('dialog').getByLabel(label, { exact: true }).fill(text);

async function submit(page: Page, name = 'Save'): Promise<void> {
  await press(page, name);
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

async function open(page: Page, name: string): Promise<void> {
  await section(page, 'Settings').click();
  await page.getByRole('navigation', { name: 'Settings' }).getByRole('link', { name, exact: true }).click();
}

async function downloaded(page: Page, click: () => Promise<void>): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), click()]);
  return readFile(await download.path(), 'latin1');
}

/** Accepts any message, and has the metadata of an OpenID provider. */
async function startServer(t: Test): Promise<{ url: string; paths: string[] }> {
  const paths: string[] = [];
  const server = createServer((request, response) => {
    paths.push(request.url ?? '');
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ issuer: url, jwks_uri: `${url}/keys` }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, paths };
}

async function receivers(t: Test, { page }: Story): Promise<void> {
  const { url, paths } = await startServer(t);
  await open(page, 'Alerts');
  await button(page, 'Add webhook').click();
  await fill(page, 'Address', 'chat');
  await press(page, 'Save');
  await page.getByRole('dialog').getByRole('alert').getByText('Check the field “Address”').waitFor();
  await page.getByText(/^Expected an address that starts with https.* no user or password$/).waitFor();
  await checkLooks(t, page, 'alerts-mistake');
  await fill(page, 'Address', `${url}/secret-path`);
  await submit(page);
  await button(page, /^Change 127/).click();
  await fill(page, 'Bearer token', 'secret-token');
  await fill(page, 'Name', 'On call');
  await checkLooks(t, page, 'alerts-form');
  await submit(page);
  await button(page, 'Send a test message').click();
  await page.getByText('webhook On call accepted the message').waitFor();
  t.same(paths, ['/secret-path']);
  t.notMatch(await page.content(), /secret-(path|token)/);
  await checkLooks(t, page, 'alerts');
  await button(page, 'Remove On call').click();
  await submit(page, 'Remove');
  await page.getByText('Nobody is notified').waitFor();
  await button(page, 'Change the limits').click();
  await fill(page, 'Share of failed requests', '12 %');
  await submit(page);
  await region(page, 'Limits').getByText('0.12').waitFor();
}

async function silences(t: Test, { page }: Story): Promise<void> {
  await button(page, 'Silence alerts…').click();
  await page.getByLabel('Alert', { exact: true }).selectOption('node-down');
  await fill(page, 'Reason', markup);
  await checkLooks(t, page, 'silence-form');
  await submit(page, 'Silence');
  await table(page, /^Silences/)
    .getByText(markup)
    .waitFor();
  await region(page, 'Alerts and warnings').getByText('admin has silenced node-down everywhere').waitFor();
  await checkLooks(t, page, 'silences');
  await button(page, /^End the silence of node-down/).click();
  await submit(page, 'End');
  await page.getByText(markup).waitFor({ state: 'detached' });
}

async function download(t: Test, { page }: Story): Promise<void> {
  await open(page, 'Backups');
  const controller = region(page, 'Controller');
  await controller.getByText('none yet').waitFor();
  const badge = table(page, 'All data').locator('.tone-bad', { hasText: 'no backup' });
  t.equal(await badge.locator('svg').count(), 1, 'a missing backup has a color and an icon');
  t.match(await downloaded(page, () => button(page, 'Download a backup').click()), /^age-encryption.org/);
  await controller.getByText('none yet').waitFor({ state: 'detached' });
  const warning = controller.getByText('The backup key was never exported');
  await warning.waitFor();
  await checkLooks(t, page, 'backups-key');
  await button(page, /^Save the key/).click();
  t.match(await downloaded(page, () => submit(page, 'Save the key')), /^AGE-SECRET-KEY-/);
  await warning.waitFor({ state: 'detached' });
}

async function failedBackup(t: Test, story: Story): Promise<void> {
  const { page, context, cluster } = story;
  const listed = await context.request.get(`${cluster.url}/api/v1/backups`);
  const { destination } = (await listed.json()) as { destination: string };
  await rm(destination, { recursive: true });
  await writeFile(destination, '');
  await button(page, 'Back up now').click();
  const controller = region(page, 'Controller');
  await controller.getByRole('alert').waitFor();
  await controller.getByText('The last backup failed').waitFor();
  await checkLooks(t, page, 'backups-failed');
  await rm(destination);
  await post(story, '/backups', {});
  await until('the errors to disappear', async () => !/can.t be used/.test(await controller.innerText()));
}

async function backups(t: Test, story: Story): Promise<void> {
  const { page } = story;
  t.match(
    await region(page, 'Schedule').textContent(),
    /data directory.*24h.*lost with the controller’s disk/,
  );
  await button(page, 'Change the schedule').click();
  t.equal(await page.getByLabel('Backups to keep').count(), 0, 'controller.yaml has it');
  await fill(page, 'Interval', 'daily');
  await press(page, 'Save');
  await page
    .locator('.field', { hasText: 'Interval' })
    .getByText(/^Expected .*, or never$/)
    .waitFor();
  await fill(page, 'Interval', '6h');
  await submit(page);
  await table(page, 'Backups').waitFor();
  t.match(await region(page, 'Schedule').textContent(), /6h.*5\s*fixed in controller.yaml/);
  await checkLooks(t, page, 'backups');
  await failedBackup(t, story);
  const { url, paths } = await startServer(t);
  await button(page, 'Change the schedule').click();
  await page.getByLabel('Destination').selectOption('An S3 bucket');
  await fill(page, 'Bucket address', `${url}/bucket`);
  await fill(page, 'Access key ID', 'shoal');
  await fill(page, 'Secret key', 'secret-key');
  await submit(page);
  await until('a backup for the bucket', () => paths.some((path) => path.startsWith('/bucket/shoal-')));
  await button(page, /^Turn off/).click();
  await submit(page, 'Turn off');
  await page.getByText('Backups aren’t scheduled').waitFor();
  await button(page, 'Schedule backups').click();
  await submit(page);
  await button(page, /^Turn off/).waitFor();
}

async function outdatedSchedule(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await post(story, '/settings/backup', { settings: { every: '8h' } });
  await button(page, 'Change the schedule').click();
  await fill(page, 'Interval', '2h');
  await press(page, 'Save');
  await page.getByText('These settings were changed by admin meanwhile').waitFor();
  await checkLooks(t, page, 'backups-outdated');
  await submit(page, 'Show the current state');
  await region(page, 'Schedule').getByText('8h').waitFor();
  await button(page, 'Change the schedule').click();
  await fill(page, 'Interval', '2h');
  await submit(page);
  await region(page, 'Schedule').getByText('2h').waitFor();
}

async function singleSignOn(t: Test, story: Story): Promise<void> {
  const { page, context, cluster } = story;
  const { url } = await startServer(t);
  const scoped = { value: 'berlin', role: 'operator', sites: ['berlin'] };
  const settings = { issuer: url, clientId: 'old', roles: [scoped], gracePeriod: '2h' };
  await post(story, '/settings/sso', { settings });
  await open(page, 'Single sign-on');
  await button(page, 'Change the provider').click();
  await fill(page, 'Client ID', 'shoal');
  await fill(page, 'Client secret', 'client-secret');
  await fill(page, 'Groups of administrators', `admins\n${markup}`);
  await checkLooks(t, page, 'single-sign-on-form');
  await submit(page);
  await region(page, 'Provider').getByText(`admins, ${markup}`).waitFor();
  await checkLooks(t, page, 'single-sign-on');
  const view = (await (
    await context.request.get(`${cluster.url}/api/v1/settings/sso`)
  ).json()) as SettingsView;
  t.has(view.settings, {
    clientId: 'shoal',
    gracePeriod: '2h',
    roles: [{ value: 'admins', role: 'admin' }, { value: markup }, scoped],
  });
  await button(page, /^Turn off/).click();
  await submit(page, 'Turn off');
  await page.getByText('Single sign-on is off').waitFor();
}

async function signingKeys(t: Test, story: Story): Promise<void> {
  const { page } = story;
  const spec =
    'cluster: harbor\nsigningKeys:\n  login: { algorithm: ES256, cacheTime: 1s, tokenLifetime: 1s }\nservices: {}\n';
  await post(story, '/spec/apply', { spec });
  await open(page, 'Signing keys');
  const first = await downloaded(page, () => button(page, 'Export public keys').click());
  await button(page, /^Rotate login/).click();
  await submit(page, 'Rotate');
  t.equal(await downloaded(page, () => button(page, 'Export old public keys').click()), first);
  await button(page, /^Change the interval/).click();
  await fill(page, 'Interval', '30d');
  await press(page, 'Change the interval');
  await page
    .getByRole('dialog')
    .getByRole('button', { name: /^Apply/ })
    .click();
  await page.waitForURL(/rollouts\/2$/);
  await open(page, 'Signing keys');
  await page.getByText('every 30 d').waitFor();
  await checkLooks(t, page, 'signing-keys');
}

async function others(t: Test, { page }: Story): Promise<void> {
  await open(page, 'Gossip keys');
  const before = await table(page, 'Gossip keys').getByRole('rowheader').textContent();
  await button(page, /^Rotate/).click();
  await submit(page, 'Rotate');
  await table(page, 'Gossip keys')
    .getByText(before ?? '')
    .waitFor({ state: 'detached' });
  await checkLooks(t, page, 'gossip-keys');
  await open(page, 'Packages and images');
  await page.getByText('shoal image add').waitFor();
  await checkLooks(t, page, 'packages');
  await open(page, 'Controllers');
  await table(page, 'Controllers').getByText('leader').waitFor();
}
