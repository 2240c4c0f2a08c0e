import { readFile } from 'node:fs/promises';
import type { AuditStatus } from '@shoal/common';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, logInFirst, post, runStory, type Story, section } from './story.js';

runStory(
  'the audit log in the console',
  [
    ['entries are listed, filtered and shown in detail', entries],
    ['scopes are shown, and the calls of a revoked token are listed under its name', rights],
    ['pages are turned, and all of them are downloaded', pages],
    ['the chain is verified, and damage is shown', chain],
  ],
  logInFirst,
);

async function entries(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await post(story, '/secrets/key', { value: 'hunter2hunter2' });
  await t.rejects(post(story, '/tokens', { uses: 'many' }));
  await t.rejects(post(story, `/tokens/${encodeURIComponent('<b>\u202e')}/revoke`, {}));
  await section(page, 'Settings').click();
  await section(page, 'Audit log').click();
  await page.getByRole('row', { name: /^secret.set ok .* admin 127\..* name: key/ }).waitFor();
  await page.getByText(/^[1-9]\d* entries checked/).waitFor();
  await checkLooks(t, page, 'audit');
  await page.getByLabel('Operation').fill('token');
  await page.keyboard.press('Enter');
  await page.getByRole('row', { name: /^secret.set/ }).waitFor({ state: 'detached' });
  await page.getByLabel('Result').selectOption('failed');
  await page.reload();
  await button(page, /^Details/).click();
  t.match(await page.getByRole('dialog').textContent(), /session .*<b>\\u202e.*not_found/s);
  await checkLooks(t, page, 'audit-entry');
  await button(page, 'Close').click();
  await page.getByLabel('Until').fill('2020-01-01T00:00');
  await page.getByText('No matching entries.').waitFor();
}

async function rights(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const name = 'deploys-the-shop-and-the-blog-from-the-build-farm';
  const scope = { sites: ['berlin'], services: ['blog', 'shop'] };
  const { token } = await post<{ token: string }>(story, '/api-tokens', { name, role: 'operator', scope });
  await post(story, `/api-tokens/${name}/revoke`, {});
  await fetch(`${cluster.url}/api/v1/whoami`, { headers: { authorization: `Bearer ${token}` } });
  await page.goto(`${cluster.url}/audit`);
  const created = page.getByRole('row', { name: /^api-token.create/ });
  await created.getByText('role: operator, scope: location berlin; services blog, shop').waitFor();
  const lines = await created
    .getByText('admin', { exact: true })
    .evaluate((one) => one.getClientRects().length);
  t.equal(lines, 1, 'a short name stays on one line');
  await button(page, 'Copy head').waitFor();
  await checkLooks(t, page, 'audit-rights');
  await page.goto(`${cluster.url}/audit?user=token:${name}`);
  await page.getByRole('row', { name: /^authenticate refused .* \(unverified\)/ }).waitFor();
}

async function pages(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  for (let index = 0; index < 50; index += 1)
    await post(story, `/secrets/s${index}`, { value: 'hunter2hunter2' });
  await page.goto(`${cluster.url}/audit?operation=secret&user=admin`);
  await button(page, 'Older').click();
  await page.getByText('name: key').waitFor();
  await button(page, 'Newer').click();
  await page.getByText('name: s49').waitFor();
  const [download] = await Promise.all([page.waitForEvent('download'), button(page, 'Download').click()]);
  const lines = (await readFile(await download.path(), 'utf8')).trimEnd().split('\n');
  t.same(
    lines.map((line) => JSON.parse(line).operation),
    Array(51).fill('secret.set'),
  );
}

async function chain(t: Test, { page }: Story): Promise<void> {
  await button(page, 'Verify now').click();
  await page.getByText(/^1\d\d entries checked/).waitFor();
  await page.getByLabel('Result').selectOption('started');
  const problems = [{ kind: 'changed', from: 3, to: 3, text: 'Entry 3 was changed' }] as const;
  const check = { at: 1, entries: 9, imported: 0, head: '', accepted: 0, problems };
  const json: AuditStatus = { sequence: 9, check, syslog: null };
  await page.route('**/audit/status', (route) => route.fulfill({ json }));
  await button(page, 'Verify now').click();
  await page.getByText('Entry 3 was changed.').waitFor();
  await checkLooks(t, page, 'audit-damaged');
}
