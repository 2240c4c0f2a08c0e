import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button, heading, logInFirst, password, post, runStory, type Story } from './story.js';

const name = 'Søren.山田';
/** The browser of the invited person. */
let guest: Page;

runStory(
  'users in the console',
  [
    ['an invited person sets a password, once', invite],
    ['they end a session and change their password', account],
    ['services are chosen, and a stored name with a space stays one name', choice],
    ['an admin changes, resets, disables and removes them', manage],
  ],
  logInFirst,
);

const dialog = (page: Page) => page.getByRole('dialog');
const submit = (page: Page) => dialog(page).locator('[type=submit]').click();
const userRow = (page: Page) => page.getByRole('row', { name });

async function invite(t: Test, { page, context, cluster }: Story): Promise<void> {
  await page.goto(`${cluster.url}/users`);
  await button(page, 'Invite user').click();
  await page.getByLabel('User name').fill(name);
  await dialog(page).getByLabel('Role').selectOption('operator');
  await dialog(page).getByLabel('Locations').selectOption('chosen');
  t.ok(await button(page, 'Create link').isDisabled(), 'an empty choice never means all');
  await page.getByText('Add a location that doesn’t exist yet').click();
  for (const site of ['lisbon', 'porto']) {
    await page.getByLabel('Future location').fill(site);
    await page.keyboard.press('Enter');
    await page.getByRole('checkbox', { name: `${site} (doesn’t exist)`, checked: true }).waitFor();
  }
  await checkLooks(t, page, 'user-invite');
  await submit(page);
  const link = (await page.getByLabel('One-time link').textContent()) ?? '';
  await button(page, 'Done').click();
  await userRow(page).getByText('locations lisbon, porto').waitFor();
  await checkLooks(t, page, 'users');

  const browser = context.browser();
  if (browser === null) throw new Error('no browser');
  guest = (await openPage(browser)).page;
  await guest.goto(link.slice(0, -1));
  await guest.getByText('or is incomplete').waitFor();
  await guest.goto(link);
  await guest.getByLabel('Password', { exact: true }).fill('Password1234');
  await guest.getByText('The password is too common').waitFor();
  await guest.getByLabel('Password', { exact: true }).fill(password);
  await guest.getByLabel('Repeat password').fill(password);
  await checkLooks(t, guest, 'invitation');
  await button(guest, 'Set password').click();
  await button(guest, 'Continue to login').click();
  await guest.getByLabel('User name').fill(name.toUpperCase());
  await guest.getByLabel('Password').fill(password);
  await button(guest, 'Log in').click();
  await button(guest, name).waitFor();
  await page.goto(link);
  await page.getByText('This link was already used').waitFor();
}

async function account(t: Test, { cluster }: Story): Promise<void> {
  const logIn = (typed: string) =>
    fetch(`${cluster.url}/api/v1/login`, {
      method: 'POST',
      headers: {
        'content-type': 'application/json',
        'x-shoal-csrf': '1',
        'user-agent': 'Mozilla/5.0 (Windows NT 10.0) Firefox/140.0',
      },
      body: JSON.stringify({ name, password: typed }),
    });
  await logIn(password);
  await guest.goto(`${cluster.url}/api-tokens`);
  await guest.getByText('This page needs the role admin').waitFor();
  t.equal(await button(guest, /^Create/).count(), 0);
  await checkLooks(t, guest, 'closed-page');
  await button(guest, name).click();
  await button(guest, 'Your account').click();
  const other = guest.getByRole('row', { name: 'Firefox on Windows' });
  await other.waitFor();
  await checkLooks(t, guest, 'account');
  await other.getByRole('button').click();
  await dialog(guest).getByLabel('Your password').fill('wrong');
  await submit(guest);
  await dialog(guest).getByText('Wrong password').waitFor();
  await dialog(guest).getByLabel('Your password').fill(password);
  await submit(guest);
  await other.waitFor({ state: 'detached' });

  await button(guest, 'Change password').click();
  await guest.getByLabel('Current password').fill(password);
  for (const label of ['New password', 'Repeat password'])
    await guest.getByLabel(label).fill('nine sprats in a tin');
  await guest.getByText('Strength:').waitFor();
  await checkLooks(t, guest, 'account-password');
  await submit(guest);
  await guest.getByText('Your password was changed').waitFor();
  t.equal((await logIn('nine sprats in a tin')).status, 200);
}

async function choice(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const long = 'maria.fernanda.de.albuquerque.e.vasconcelos@branch.example.com';
  const spec = 'cluster: harbor\nservices:\n  shop: { blueprint: nginx, nodes: { labels: [none] } }\n';
  await post(story, '/spec/apply', { spec });
  await post(story, '/users', { name: long, role: 'viewer', scope: { services: ['shop blog'] } });
  await page.goto(`${cluster.url}/users`);
  const row = page.getByRole('row', { name: long });
  await button(page, `Change role of ${long}`).click();
  await dialog(page).getByLabel('Role').selectOption('operator');
  await submit(page);
  await row.getByRole('cell', { name: 'operator', exact: true }).waitFor();
  t.match(await row.textContent(), 'service shop blog');
  const tops = await row
    .getByRole('button')
    .evaluateAll((all) => all.map((one) => one.getBoundingClientRect().top));
  t.equal(new Set(tops).size, 1, 'a long name leaves the buttons side by side');
  await checkLooks(t, page, 'users-long-name');

  await button(page, `Change role of ${long}`).click();
  await page.getByRole('checkbox', { name: 'shop blog (doesn’t exist)' }).uncheck();
  t.ok(await button(page, 'Save').isDisabled());
  await page.getByRole('checkbox', { name: 'shop', exact: true }).check();
  await page.getByText('Add a service that doesn’t exist yet').click();
  await page.getByLabel('Future service').fill('Blog');
  await page.getByText('A service’s name has lowercase letters').waitFor();
  t.ok(await button(page, 'Add service').isDisabled());
  await page.getByLabel('Future service').fill('blog');
  await button(page, 'Add service').click();
  await checkLooks(t, page, 'user-scope');
  await submit(page);
  await row.getByText('services blog, shop').waitFor();
}

async function manage(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const choose = async (user: string, action: RegExp) => {
    await button(page, `Manage ${user}`).click();
    await page.getByRole('radio', { name: action }).check();
    await submit(page);
  };
  await page.goto(`${cluster.url}/users`);
  await choose('admin', /^Remove/);
  await page.getByText('is the last admin').waitFor();
  await checkLooks(t, page, 'user-manage');
  await button(page, 'Cancel').click();
  await button(page, `Change role of ${name}`).click();
  await post(story, `/users/${encodeURIComponent(name)}/role`, {
    role: 'viewer',
    scope: { services: ['shop'] },
  });
  // The list follows by itself, but the open form keeps its base.
  await page.locator('td', { hasText: 'service shop' }).waitFor();
  await submit(page);
  await dialog(page).getByText('has become viewer').waitFor();
  await checkLooks(t, page, 'user-conflict');
  await button(page, 'Show the current state').click();
  await userRow(page).getByText('service shop').waitFor();
  await button(page, `Change role of ${name}`).click();
  await dialog(page).getByLabel('Services').selectOption('all');
  await dialog(page).getByLabel('Locations').selectOption('all');
  await submit(page);
  await userRow(page).getByText('whole cluster').waitFor();
  await choose(name, /^Reset password/);
  await button(page, 'Done').click();
  await guest.reload();
  await heading(guest, 'Log in to Shoal').waitFor();
  await choose(name, /^Disable/);
  await userRow(page).getByText('disabled').waitFor();
  await choose(name, /^Remove/);
  await userRow(page).waitFor({ state: 'detached' });
}
