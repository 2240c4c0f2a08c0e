import { execFileSync } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Notice, ReleaseView, RolloutView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { test } from 'tap';
import { parse } from 'yaml';
import { shoal, shoalOnTerminal, startDemo, temporaryDirectory } from '../demo.js';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button, heading, password, section } from './story.js';
import { region, table, visit } from './visit.js';

delete process.env['SHOAL_VERBOSE'];
const network = await ownNetwork('127.177');
const url = `http://${network}.1:9897`;
const shopUrl = `http://${network}.1:8090`;
const image = (digit: string) => `127.0.0.1:1/box@sha256:${digit.repeat(64)}`;
const site = 'blueprint: nginx, nodes: [node-2, node-3], params: { listenOn: node, workerProcesses: "1"';
const spec = `cluster: demo
rollout: { gate: { observe: 0s }, watch: 0s }
create: { secrets: [box-key] }
services:
  shop: { ${site}, listenPort: 8101 } }
  blog: { ${site}, listenPort: 8102, body: old } }
  edge: { blueprint: haproxy, nodes: [node-1], params: { service: shop, listenOn: node, listenPort: 8090 } }
  box:
    blueprint: container
    count: 0
    params:
      image: "${image('a')}"
      port: 8105
      environment: { LOG_LEVEL: info }
      secretEnvironment: { API_KEY: { secret: box-key } }
`;

const textAt = async (address: string) => (await fetch(address)).text();

test("an owner releases her services while another team's canary waits", {
  skip: needs('chromium', 'nginx', 'haproxy'),
  bail: true,
}, async (t) => {
  const cwd = await temporaryDirectory(t);
  const { welcome } = await startDemo(t, cwd, network);
  const run = async (line: string) => {
    const { code, stdout, stderr } = await shoal(cwd, ...line.split(' '));
    if (code !== 0) throw new Error(`${line}: ${stderr}`);
    return stderr + stdout;
  };
  await mkdir(join(cwd, 'dist'));
  await writeFile(join(cwd, 'dist/index.html'), 'one');
  await writeFile(join(cwd, 'teams.yaml'), spec);
  const output = await run('deploy shop dist --spec teams.yaml --yes');
  t.match(output, '  node-2: checking the health of shop\n');
  t.match(output, `Visitors reach shop at ${shopUrl}\n`);
  t.notMatch(output, '@@');

  const { page, problems } = await openPage(await launchBrowser(t));
  const setPassword = async (text: string, link: RegExp, action: string) => {
    await page.goto(link.exec(text)?.[1] ?? '');
    await page.getByLabel('Password', { exact: true }).fill(password);
    await page.getByLabel('Repeat password').fill(password);
    await button(page, action).click();
  };
  await setPassword(welcome, /First run: +(\S+)/, 'Create administrator');
  await section(page, 'Services').first().waitFor();
  const invitation = await run('user add wim --role operator --service shop --service box');
  await setPassword(invitation, /(http:\S+)/, 'Set password');
  await button(page, 'Continue to login').click();
  await page.getByLabel('User name').fill('wim');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.keyboard.press('Enter');
  await section(page, 'Services').first().waitFor();
  const dialog = page.getByRole('dialog');
  const confirm = async (action: string, revision: number) => {
    await dialog.getByRole('button', { name: action, exact: true }).click();
    await heading(page, `Rollout of revision ${revision} succeeded`).waitFor();
  };
  const boxParams = async () => parse(await run('revision show')).services.box.params;

  await t.test('a form is applied although another service has changed meanwhile', async (t) => {
    await page.goto(`${url}/services/box`);
    await region(page, 'Variables').getByText('secret box-key').waitFor();
    await checkLooks(t, page, 'release-variables');
    await section(page, 'Edit variables').click();
    await page
      .getByRole('group', { name: 'Environment', exact: true })
      .getByLabel('Value 1', { exact: true })
      .fill('debug');
    await checkLooks(t, page, 'release-variables-form');
    await run('service set blog body=new --strategy canary --detach');
    await page.getByText('The rollout of revision 3 is waiting for promotion').waitFor();
    await button(page, 'Review…').click();
    await button(page, /^Apply$/).click();
    await section(page, 'Show the service').waitFor();
    t.same((await boxParams()).environment, { LOG_LEVEL: 'debug' });
  });

  await t.test('a container is deployed by its image', async (t) => {
    await section(page, 'Show the service').click();
    await button(page, 'Deploy…').click();
    await dialog.getByLabel('Image').fill(image('b'));
    await confirm('Deploy', 5);
    t.equal((await boxParams()).image, image('b'));
    await page.goto(`${url}/services/box`);
    await button(page, 'Deploy…').click();
    const lookedUp = page.waitForResponse(/\/services\/box\/deploy$/);
    await dialog.getByRole('button', { name: 'Deploy', exact: true }).click();
    t.equal((await lookedUp).status(), 200, 'the same name is looked up again');
    await dialog.getByText('The service already has this release').waitFor();
    await checkLooks(t, page, 'release-image');
  });

  await t.test('an archive is deployed, and the page shows it with the public address', async (t) => {
    await writeFile(join(cwd, 'dist/index.html'), 'two');
    execFileSync('tar', ['-czf', 'build.tar.gz', '-C', 'dist', '.'], { cwd });
    await page.goto(`${url}/services/shop`);
    await button(page, 'Deploy…').click();
    await dialog.locator('input[type=file]').setInputFiles(join(cwd, 'build.tar.gz'));
    await dialog.getByText('is uploaded as').waitFor();
    await checkLooks(t, page, 'release-deploy');
    await confirm('Deploy', 6);
    await page.goto(`${url}/services/shop`);
    await page.getByRole('row', { name: /^6 current build.tar.gz shop.tar.gz@.* wim / }).waitFor();
    t.match(
      await region(page, 'About').textContent(),
      new RegExp(`build.tar.gzrevision 6 by wim.*address${shopUrl}`),
    );
    t.equal(await textAt(shopUrl), 'two');
    await region(page, 'Who may reach it').getByText('linked services outside your scope').waitFor();
    await checkLooks(t, page, 'release-history');
  });

  await t.test('it is rolled back alone', async (t) => {
    await button(page, 'Roll back…').click();
    await dialog.getByText('services.shop.params.upload').waitFor();
    await checkLooks(t, page, 'release-roll-back');
    await confirm('Roll back', 7);
    const addresses = [shopUrl, `http://${network}.2:8102`, `http://${network}.3:8102`];
    t.same(await Promise.all(addresses.map(textAt)), ['one', 'new', 'old']);
  });

  await t.test('each rollout has its banner, and only her own has buttons', async (t) => {
    await run('service set shop workerProcesses="2" --strategy canary --detach');
    await page.getByText('The rollout of revision 8 is waiting for promotion').waitFor();
    await run('service set box port=8106');
    await page.goto(`${url}/services/shop`);
    await region(page, 'About').getByText('awaiting promotion').waitFor();
    t.equal(await section(page, 'Show rollout').count(), 2);
    await checkLooks(t, page, 'release-two-rollouts');
    await page.goto(`${url}/revisions`);
    await button(page, 'Undo revision 7').waitFor();
    await checkLooks(t, page, 'release-changes');
    await page.goto(url);
    await page.getByText('The rollout of revision 8 is waiting for promotion').waitFor();
    await checkLooks(t, page, 'release-overview');
    await section(page, 'Show rollout').first().click();
    await heading(page, 'Rollout of revision 3').waitFor();
    t.equal(await button(page, 'Promote').count(), 0);
    await section(page, 'Show rollout').click();
    await button(page, 'Promote').click();
    await heading(page, 'Rollout of revision 8 succeeded').waitFor();
  });

  await t.test('the undo of a revision leaves the later changes of other services', async (t) => {
    await page.goto(`${url}/revisions`);
    await button(page, 'Undo revision 8').click();
    await dialog.getByText('services.shop.params.workerProcesses').waitFor();
    t.notMatch(await dialog.textContent(), /box|blog|also undoes/);
    await checkLooks(t, page, 'release-undo');
    await confirm('Undo', 10);
    const { shop, box, blog } = parse(await run('revision show')).services;
    t.same([shop.params.workerProcesses, box.params.port, blog.params.body], ['1', 8106, 'new']);
  });

  await t.test(
    "an undo asks before a secret's old value returns, in the console and on a terminal",
    async (t) => {
      await writeFile(join(cwd, 'key'), 'a replacement');
      await run('secret set box-key --file key');
      await run('service set box port=8107');
      const refused = await shoal(cwd, 'undo', 'box', '--yes');
      t.match(refused, { code: 5, stderr: /secret box-key that has been replaced.*--old-secrets/s });
      const asked = await shoalOnTerminal(cwd, 'n\n', 'revision', 'restore', '10', '--service', 'box');
      t.match(asked.stdout, /secret box-key that has been replaced.*Go back anyway\?.*Cancelled/s);
      await page.goto(`${url}/revisions`);
      await button(page, 'Undo revision 11').click();
      await dialog.getByRole('button', { name: 'Undo', exact: true }).click();
      await dialog.getByText('secret box-key that has been replaced').waitFor();
      await checkLooks(t, page, 'release-old-secret');
      await dialog.getByLabel('Roll back anyway').check();
      await confirm('Undo', 12);
      await run('revision restore 11 --service box');
      t.equal((await shoalOnTerminal(cwd, 'y\n', 'revision', 'restore', '10', '--service', 'box')).code, 0);
    },
  );

  await t.test('two services are released as one, with a strategy', async (t) => {
    await page.goto(`${url}/services/shop`);
    await button(page, 'Deploy…').click();
    await dialog.locator('input[type=file]').setInputFiles(join(cwd, 'build.tar.gz'));
    await dialog.getByText('is uploaded as').waitFor();
    await dialog.getByLabel('Together with').selectOption('box');
    await dialog.getByLabel('Image of box').fill(image('c'));
    await dialog.getByLabel('Strategy').selectOption('canary');
    await dialog.getByText('The other nodes will wait until you promote it.').waitFor();
    await checkLooks(t, page, 'release-together');
    await dialog.getByRole('button', { name: 'Deploy', exact: true }).click();
    await button(page, 'Promote').click();
    await heading(page, 'Rollout of revision 15 succeeded').waitFor();
    t.same([await textAt(shopUrl), (await boxParams()).image], ['two', image('c')]);
    t.match(
      await run('service releases shop'),
      /15 +current .* deploys shop and box together +build.tar.gz /,
    );
  });

  await t.test("a form's change gets a strategy too", async (t) => {
    await page.goto(`${url}/services/shop/settings`);
    await page.getByLabel('Worker processes').fill('3');
    await button(page, 'Review…').click();
    await page.getByLabel('Strategy').selectOption('canary');
    await page.getByText('The other nodes will wait until you promote it.').waitFor();
    await checkLooks(t, page, 'release-form-strategy');
    await button(page, /^Apply$/).click();
    await page.getByText('The rollout of revision 16 is waiting for promotion').first().waitFor();
  });
  t.same(problems, []);
});

test('a long history has pages, a migration is confirmed, and a queue is shown', {
  skip: needs('chromium'),
}, async (t) => {
  const release = (revision: number): ReleaseView => ({
    ...{ revision, createdAt: Date.now(), author: 'ann', reason: '', source: `auth:1.${revision}` },
    result: revision === 6 ? 'failed' : 'succeeded',
    failure: revision === 6 ? '12 of 40 requests failed' : '',
    isCurrent: revision === 7,
  });
  const cluster = madeUpCluster('none');
  const status = cluster['status.get']?.(new URLSearchParams());
  if (status === undefined) throw new Error('the made-up cluster has no status');
  const running = {
    ...{
      revision: 8,
      from: 7,
      status: 'running',
      strategy: 'one-by-one',
      batches: 1,
      services: ['web'],
      nodes: [],
    },
    ...{ startedAt: Date.now(), endedAt: null, promoteAt: null, deadlineAt: null, undone: false },
    ...{ request: null, possible: [], notice: null, message: '' },
  } as unknown as RolloutView;
  const notice = { text: 'Queued behind revision 8', actions: [] } as unknown as Notice;
  const queued = { ...running, revision: 9, services: ['auth'], queued: { behind: [8] }, notice };
  const migrations = ['The task migrate has run since.'];
  const { page } = await visit(
    t,
    {
      ...cluster,
      'status.get': () => ({ ...status, rollouts: [running, queued] }),
      'release.list': (input) =>
        input.has('before')
          ? { releases: [release(2)] }
          : { releases: [7, 6, 5, 4, 3].map(release), next: 3 },
      'release.plan': () => ({
        revision: 2,
        changes: [],
        secrets: [],
        warnings: [],
        migrations,
        oldSecrets: [],
      }),
    },
    '/services/auth',
  );
  await table(page, /^Releases of auth/)
    .getByText('12 of 40 requests failed')
    .waitFor();
  await page.getByText('Rollouts: revision 8 (web) running, revision 9 (auth) queued').waitFor();
  await checkLooks(t, page, 'release-queue');
  await button(page, 'Show older releases').click();
  await button(page, 'Restore revision 2').click();
  await page.getByText('The task migrate has run since.').waitFor();
  t.ok(await button(page, /^Roll back$/).isDisabled());
  await page.getByLabel('Roll back anyway').check();
  await button(page, /^Roll back$/).click({ trial: true });
  await button(page, 'Cancel').click();
  await section(page, 'revision 9 (auth)').click();
  await heading(page, 'Rollout of revision 9 queued').waitFor();
  await page.getByText('Queued behind revision 8').waitFor();
  await checkLooks(t, page, 'rollout-queued');
});
