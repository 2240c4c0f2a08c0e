import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { createLogger } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { programFile } from '@shoal/common/testing/program';
import { startController } from '@shoal/controller';
import { TOTP } from 'otpauth';
import type { Page } from 'playwright-core';
import { test } from 'tap';
import { loginCode, onLaptop } from '../laptop.js';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button, heading, password } from './story.js';
import { region } from './visit.js';

async function enterPassword(page: Page, url: string, path = '/account'): Promise<void> {
  await page.context().clearCookies();
  await page.goto(`${url}${path}`);
  await page.getByLabel('User name').fill('anna');
  await page.locator('[type=password][autocomplete=current-password]').fill(password);
  await button(page, 'Log in').click();
}

async function enterCode(page: Page, code: string): Promise<void> {
  await page.getByRole('textbox', { name: 'Code' }).fill(code);
  await button(page, 'Verify').click();
}

async function confirm(page: Page, typed = password): Promise<void> {
  await page.getByLabel('Your password').fill(typed);
  await page.keyboard.press('Enter');
}

test('second factors in the console', { skip: needs('chromium') }, async (t) => {
  // The controller's clock only moves when the test says so.
  let now = Date.now() - 3_600_000;
  const listen = '127.0.0.1:0';
  const controller = await startController({
    config: {
      dataDir: t.testdir({}),
      http: { listen, advertise: ['localhost'] },
      grpc: { listen },
      gossip: { listen },
      secondFactor: { required: true },
    },
    logger: createLogger({ name: 'controller', level: 'silent' }),
    now: () => now,
  });
  t.teardown(() => controller.stop());
  const link = new URL(controller.firstRunUrl ?? '');
  const url = `http://localhost:${link.port}`;
  const { page, context, problems } = await openPage(await launchBrowser(t));
  const devTools = await context.newCDPSession(page);
  await devTools.send('WebAuthn.enable');
  await devTools.send('WebAuthn.addVirtualAuthenticator', {
    options: { protocol: 'ctap2', transport: 'usb' },
  });
  await context.request.post(`http://${controller.addresses.http}/api/v1/first-run`, {
    headers: { 'x-shoal-csrf': '1' },
    data: { token: link.searchParams.get('token'), name: 'anna', password },
  });
  const panel = region(page, 'Second factor');
  const recoveryCodes = page.getByRole('list', { name: 'Recovery codes' }).getByRole('listitem');
  let secret = '';
  const code = (offsetMs = 0) => new TOTP({ secret }).generate({ timestamp: now + offsetMs });

  await t.test('the first login sets up the required factor', async (t) => {
    await enterPassword(page, url);
    await button(page, 'Continue').click();
    secret = (await page.getByText(/^([A-Z2-7]{4} ?){8}$/).textContent()) ?? '';
    await checkLooks(t, page, 'factor-setup');
    await enterCode(page, code(120_000));
    await page.getByText('clock is about 2 minutes ahead').waitFor();
    await enterCode(page, code());
    await button(page, 'I have saved them').waitFor();
    for (const _ of [1, 2, 3]) await page.keyboard.press('Escape');
    await button(page, 'I have saved them').click();
    await panel.getByText('10 recovery codes left').waitFor();
    t.equal(await panel.getByRole('button', { name: 'Remove' }).count(), 0);
  });

  await t.test('shoal login can only be approved after the second factor', async (t) => {
    now += 30_000;
    const login = onLaptop(t, t.testdir(), `login http://${controller.addresses.http}`);
    const data = { code: await login.printed(loginCode) };
    await enterPassword(page, url, `/cli-login?code=${data.code}`);
    await button(page, 'Verify').waitFor();
    const headers = { 'x-shoal-csrf': '1' };
    const early = await context.request.post(`${url}/api/v1/account/cli-login/approve`, { headers, data });
    t.equal(early.status(), 401);
    await enterCode(page, code());
    await button(page, 'Approve').click();
    t.match(await login.ended, { code: 0, text: /Name +anna/ });
    await page.goto(`${url}/account`);
  });

  await t.test('adding a passkey later needs password and code', async (t) => {
    now += 600_000;
    await button(page, 'Add passkey').click();
    await page.getByRole('dialog').getByLabel('Name').fill('<b>鍵</b>');
    await confirm(page, 'not my password');
    await page.getByRole('dialog').getByRole('alert').waitFor();
    await confirm(page);
    await enterCode(page, code());
    await button(page, 'Create passkey').click();
    await button(page, 'Remove <b>鍵</b>').waitFor();
    await checkLooks(t, page, 'factor-panel');
  });

  await t.test('the passkey logs in', async (t) => {
    await enterPassword(page, url);
    await enterCode(page, code());
    await page.getByText('This code was already used').waitFor();
    await checkLooks(t, page, 'factor-login');
    await button(page, 'Use a passkey').click();
    await heading(page, 'Account').waitFor();
    await button(page, 'Remove Authenticator app').click();
    await confirm(page);
    await button(page, 'Add authenticator app').waitFor();
  });

  await t.test('a later password change needs the passkey', async (t) => {
    now += 600_000;
    await button(page, 'Change password').click();
    for (const label of ['Current password', /^New password/, /^Repeat/])
      await page.getByLabel(label).fill(password);
    t.equal(await page.locator('[type=password][autocomplete$=password]').count(), 3);
    await button(page, 'Save').click();
    await button(page, 'Use a passkey').click();
    await page.getByText('Your password was changed').waitFor();
  });

  await t.test("a recovery code logs in where the passkey doesn't work", async (t) => {
    await button(page, 'New recovery codes').click();
    await confirm(page);
    await button(page, 'Use a passkey').click();
    const recovery = (await recoveryCodes.first().textContent()) ?? '';
    await checkLooks(t, page, 'factor-codes');
    await enterPassword(page, `http://${controller.addresses.http}`);
    await page.getByText(`To use passkeys, open the console at ${url}`).waitFor();
    await enterCode(page, recovery);
    await panel.getByText('9 recovery codes left').waitFor();
    t.ok(await button(page, 'Add passkey').isDisabled());
  });

  await t.test("after a reset on the controller's host, a passkey can be the first factor", async (t) => {
    const shoal = (line: string) =>
      promisify(execFile)(process.execPath, [
        programFile(),
        '--credentials',
        controller.credentialsFile,
        ...line.split(' '),
      ]);
    t.match((await shoal('user ls')).stdout, /anna .* two factors/);
    t.match(await shoal('user reset-second-factor anna --yes'), {
      stdout: 'removed the second factor of anna',
      stderr: 'at their next login',
    });
    await enterPassword(page, url);
    await page.getByLabel('Passkey or security key').check();
    await checkLooks(t, page, 'factor-choice');
    for (const name of ['Continue', 'Create passkey', 'I have saved them']) await button(page, name).click();
    await panel.getByText('Passkey, added').waitFor();
  });
  t.same(problems, []);
});
