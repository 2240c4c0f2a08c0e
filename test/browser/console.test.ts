import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import {
  goTo,
  heading,
  names,
  password,
  rollOut,
  row,
  runStory,
  type Story,
  section,
  spec,
} from './story.js';

const logRow = (page: Page, text: string) => page.locator('.log-row').filter({ hasText: text });

runStory('the console, from the first login to the first failure', [
  ['the first-run link creates the administrator, once', firstRun],
  ['nodes join with a token from the console, and appear live', joinNodes],
  ['a misspelled key is marked in its line', misspelledKey],
  ['a change is edited, planned, applied and followed live', firstChange],
  ["a node's page shows hashes, charts and live logs", nodePage],
  ['logs can be filtered, and an invalid pattern gives an error', logs],
  ['a conflict names the author of the other change', conflict],
  ['a failed rollout shows the node, the step and the output of the command', failedRollout],
  ['revisions show their changes', revisions],
]);

async function firstRun(t: Test, { page, cluster }: Story): Promise<void> {
  await page.goto(cluster.url);
  await page.getByText('No users exist yet').waitFor();
  await checkLooks(t, page, 'login-before-first-run');
  await page.goto(cluster.firstRunUrl);
  await heading(page, 'Welcome to Shoal').waitFor();
  await page.reload();
  await heading(page, 'Welcome to Shoal').waitFor();
  t.notMatch(page.url(), 'token=', 'the address has no token');
  await page.getByLabel('Password', { exact: true }).fill('short');
  await page.getByText('7 more characters').waitFor();
  await page.getByLabel('Password', { exact: true }).fill('Shoal-2027-xkq');
  await page.getByText('too similar to the product name').waitFor();
  t.equal(await page.getByText('Strength:').count(), 0, 'a refused password has no strength');
  await checkLooks(t, page, 'first-run-refused');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill('something else');
  await page.getByText('The passwords don’t match').waitFor();
  await page.getByText('Strength: strong').waitFor();
  await checkLooks(t, page, 'first-run');
  await page.getByLabel('Repeat password').fill(password);
  await page.getByRole('button', { name: 'Create administrator' }).click();
  await page.getByText('No nodes have joined yet').waitFor();
  await checkLooks(t, page, 'nodes-empty');
  const again = await fetch(`${cluster.url}/api/v1/first-run`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', 'x-shoal-csrf': '1' },
    body: JSON.stringify({
      token: new URL(cluster.firstRunUrl).searchParams.get('token'),
      name: 'eve',
      password,
    }),
  });
  t.equal(again.status, 412, 'the link works once');
  const used = await page.context().newPage();
  await used.goto(cluster.firstRunUrl);
  await used.getByText('The first-run link was already used').waitFor();
  t.equal(await used.getByLabel('Password').count(), 0, 'a used link asks for no password');
  await used.close();
  for (const token of ['', 'made-up']) {
    const checked = await fetch(`${cluster.url}/api/v1/password/check`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-shoal-csrf': '1' },
      body: JSON.stringify({ token, name: 'eve', password }),
    });
    t.notOk(checked.ok, 'a password is only checked with a session or a link');
  }
}

async function joinNodes(t: Test, { page, cluster }: Story): Promise<void> {
  await goTo(page, 'Join tokens');
  await page.getByText('No tokens yet').waitFor();
  await page.getByRole('button', { name: 'Create token' }).click();
  await page.getByLabel('Number of nodes that can join').fill('3');
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  const token = ((await page.getByLabel('Join token', { exact: true }).textContent()) ?? '').trim();
  t.match(token, /^shoal1\./);
  await page.getByText(`token: ${token}`).waitFor();
  await checkLooks(t, page, 'token-created');
  await page.keyboard.press('Escape');
  await page.getByRole('cell', { name: '3 of 3' }).waitFor();
  t.notMatch((await page.locator('main').textContent()) ?? '', token, 'it is shown only once');
  await goTo(page, 'Nodes');
  for (const name of names) await cluster.join(name, token);
  for (const name of names) await row(page, name).getByText('connected').waitFor();
  await goTo(page, 'Join tokens');
  await page.getByRole('cell', { name: '0 of 3' }).waitFor();
  await page.getByRole('button', { name: 'Create token' }).click();
  await page.getByLabel('For an autoscaling group').check();
  await page.getByLabel('Location').fill('default');
  await page.getByLabel('Labels').fill('gateway, eu');
  await checkLooks(t, page, 'token-ephemeral');
  await page.getByRole('button', { name: 'Create', exact: true }).click();
  await page.getByText('site: default').waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('cell', { name: 'ephemeral nodes at default with eu, gateway' }).waitFor();
  await checkLooks(t, page, 'tokens');
}

async function write(page: Page, text: string): Promise<void> {
  await page.getByLabel('Spec (YAML)').fill(text);
}

async function plan(page: Page): Promise<void> {
  await page.getByRole('button', { name: 'Plan', exact: true }).click();
  await page.getByRole('heading', { name: 'Plan' }).waitFor();
}

async function misspelledKey(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Apply');
  await page.getByText('First revision').waitFor();
  const editor = page.getByLabel('Spec (YAML)');
  await write(page, 'services:');
  await editor.press('End');
  await editor.press('Enter');
  await page.keyboard.type('web:');
  await editor.press('Enter');
  await editor.press('Tab');
  t.equal(
    await editor.inputValue(),
    'services:\n  web:\n      ',
    'Enter keeps the indentation, Tab adds to it',
  );
  await editor.press('Escape');
  await editor.press('Tab');
  t.equal(
    await page.evaluate<boolean>('document.activeElement.tagName === "TEXTAREA"'),
    false,
    'Escape, then Tab leaves the editor',
  );
  await write(page, spec('ahoy').replace('blueprint:', 'blueprnt:'));
  await editor.press('Control+Enter');
  const alert = page.getByRole('alert');
  await alert.getByText('unknown key "blueprnt"').waitFor();
  t.match((await alert.textContent()) ?? '', /4:5\s+unknown key "blueprnt".*did you mean "blueprint"/);
  t.equal(await page.locator('.editor-line.marked').first().textContent(), '    blueprnt: gateway\n');
  await checkLooks(t, page, 'apply-problems');
}

async function firstChange(t: Test, { page, cluster }: Story): Promise<void> {
  await write(page, spec('ahoy'));
  await plan(page);
  await page.getByText('on 3 of 3 nodes').waitFor();
  await checkLooks(t, page, 'apply-plan');
  await page.getByRole('button', { name: 'Apply…' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Reason').fill('The first service');
  await checkLooks(t, page, 'apply-dialog');
  await dialog.getByRole('button', { name: 'Apply', exact: true }).click();
  await heading(page, /^Rollout of revision 1/).waitFor();
  await page.locator('[data-node="node-1"]').getByText('in progress').waitFor();
  await heading(page, /succeeded/).waitFor();
  await page.getByText('3 of 3 done').waitFor();
  await checkLooks(t, page, 'rollout');
  for (const node of [1, 2, 3]) t.equal(await cluster.ask(node), 'ahoy');
  await goTo(page, 'Nodes');
  for (const name of names)
    await row(page, name).locator('.cell-status').getByText('healthy', { exact: true }).waitFor();
  await row(page, 'node-1').locator('.cell-services').getByText('healthy').waitFor();
  await checkLooks(t, page, 'nodes');
}

async function nodePage(t: Test, { page, cluster }: Story): Promise<void> {
  await section(page, 'node-2').click();
  await heading(page, /^node-2 healthy/).waitFor();
  await page.getByText('Up to date.').waitFor();
  await cluster.ask(2, '/seen/by/the/console');
  await logRow(page, '/seen/by/the/console').waitFor();
  await page.getByRole('figure').filter({ hasText: 'CPU' }).getByText(/\d%/).waitFor();
  t.ok(
    await page
      .getByRole('figure')
      .filter({ hasText: 'Memory' })
      .getByText(/\d [MG]B/)
      .isVisible(),
  );
  await page.getByLabel('Steps on node-2').getByText('web/config').first().waitFor();
  await checkLooks(t, page, 'node');
}

async function logs(t: Test, { page, cluster }: Story): Promise<void> {
  await goTo(page, 'Logs');
  const rows = page.locator('.log-row');
  await logRow(page, '/seen/by/the/console').waitFor();
  await page.getByLabel('Search logs').fill('/only/th.s');
  await page.getByRole('button', { name: 'Regex' }).click();
  await cluster.ask(1, '/only/this');
  await cluster.ask(3, '/nothing/else');
  await logRow(page, '/only/this').waitFor();
  await cluster.ask(1, '/only/that/and/only/this');
  await logRow(page, '/only/that').waitFor();
  t.equal(await rows.count(), 2, 'only matching lines');
  await page.getByRole('button', { name: 'Pause' }).click();
  await cluster.ask(1, '/only/this/while/paused');
  await page.getByText('1 waiting').waitFor();
  t.equal(await rows.count(), 2, 'no new lines while paused');
  await page.getByRole('button', { name: 'Resume' }).click();
  await logRow(page, 'while/paused').waitFor();
  const raw = page.getByText('"path":"/only/this"');
  t.notOk(await raw.isVisible(), 'access lines are shortened');
  await page.getByRole('button', { name: 'Raw' }).click();
  await raw.waitFor();
  await checkLooks(t, page, 'logs');
  await page.getByLabel('Search logs').fill('([');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').waitFor();
  await checkLooks(t, page, 'logs-bad-pattern');
}

async function conflict(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await goTo(page, 'Apply');
  await page.getByText('Based on revision 1').waitFor();
  await write(page, spec('mine'));
  await rollOut(story, { spec: spec('theirs'), reason: 'The night shift was faster' });
  const alert = page.getByRole('alert');
  await alert.getByText('admin has committed revision 2 in the meantime').waitFor();
  await alert.getByText('The night shift was faster').waitFor();
  await alert.getByRole('button', { name: 'Show changes' }).click();
  await alert.locator('.diff-added').getByText('theirs').waitFor();
  await checkLooks(t, page, 'apply-conflict');
  await alert.getByRole('button', { name: 'Keep my text' }).click();
  await page.getByText('Based on revision 2, edited').waitFor();
  t.match(await page.getByLabel('Spec (YAML)').inputValue(), /body: "mine"/);
  await page.getByRole('button', { name: 'Discard changes' }).click();
  await page.locator('.editor-line').getByText('"theirs"').waitFor();
}

async function failedRollout(t: Test, { page, cluster }: Story): Promise<void> {
  await goTo(page, 'Apply');
  await page.getByText('Based on revision 2').waitFor();
  await write(page, spec('theirs').replace('nodes: all', 'nodes: [node-1]'));
  await plan(page);
  await page.getByRole('button', { name: 'Apply…' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('It removes the service web from node-2, node-3.').waitFor();
  t.ok(
    await dialog.getByRole('button', { name: 'Apply', exact: true }).isDisabled(),
    'a removal must be confirmed',
  );
  await checkLooks(t, page, 'apply-removal');
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await write(page, spec('never seen', '      upstreams: ["gone.invalid:99999"]\n'));
  await plan(page);
  await page.getByRole('button', { name: 'Apply…' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Apply', exact: true }).click();
  await heading(page, /^Rollout of revision 3 failed/).waitFor();
  const failed = page.locator('[data-node="node-1"]');
  await failed.getByText('node-1: step config of web failed').waitFor();
  await failed.getByLabel('Command output').getByText('upstreams[0]: expected host:port').waitFor();
  await page.getByText('1 failed, 2 untouched').waitFor();
  await checkLooks(t, page, 'rollout-failed');
  for (const node of [1, 2, 3])
    t.equal(await cluster.ask(node), 'theirs', 'the last good configuration keeps running');
  await failed.getByRole('link', { name: 'node-1' }).click();
  await page.getByText('step config of web failed').waitFor();
  await checkLooks(t, page, 'node-failed');
}

async function revisions(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Revisions');
  await page.getByRole('row', { name: /^3 failed Changed body, upstreams of web admin/ }).waitFor();
  await page
    .getByRole('row', { name: /^2 active Changed body of web The night shift was faster admin/ })
    .waitFor();
  await checkLooks(t, page, 'revisions');
  await section(page, '2').click();
  await heading(page, /^Revision 2 active/).waitFor();
  const changes = page.getByRole('listitem').filter({ hasText: 'services.web.params.body' });
  t.match((await changes.textContent()) ?? '', /changed[\s\S]*ahoy[\s\S]*theirs/);
  await page.locator('.diff-removed').getByText('ahoy').waitFor();
  await page.locator('.diff-added').getByText('theirs').waitFor();
  await checkLooks(t, page, 'revision');
}
