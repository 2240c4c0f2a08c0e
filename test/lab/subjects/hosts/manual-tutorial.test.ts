import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import { type Test, t } from 'tap';
import { launchBrowser, openPage } from '../../../browser/browser.js';
import { goTo, heading } from '../../../browser/story.js';
import { followSection } from '../../../manual/follow.js';
import { testbedOn } from '../../../manual/lab-testbed.js';
import { root } from '../../../runner/repository.js';
import { createAdministrator } from '../../cluster/first-run.js';
import { labVendor } from '../../cluster/license.js';
import { procedure } from '../../cluster/procedure.js';
import { packagesDirectory, packagesMount } from '../../cluster/shoal.js';
import { createLab } from '../../machine/lab.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// The tutorial's commands, on empty hosts. manual-packages runs its first one; here, the lab's packages are used.
// To renew its pictures: SHOAL_SCREENSHOTS=docs/images npm run test:lab -- manual-tutorial

const tutorial = readFileSync(join(root, 'docs', 'start/tutorial.md'), 'utf8');
const lab = await createLab({
  hosts: ['controller', 'web-1', 'web-2'],
  binds: { [packagesMount]: packagesDirectory() },
});
t.teardown(() => lab.destroy());
const [controller, hosts] = [lab.host('controller'), ['web-1', 'web-2'].map(lab.host)];
const run = async (script: string) =>
  (await controller.exec(`cd /root; export SHOAL_VERBOSE=0\n${script}`, { timeoutMs: 600_000 })).stdout;
const page = (host = 'web-1') =>
  run(procedure('Roll it out', { 'web-1': host }, 'start/tutorial.md')('curl'));

async function follow(t: Test, ...titles: string[]): Promise<void> {
  for (const title of titles)
    for await (const { command, printed, failure } of followSection(tutorial, title, testbedOn(controller)))
      t.equal(failure, undefined, command, { printed });
}

await enableSsh(hosts, { publicKey: await createOperator(controller) });
await trustHosts(controller, hosts);
await controller.write('/root/shoal.license', await (await labVendor()).issue());
await run(`cp ${packagesMount}/*.deb .`);

await t.test('empty hosts serve the site over HTTPS', async (t) => {
  await follow(t, 'Install the controller', 'Add the hosts', 'Describe the site', 'Roll it out');
  t.same([await page(), await page('web-2')], ['Hello.\n', 'Hello.\n']);
});

await t.test('a change is applied and undone', async (t) => {
  await follow(t, 'Change it, and undo that');
  t.equal(await page(), 'Hello.\n');
});

await t.test('the console looks as the pictures show it', { skip: needs('chromium') }, async (t) => {
  await follow(t, 'Open the console');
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
