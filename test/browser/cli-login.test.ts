import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { loginCode, onLaptop } from '../laptop.js';
import { checkLooks } from './looks.js';
import { button, logInFirst, password, runStory, type Story, section } from './story.js';

runStory(
  'shoal login is decided in the console',
  [
    ["the console's command prints a code, which is typed and denied", typeAndDeny],
    ['the link survives the login page, and works once', followLink],
  ],
  logInFirst,
);

async function typeAndDeny(t: Test, { page }: Story): Promise<void> {
  await button(page, 'admin').click();
  await section(page, 'Command line').click();
  const command = (await page.getByText('--fingerprint').textContent()) ?? '';
  await checkLooks(t, page, 'cli-login');
  const login = onLaptop(t, t.testdir(), command.replace('shoal ', ''));
  await page.getByLabel('Code', { exact: true }).fill((await login.printed(loginCode)).toLowerCase());
  await button(page, 'Continue').click();
  await button(page, 'Deny').click();
  t.match(await login.ended, { code: 3, text: 'denied in the console' });
}

async function followLink(t: Test, { page, context, cluster }: Story): Promise<void> {
  const home = t.testdir({ browser: '#!/bin/sh\necho "$1" > link\n', link: '' });
  await chmod(join(home, 'browser'), 0o700);
  const login = onLaptop(t, home, `login ${cluster.url}`, { BROWSER: join(home, 'browser') });
  const code = await login.printed(loginCode);
  const link = () => readFile(join(home, 'link'), 'utf8');
  await until('the browser to open', async () => (await link()) !== '');
  await context.clearCookies();
  await page.goto(await link());
  await page.getByLabel('User name').fill('admin');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await button(page, /^Log in$/).click();
  for (const text of [code, /^ann@/, /^127\./]) await page.getByText(text).waitFor();
  await checkLooks(t, page, 'cli-login-approval');
  await button(page, 'Approve').click();
  await page.getByText('return to your terminal').waitFor();
  t.match(await login.ended, { code: 0, text: /Name +admin/ });
  await page.goto(await link());
  await page.getByText('was already used').waitFor();
}
