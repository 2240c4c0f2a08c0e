import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import type { Page } from 'playwright-core';
import { test } from 'tap';
import { parse } from 'yaml';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button, password } from './story.js';

const network = await ownNetwork('127.177');
const url = `http://${network}.1:9897`;
const admin = { path: '/admin', backend: 'wiki', passwords: { ops: { secret: 'ops' } } };

function specOf(site: object): string {
  const backends = { wiki: { servers: [{ address: `${network}.9:8091` }] } };
  const sites = [{ hosts: ['wiki.example'], backend: 'wiki', readTimeout: '10s', ...site }];
  const edge = {
    blueprint: 'haproxy',
    nodes: ['node-1'],
    params: { listenOn: 'node', listenPort: 8090, backends, sites },
  };
  const rollout = { gate: { observe: '0s' } };
  return JSON.stringify({ cluster: 'demo', create: { secrets: ['ops'] }, services: { edge }, rollout });
}

const siteOn = (page: Page) => page.getByRole('group', { name: 'Virtual host 1', exact: true });

test("a form keeps another's edit, and asks before a rule goes", {
  skip: needs('chromium', 'nginx', 'haproxy'),
}, async (t) => {
  const cwd = await temporaryDirectory(t);
  const { welcome } = await startDemo(t, cwd, network);
  const apply = async (site: object) => {
    await writeFile(join(cwd, 'edge.yaml'), specOf(site));
    t.match(await shoal(cwd, 'apply', 'edge.yaml', '--yes'), { code: 0 });
  };
  const storedSite = async () =>
    parse((await shoal(cwd, 'revision', 'show')).stdout).services.edge.params.sites[0];
  await apply({});
  const { page, problems } = await openPage(await launchBrowser(t));
  await page.goto(/First run: +(\S+)/.exec(welcome)?.[1] ?? '');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await button(page, 'Create administrator').click();
  await page.getByRole('banner').getByRole('link', { name: 'Services', exact: true }).waitFor();
  const applyButton = page.locator('button[aria-disabled="false"]', { hasText: /^Apply$/ });

  await t.test('both edits are applied, and the user decides a conflict', async (t) => {
    await page.goto(`${url}/services/edge/settings`);
    await button(page, 'Add a rule to Virtual host 1').click();
    await button(page, 'Compress').click();
    await siteOn(page).getByLabel('Read timeout', { exact: true }).fill('20s');
    await apply({ routes: [admin], readTimeout: '30s' });
    await button(page, 'Review…').click();
    await button(page, 'Continue with the newest revision').click();
    await page.getByText('Someone else has also changed Virtual hosts 1 › Read timeout.').waitFor();
    await checkLooks(t, page, 'form-conflict');
    await button(page, 'Use mine').click();
    await button(page, 'Review…').click();
    await applyButton.click();
    await page.getByText('Revision 4').first().waitFor();
    await shoal(cwd, 'rollout', 'watch');
    t.hasStrict(await storedSite(), { compress: true, readTimeout: '20s', routes: [admin] });
  });

  await t.test('losing a password needs a confirmation', async (t) => {
    await page.goto(`${url}/services/edge/settings`);
    await button(page, 'Remove Route 1').click();
    await button(page, 'Review…').click();
    await page.getByText('On edge, wiki.example/admin loses the password check.').waitFor();
    await page.getByLabel('Apply anyway').check();
    await applyButton.waitFor();
    await page.getByLabel('Apply anyway').uncheck();
    t.equal(await applyButton.count(), 0);
    await checkLooks(t, page, 'lost-rule');
  });

  await t.test('a restore names the rules that it removes', async (t) => {
    await page.goto(`${url}/revisions/2`);
    await page.getByRole('button', { name: /^Restore/ }).click();
    await t.resolves(page.getByText('On edge, wiki.example/admin loses the password check.').waitFor());
    await checkLooks(t, page, 'lost-rule-restore');
  });
  t.same(
    problems.filter((text) => !text.includes('409')),
    [],
  );
});
