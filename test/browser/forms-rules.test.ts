import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer, get, type IncomingMessage, type RequestOptions } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import type { Locator } from 'playwright-core';
import { test } from 'tap';
import { shoal, startDemo, temporaryDirectory } from '../demo.js';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button, password, section } from './story.js';

const network = await ownNetwork('127.176');
const url = `http://${network}.1:9897`;
const [office, elsewhere] = [`${network}.20`, `${network}.21`];

const spec = `cluster: demo
services:
  edge:
    blueprint: haproxy
    nodes: [node-1]
    params:
      listenOn: node
      listenPort: 8090
      backends:
        wiki: { servers: [{ address: "${network}.9:8091" }] }
      sites:
        - hosts: [wiki.example]
          backend: wiki
          maintenance: { enabled: false }
          responseHeaders: { X-Powered-By: "" }
rollout: { gate: { observe: 0s } }
`;

async function ask(path: string, options: RequestOptions): Promise<string> {
  const headers = { host: 'wiki.example', 'x-debug': 'on' };
  const request = get({ host: `${network}.1`, port: 8090, path, headers, agent: false, ...options });
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  const body = await text(response);
  return response.statusCode === 200 ? `200 ${body}` : `${response.statusCode}`;
}

const field = (within: Locator, label: string) => within.getByLabel(label, { exact: true });
const press = (within: Locator, name: string) => within.getByRole('button', { name, exact: true }).click();

test('rules are added to a route on the demo', { skip: needs('chromium', 'nginx', 'haproxy') }, async (t) => {
  const wiki = createServer(({ headers }, response) =>
    response.end(`team ${headers['x-team']}, debug ${headers['x-debug']}`),
  ).listen(8091, `${network}.9`);
  t.teardown(() => void wiki.close().closeAllConnections());
  const cwd = await temporaryDirectory(t);
  const { welcome } = await startDemo(t, cwd, network);
  await writeFile(join(cwd, 'edge.yaml'), spec);
  t.match(await shoal(cwd, 'apply', 'edge.yaml', '--yes'), { code: 0 });
  const { page, context, problems } = await openPage(await launchBrowser(t));
  await page.goto(/First run: +(\S+)/.exec(welcome)?.[1] ?? '');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await button(page, 'Create administrator').click();
  await page.getByRole('banner').getByRole('link', { name: 'Services', exact: true }).waitFor();
  const headers = { 'x-shoal-csrf': '1' };
  await context.request.post(`${url}/api/v1/secrets/ops-password`, { headers, data: { value: password } });
  await page.goto(`${url}/services/edge`);
  await section(page, 'Change settings').click();
  const site = page.getByRole('group', { name: 'Virtual host 1', exact: true });
  const route = page.getByRole('group', { name: 'Route 1', exact: true });
  const yaml = page.getByRole('region', { name: 'YAML' });
  const addRule = async (name: string) => {
    await press(route, 'Add a rule to Route 1');
    await press(route, name);
  };

  await t.test('a search finds a setting at any depth', async (t) => {
    const search = page.getByLabel('Find a setting');
    await search.fill('rate limit');
    await search.press('Enter');
    await site.getByRole('button', { name: 'Rate limit', exact: true }).waitFor();
    t.equal(await page.getByLabel('Listen port').count(), 0);
    t.ok(
      await page.getByRole('group', { name: 'Protection', exact: true }).isVisible(),
      'by its description',
    );
    t.ok(
      await site.getByRole('group', { name: 'Hosts', exact: true }).isVisible(),
      'an entry can be recognized',
    );
    await checkLooks(t, page, 'form-search');
    await search.fill('no such thing at all, qq');
    await page.getByText('No setting has these words.').waitFor();
    await search.fill('');
    await page.getByLabel('Listen port').waitFor();
  });

  await t.test('a virtual host shows only the rules that are set', async (t) => {
    await site.waitFor();
    t.same(await site.locator('legend').allTextContents(), [
      'Virtual host 1',
      'Hosts',
      'Response headers',
      'Maintenance',
      'Except',
      'Routes',
    ]);
    await press(site, 'Add to Routes');
    await field(route, 'Path').fill('/admin');
    await field(route, 'Backend').selectOption('wiki');
    await press(route, 'Add a rule to Route 1');
    await checkLooks(t, page, 'rules-offered');
  });

  await t.test('the keyboard adds and removes a rule without losing the focus', async () => {
    await route.getByRole('button', { name: 'HSTS', exact: true }).press('Enter');
    await field(route, 'Days').and(page.locator(':focus')).waitFor();
    await page.keyboard.type('1');
    await page.keyboard.press('Backspace');
    await route.locator('.field:has(:focus)', { hasText: /^Days.*This is required/s }).waitFor();
    await route.getByRole('button', { name: 'Remove HSTS' }).press('Enter');
    await route.locator('button:focus', { hasText: 'Add a rule' }).waitFor();
  });

  await t.test('mistakes appear at their fields', async (t) => {
    await addRule('Allow');
    await field(route, 'Allow 1').fill('office');
    await addRule('Passwords');
    await field(route, 'User name 1').fill('ops');
    await addRule('Request headers');
    await field(route, 'Header 1').fill('X Team');
    await field(route, 'Value 1').fill('ops');
    await button(page, 'Review…').click();
    await page.getByText('Correct 3 mistakes first.').waitFor();
    t.match(await page.locator('.field:has([aria-invalid="true"])').allInnerTexts(), [
      /^Allow 1.*an address or a network/s,
      /^Password 1.*This is required/s,
      /^Header 1.*a header's name/s,
    ]);
    await checkLooks(t, page, 'rules-mistakes');
  });

  await t.test('the balancer enforces them, and the other rules stay as written', async (t) => {
    await field(route, 'Allow 1').fill(office);
    await field(route, 'Password 1').selectOption('ops-password');
    await field(route, 'Header 1').fill('X-Team');
    await field(route, 'Value 1').fill('night-shift');
    await field(route, 'Store X-Team as a secret').check();
    await yaml.getByText('secret: edge-x-team-').waitFor();
    await press(route, 'Add to Request headers');
    await field(route, 'Header 2').fill('X-Debug');
    await yaml.getByText('X-Debug: ""').waitFor();
    await button(page, 'Review…').click();
    await page.getByText(/checked, no problems found/).waitFor();
    await page.getByRole('button', { name: 'Apply', exact: true }).click();
    await page.getByText('edge is ready at').waitFor({ timeout: 240_000 });
    const auth = `ops:${password}`;
    t.equal(await ask('/admin', { localAddress: elsewhere, auth }), '403');
    t.equal(await ask('/admin', { localAddress: office }), '401');
    t.equal(await ask('/admin', { localAddress: office, auth }), '200 team night-shift, debug undefined');
    t.equal(await ask('/', { localAddress: elsewhere }), '200 team undefined, debug on');
    const stored = await context.request.post(`${url}/api/v1/spec/edit`, { headers, data: { edits: [] } });
    t.match(
      ((await stored.json()) as { spec: string }).spec,
      /maintenance: \{ enabled: false \}\n +responseHeaders: \{ X-Powered-By: "" \}/,
    );
  });
  t.same(problems, [], 'the browser reports no problems');
});
