import type { OperationOutput } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, heading, runStory, type Story, section, serve, spec } from './story.js';

runStory(
  "a node's page changes its name and address",
  [
    ['a node is renamed, and its old page leads to the new one', rename],
    ['an empty address lets the node choose', readdress],
  ],
  (story) => serve(story, ['node-1'], spec('ahoy from node-1').replace('nodes: all', 'nodes: [node-1]')),
);

async function isRolledOut({ context, cluster }: Story): Promise<boolean> {
  const response = await context.request.get(`${cluster.url}/api/v1/revisions`);
  return ((await response.json()) as OperationOutput<'revision.list'>).revisions[0]?.status === 'active';
}

async function rename(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await until('the rollout', () => isRolledOut(story));
  await section(page, 'node-1').click();
  await button(page, 'Rename…').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('New name').fill('web.berlin');
  await checkLooks(t, page, 'node-rename');
  await dialog.getByRole('button', { name: 'Rename' }).click();
  await dialog.getByRole('link', { name: 'Revision 2' }).waitFor();
  await dialog.getByText('Parameters in the spec contain "node-1"').waitFor();
  await page.getByText('This node was renamed to').waitFor();
  await checkLooks(t, page, 'node-renamed');
  await button(page, 'Done').click();
  await heading(page, /^web.berlin healthy/).waitFor();
  await page.getByText('former names').waitFor();
  t.equal(await cluster.ask(1), 'ahoy from node-1');
}

async function readdress(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await until('the rollout', () => isRolledOut(story));
  await button(page, 'Change address…').click();
  const dialog = page.getByRole('dialog');
  await checkLooks(t, page, 'node-readdress');
  await dialog.getByRole('button', { name: 'Change address' }).click();
  await dialog.waitFor({ state: 'detached' });
}
