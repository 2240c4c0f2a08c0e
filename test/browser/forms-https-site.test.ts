import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { text } from 'node:stream/consumers';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import type { Locator, Page } from 'playwright-core';
import { type Test, test } from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';
import { launchBrowser, openPage } from './browser.js';
import { launchFirefox } from './firefox.js';
import { type Hands, mouse } from './hands.js';
import { checkLooks } from './looks.js';
import { button, password, section } from './story.js';

const network = await ownNetwork('127.176');
const url = `http://${network}.1:9897`;

function keyboard(page: Page): Hands {
  const reach = async (control: Locator) => {
    await control.waitFor();
    for (let tabs = 0; (await control.and(page.locator(':focus')).count()) === 0; tabs += 1) {
      if (tabs === 60) throw new Error(`Tab doesn't reach ${control}`);
      await page.keyboard.press('Tab');
    }
  };
  return {
    async press(control) {
      await reach(control);
      await page.keyboard.press('Enter');
    },
    async type(field, value) {
      await reach(field);
      await page.keyboard.press('Control+a');
      await page.keyboard.type(value);
    },
  };
}

/** Goes from the first page to the site's HTTPS addresses. `look` gets each page on the way. */
async function addSite(
  page: Page,
  hands: Hands,
  name: string,
  look: (step: string) => Promise<void> = async () => {},
): Promise<string[]> {
  await hands.press(page.getByRole('banner').getByRole('link', { name: 'Services', exact: true }));
  await hands.press(section(page, 'Add a service'));
  await section(page, 'HTTPS site').waitFor();
  await look('catalog');
  await hands.press(section(page, 'HTTPS site'));
  await hands.type(page.getByLabel('Name', { exact: true }), name);
  await hands.type(page.getByLabel('Host name'), `${name}.example`);
  await page.getByRole('region', { name: 'YAML' }).getByText(`${name}.example`).first().waitFor();
  await look('form');
  await hands.press(button(page, 'Review…'));
  await page.getByText('3 of 3 nodes checked, no problems found').waitFor();
  await look('review');
  await hands.press(page.getByRole('button', { name: 'Apply', exact: true }));
  await page.getByText('shop-lb is ready at').waitFor({ timeout: 240_000 });
  await look('ready');
  return page.getByRole('link', { name: /^https:/ }).allTextContents();
}

/** Trusts only `ca`. No DNS knows the site's name, so that one goes to the first node. */
async function ask(address: string, ca: string): Promise<string> {
  const { host, port } = new URL(address);
  const request = get({ host: `${network}.1`, port, ca, headers: { host }, agent: false });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return `${response.statusCode} ${await text(response)}`;
}

test('the recipe HTTPS site on the demo', { skip: needs('chromium', 'nginx', 'haproxy') }, async (t) => {
  const cwd = await temporaryDirectory(t);
  const { welcome } = await startDemo(t, cwd, network);
  const { page, problems } = await openPage(await launchBrowser(t));
  await page.goto(/First run: +(\S+)/.exec(welcome)?.[1] ?? '');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await button(page, 'Create administrator').click();
  const checkAnswers = async (t: Test, name: string, addresses: readonly string[]) => {
    const { stdout: ca } = await shoal(cwd, 'certificate', 'ca');
    const hosts = addresses.map((address) => new URL(address).hostname);
    t.same(hosts, [`${name}.example`]);
    for (const address of addresses) t.equal(await ask(address, ca), `200 ${name} is running.`, address);
  };

  await t.test('it takes at most 10 clicks and 3 typed fields, and its address answers', async (t) => {
    const count = { clicks: 0, fields: 0 };
    const addresses = await addSite(page, mouse(count), 'shop', (step) =>
      checkLooks(t, page, `recipe-${step}`),
    );
    t.comment(`${count.clicks} clicks, ${count.fields} typed fields`);
    t.ok(count.clicks <= 10 && count.fields <= 3);
    await checkAnswers(t, 'shop', addresses);
  });

  await t.test('a second site is added with the keyboard alone', async (t) => {
    await page.goto(url);
    await checkAnswers(t, 'blog', await addSite(page, keyboard(page), 'blog'));
  });

  await t.test('a site on the port of a load balancer joins it, and needs a host name', async (t) => {
    await page.goto(`${url}/catalog?recipe=https-site`);
    await page.getByLabel('Name', { exact: true }).fill('docs');
    await page.getByLabel('Load balancer').selectOption('new');
    await page.getByLabel('HTTPS port').fill('8443');
    await button(page, 'Review…').click();
    await page.getByText('Enter a host name to share shop-lb').waitFor();
    await checkLooks(t, page, 'recipe-joining');
    await page.locator('[aria-invalid="true"]:focus').fill('shop.example');
    await page.getByText('Host name "shop.example" is already used').waitFor();
    await page.getByLabel('Host name').fill('docs.example');
    await button(page, 'Review…').click();
    await page.getByText('3 of 3 nodes checked, no problems found').waitFor();
    await page.getByRole('button', { name: 'Apply', exact: true }).click();
    await page.getByText('shop-lb is ready at').waitFor({ timeout: 240_000 });
    t.same(await page.getByRole('link', { name: /^https?:/ }).allTextContents(), [
      'https://docs.example:8443',
    ]);
    const { stdout: ca } = await shoal(cwd, 'certificate', 'ca');
    for (const name of ['shop', 'docs'])
      t.equal(await ask(`https://${name}.example:8443`, ca), `200 ${name} is running.`);
  });

  await t.test('a site is added in Firefox', { skip: needs('firefox-esr') }, async (t) => {
    const other = await openPage(await launchFirefox(t));
    await other.page.goto(url);
    await other.page.getByLabel('User name').fill('admin');
    await other.page.getByLabel('Password', { exact: true }).fill(password);
    await button(other.page, 'Log in').click();
    await checkAnswers(t, 'wiki', await addSite(other.page, mouse(), 'wiki'));
    t.same(other.problems, [], 'Firefox reports no problems');
  });
  t.same(problems, [], 'the browser reports no problems');
});
