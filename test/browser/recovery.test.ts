import { cp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, heading, post, runStory, type Story, section, serve, spec } from './story.js';

runStory(
  'the console asks what to do after a restore',
  [
    ['the newer state is shown and adopted', adopt],
    ['removing a node that the spec names gives a warning', removeNode],
    ['the restored spec is rolled out', rollOut],
  ],
  (story) => serve(story, ['node-1'], spec('ahoy')),
);

async function copyData({ cluster, page }: Story, from: string, to: string): Promise<void> {
  await page.goto('about:blank');
  await cluster.stopController();
  await rm(cluster.directoryOf(to), { recursive: true, force: true });
  await cp(cluster.directoryOf(from), cluster.directoryOf(to), { recursive: true });
  await cluster.restartController();
  await page.goto(cluster.url);
}

async function adopt(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await copyData(story, 'controller', 'backup');
  await post(story, '/spec/apply', {
    spec: spec('avast').replace('all', '[node-1]'),
    reason: 'a new greeting',
  });
  await page.goto(`${cluster.url}/rollouts/2`);
  await heading(page, /^Rollout of revision 2 succeeded/).waitFor();
  const mark = join(cluster.directoryOf('node-1'), 'checkpoint.mark');
  await until('the checkpoint', async () => (await readFile(mark, 'utf8')).includes('"revision":2'));
  await copyData(story, 'backup', 'controller');
  await section(page, 'Compare and decide').click();
  await page.getByText('a new greeting').waitFor();
  await page.locator('.diff-added').getByText('avast').waitFor();
  await checkLooks(t, page, 'recovery');
  await button(page, 'Adopt the newer state').click();
  await button(page, /^Adopt$/).click();
  await page.getByText('is ahead of the controller').first().waitFor({ state: 'detached' });
  t.equal(await cluster.ask(1), 'avast');
}

async function removeNode(t: Test, { page, cluster }: Story): Promise<void> {
  await page.goto(`${cluster.url}/nodes/node-1`);
  await button(page, /^Remove/).click();
  await page.getByRole('dialog').getByText('The spec names node-1 in services.web.nodes').waitFor();
  await checkLooks(t, page, 'remove-named-node');
}

async function rollOut(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await copyData(story, 'backup', 'controller');
  await section(page, 'Compare and decide').click();
  await button(page, 'Roll out the restored spec').click();
  await button(page, /^Roll out$/).click();
  await heading(page, /^Rollout of revision \d succeeded/).waitFor();
  t.equal(await cluster.ask(1), 'ahoy');
}
