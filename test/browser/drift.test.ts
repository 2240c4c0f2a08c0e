import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { goTo, runStory, type Story, serve, spec } from './story.js';

runStory(
  'the console shows drift, and problems found by a dry run',
  [
    ['drift is shown live with its differences, and repaired', drift],
    ['a dry run finds problems before the change is applied', dryRun],
  ],
  (story) => serve(story, ['node-1'], spec('ahoy')),
);

async function drift(t: Test, { page, cluster }: Story): Promise<void> {
  const directory = join(cluster.directoryOf('node-1'), 'services/web');
  const name = (await readdir(directory)).find((file) => file.endsWith('.json')) ?? '';
  const config = join(directory, name);
  const good = await readFile(config, 'utf8');
  await writeFile(config, good.replace('ahoy', 'avast'));
  await page.locator('tr[data-node="node-1"]').getByText('drifted', { exact: true }).waitFor();
  await checkLooks(t, page, 'nodes-drifted');
  await page.getByRole('link', { name: 'node-1', exact: true }).click();
  await page.getByRole('heading', { level: 1, name: /^node-1 drifted/ }).waitFor();
  await page.getByRole('heading', { name: 'Drift', exact: true }).waitFor();
  await page.getByText('reported only').waitFor();
  await page.locator('.drifts').getByText(config, { exact: true }).waitFor();
  await page.locator('.drifts .diff-removed').getByText('avast').waitFor();
  await page.locator('.drifts .diff-added').getByText('ahoy').waitFor();
  await checkLooks(t, page, 'node-drifted');
  await page.getByRole('button', { name: 'Repair web' }).click();
  await page.getByRole('heading', { level: 1, name: /^node-1 healthy/ }).waitFor();
  await page.getByRole('heading', { name: 'Drift', exact: true }).waitFor({ state: 'detached' });
  t.equal(await readFile(config, 'utf8'), good);
}

async function dryRun(t: Test, { page, cluster }: Story): Promise<void> {
  await goTo(page, 'Apply');
  await page.getByText('Based on revision 1').waitFor();
  const editor = page.getByLabel('Spec (YAML)');
  await editor.fill(spec('never seen', '      upstreams: ["gone.invalid:99999"]\n'));
  await page.getByRole('button', { name: 'Plan', exact: true }).click();
  await page.getByRole('button', { name: 'Apply…' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Dry run on the nodes' }).click();
  await dialog.getByText('1 of 1 node checked').waitFor();
  const alert = dialog.getByRole('alert');
  await alert.getByText('1 problem found on the nodes').waitFor();
  await alert.getByText('node-1 web/config').waitFor();
  await alert.getByText('upstreams[0]: expected host:port').waitFor();
  await checkLooks(t, page, 'apply-refused');
  const apply = dialog.getByRole('button', { name: 'Apply', exact: true });
  t.ok(await apply.isDisabled(), 'it needs a confirmation');
  await dialog.getByLabel('Apply anyway').check();
  await apply.click();
  await page.getByRole('heading', { level: 1, name: /^Rollout of revision 2 failed/ }).waitFor();
  await page.getByText('Nothing was changed on the node').first().waitFor();
  t.equal(await cluster.ask(1), 'ahoy');
}
