import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, logInFirst, post, runStory, type Story, section } from './story.js';

const gateway = new URL('../../../examples/blueprints/gateway/', import.meta.url);
const markup = '<img src=x onerror=alert(1)>';

runStory(
  'services are added and changed without the editor',
  [
    ['an uploaded blueprint gets a form, which ends with the address', add],
    ["settings keep comments, and don't overwrite another change", change],
    ['a failed rollout leads back to the form, which has kept its values', failure],
    ['a load balancer has pickers, and shows all its mistakes at once', balancer],
    ['a directory gets its certificate and its password with the revision', directory],
    ['the review names a program that a node lacks', missingProgram],
  ],
  async (story) => {
    await logInFirst(story);
    const { token } = await post<{ token: string }>(story, '/tokens', { uses: 1 });
    await story.cluster.join('node-1', token);
    const read = (path: string) => readFileSync(new URL(path, gateway), 'utf8');
    const definition = read('blueprint.yaml')
      .replace('name: gateway', 'name: shop')
      .replace(/^description: .*/m, `description: Our ${markup}`);
    const templates = readdirSync(new URL('templates', gateway)).map((name) => [
      `templates/${name}`,
      read(`templates/${name}`),
    ]);
    await post(story, '/blueprints', {
      files: { 'blueprint.yaml': definition, ...Object.fromEntries(templates) },
    });
    await post(story, '/certificates/shop/issue', { hosts: ['shop.example'] });
  },
);

const field = (page: Page, label: string) => page.getByLabel(label, { exact: true });
const yaml = (page: Page) => page.getByRole('region', { name: 'YAML' });
const wrongFields = (page: Page) => page.locator('.field:has([aria-invalid="true"])');

async function apply(page: Page): Promise<void> {
  await page.getByText('1 of 1 node checked, no problems found').waitFor();
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  await page.getByText('web is ready at').waitFor();
}

async function add(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Services');
  await section(page, 'Add a service').click();
  await page.getByText(`Our ${markup}`).waitFor();
  await checkLooks(t, page, 'catalog');
  await page.getByRole('link', { name: 'shop', exact: true }).click();
  await field(page, 'Name').fill('web');
  await field(page, 'Runs on').selectOption('Chosen nodes…');
  await field(page, 'node-1').check();
  await field(page, 'Body').fill(markup);
  await yaml(page).getByText(`body: "${markup}"`).waitFor();
  await button(page, 'Review…').click();
  await page.getByText('web starts on node-1.').waitFor();
  await page.getByText('web opens port 8080 (http).').waitFor();
  await checkLooks(t, page, 'service-review');
  await apply(page);
  const address = await page.getByRole('link', { name: /^http:.*:8080/ }).textContent();
  t.equal(await (await fetch(address ?? '')).text(), markup);
  await checkLooks(t, page, 'service-ready');
}

async function change(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const stored = async () => (await post<{ spec: string }>(story, '/spec/edit', { edits: [] })).spec;
  await section(page, 'Show the service').click();
  await section(page, 'Change settings').click();
  t.equal(await field(page, 'Body').inputValue(), markup);
  const other = `# From a colleague\n${await stored()}rollout: { gate: { observe: 0s } }\n`;
  await post(story, '/spec/apply', { spec: other });
  await field(page, 'Body').fill('ahoy');
  await yaml(page).getByText('body: ahoy').waitFor();
  await button(page, 'Review…').click();
  await page.getByText(/^web (reloads|restarts) on node-1\.$/).waitFor();
  await apply(page);
  t.equal(await stored(), other.replace(`"${markup}"`, 'ahoy'));
  t.equal(await cluster.ask(1), 'ahoy');
}

async function failure(t: Test, { page, cluster }: Story): Promise<void> {
  const { hostname } = new URL((await page.getByRole('link', { name: /^http:.*:8080/ }).textContent()) ?? '');
  const other = createServer().listen(8081, hostname);
  t.teardown(() => void other.close());
  await once(other, 'listening');
  await page.goto(`${cluster.url}/catalog?blueprint=shop`);
  await field(page, 'Port').fill('8081');
  await button(page, 'Review…').click();
  await page.getByText('The rollout would fail').waitFor();
  await field(page, 'Apply anyway').check();
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  await section(page, 'Show the rollout').waitFor();
  await button(page, 'Back to the form').click();
  await page.getByText("Revision 4 didn't succeed").waitFor();
  t.equal(await field(page, 'Port').inputValue(), '8081');
  await yaml(page).getByText('blueprint: shop').last().waitFor();
  t.equal(await wrongFields(page).count(), 0, 'the name is still free');
}

async function balancer(t: Test, { page, cluster }: Story): Promise<void> {
  await page.goto(`${cluster.url}/catalog?blueprint=app`);
  await page.locator('.hint code', { hasText: 'sha256' }).waitFor({ state: 'attached' });
  t.notMatch(await page.getByRole('main').textContent(), '`', 'hints show code without backticks');
  await page.goto(`${cluster.url}/catalog?blueprint=haproxy`);
  await field(page, 'Service').selectOption('web');
  await field(page, 'Listen port').fill('8080');
  await field(page, 'TLS port').fill('high');
  await field(page, 'TLS certificate').selectOption('Text in the spec…');
  await field(page, 'TLS certificate as text').fill('shop');
  await button(page, 'Review…').click();
  await page.getByText('Correct 3 mistakes first.').waitFor();
  t.match(await wrongFields(page).allInnerTexts(), [
    /^Listen port.*both listen on port 8080/s,
    /^TLS certificate as text.*write \{ certificate: shop \}/s,
    /^TLS port.*Expected/s,
  ]);
  await field(page, 'TLS certificate').selectOption('shop');
  await button(page, 'Add to Virtual hosts').click();
  await button(page, 'Add to Hosts').click();
  await field(page, 'Host name 1').fill('new.example');
  await field(page, 'TLS').selectOption('New certificate from the cluster’s CA');
  await yaml(page).getByText('haproxy-sites-0-tls:').waitFor();
  t.match(
    await yaml(page).textContent(),
    /tlsCertificate: \{ certificate: shop \}.*create:.*hosts: \[new\.example\]/s,
  );
  await checkLooks(t, page, 'service-form');
}

async function directory(t: Test, { page, cluster }: Story): Promise<void> {
  await page.goto(`${cluster.url}/catalog?blueprint=openldap`);
  await field(page, 'node-1').check();
  await button(page, 'Review…').click();
  await page.getByText('Correct 1 mistake first.').waitFor();
  t.match(await wrongFields(page).allInnerTexts(), [/^Suffix.*This is required/s]);
  await page.locator('[aria-invalid="true"]:focus').fill('dc=example');
  await yaml(page).getByText('dc=example').waitFor();
  t.match(
    await yaml(page).textContent(),
    /openldap-certificate:.*hosts: \[\w+\.internal\].*secrets: \[openldap-admin-password\]/s,
  );
}

async function missingProgram(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const definition = `name: absent
version: 1.0.0
description: Its program isn't there
parameters: {}
steps: [{ id: run, type: service }]
process: { command: [absent-program] }
`;
  await post(story, '/blueprints', { files: { 'blueprint.yaml': definition } });
  await page.goto(`${cluster.url}/catalog?blueprint=absent`);
  await button(page, 'Review…').click();
  await page.getByText("On node-1, service absent: absent-program isn't installed").waitFor();
  t.equal(await page.getByText('no problems found').count(), 0);
  await checkLooks(t, page, 'review-warning');
}
