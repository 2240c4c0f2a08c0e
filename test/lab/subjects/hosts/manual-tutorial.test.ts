import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { launchBrowser, openPage } from '../../../browser/browser.js';
import { goTo, heading } from '../../../browser/story.js';
import { createAdministrator } from '../../cluster/first-run.js';
import { labVendor } from '../../cluster/license.js';
import { procedure } from '../../cluster/procedure.js';
import { packagesDirectory, packagesMount } from '../../cluster/shoal.js';
import { createLab } from '../../machine/lab.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// The tutorial's commands, on empty hosts. manual-packages runs its first one; here, the lab's packages are used.
// To renew its pictures: SHOAL_SCREENSHOTS=docs/images npm run test:lab -- manual-tutorial

const step = (title: string, containing: string) => procedure(title, {}, 'start/tutorial.md')(containing);
const lab = await createLab({
  hosts: ['controller', 'web-1', 'web-2'],
  binds: { [packagesMount]: packagesDirectory() },
});
t.teardown(() => lab.destroy());
const [controller, hosts] = [lab.host('controller'), ['web-1', 'web-2'].map(lab.host)];
const run = async (script: string) =>
  (await controller.exec(`cd /root; export SHOAL_VERBOSE=0\n${script}`, { timeoutMs: 600_000 })).stdout;
const page = (host = 'web-1') => run(step('Roll it out', 'curl').replace('web-1', host));

await enableSsh(hosts, { publicKey: await createOperator(controller) });
await trustHosts(controller, hosts);
await controller.write('/root/shoal.license', await (await labVendor()).issue());
await run(`cp ${packagesMount}/*.deb .`);

await t.test('empty hosts serve the site over HTTPS', async (t) => {
  await run(step('Install the controller', 'apt install'));
  t.match(await run(step('Add the hosts', 'host add')), /NAME.*web-1.*web-2/s);
  await controller.write('/root/cluster.yaml', step('Describe the site', 'services:'));
  t.comment(await run(step('Roll it out', 'shoal apply')));
  t.same([await page(), await page('web-2')], ['Hello.\n', 'Hello.\n']);
});

await t.test('a change is applied and undone', async (t) => {
  t.comment(await run(step('Change it, and undo that', 'shoal apply')));
  t.equal(await page(), 'Welcome.\n');
  await run(step('Change it, and undo that', 'shoal undo'));
  t.equal(await page(), 'Hello.\n');
});

await t.test('the console looks as the pictures show it', { skip: needs('chromium') }, async (t) => {
  t.match(await run(step('Open the console', 'journalctl')), /http:\/\/127\.0\.0\.1:9897\/first-run\?token=/);
  const { page: tab, problems } = await openPage(await launchBrowser(t));
  const picture = async (name: string, height: number) => {
    const directory = process.env['SHOAL_SCREENSHOTS'];
    const clip = { x: 0, y: 0, width: 1280, height };
    if (directory !== undefined)
      await tab.screenshot({ path: join(directory, `tutorial-${name}.png`), clip });
  };
  await createAdministrator(t, tab, controller);
  await heading(tab, 'Everything is fine').waitFor();
  await tab.locator('[data-vertex="service:balancer"]').waitFor();
  await tab.locator('canvas').first().waitFor();
  await picture('activity', 800);
  await goTo(tab, 'Revisions');
  await tab.getByRole('row', { name: /^3 active Changed body of shop/ }).waitFor();
  await picture('changes', 380);
  t.same(problems, []);
});
