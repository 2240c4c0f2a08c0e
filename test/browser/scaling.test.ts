import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, heading, names, rollOut, runStory, type Story, serve, spec } from './story.js';

const counted = (count: number): string => spec('ahoy').replace('nodes: all', `count: ${count}`);

runStory(
  'the console scales a service',
  [
    ['the plan says where instances stop, and why', plan],
    ["the service's page changes the count", scale],
    ["a count that was changed elsewhere isn't overwritten", outdated],
  ],
  (story) => serve(story, names, counted(3)),
);

async function plan(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Apply');
  await page.getByText('Based on revision 1').waitFor();
  await page.getByLabel('Spec (YAML)').fill(counted(1));
  await page.getByRole('button', { name: 'Plan', exact: true }).click();
  await page.getByText('1 of 1 on node-1').waitFor();
  await page.getByText('stops on node-2, node-3: the count is lower').waitFor();
  await checkLooks(t, page, 'apply-plan-instances');
}

async function scale(t: Test, { page, cluster }: Story): Promise<void> {
  await goTo(page, 'Services');
  await page.getByRole('link', { name: 'web', exact: true }).first().click();
  await button(page, 'Scale…').click();
  const dialog = page.getByRole('dialog');
  const submit = async (count: string): Promise<void> => {
    await dialog.getByLabel('Instances').fill(count);
    await dialog.getByRole('button', { name: 'Scale', exact: true }).click();
  };
  await submit('4');
  await dialog.getByText('Service web: only 3 of 4 instances have a node').first().waitFor();
  await checkLooks(t, page, 'service-scale');
  await submit('2');
  await heading(page, /^Rollout of revision 2 succeeded/).waitFor();
  t.equal(await cluster.ask(2), 'ahoy');
  await t.rejects(cluster.ask(3), 'the third instance has stopped');
}

async function outdated(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  const dialog = page.getByRole('dialog');
  await page.goto(`${cluster.url}/services/web`);
  await button(page, 'Scale…').click();
  await dialog.getByLabel('Instances').fill('1');
  await rollOut(story, { spec: counted(3) });
  await dialog.getByRole('button', { name: 'Scale', exact: true }).click();
  await dialog.getByText('Revision 3 has changed web meanwhile').waitFor();
  await checkLooks(t, page, 'service-scale-outdated');
  await button(page, 'Show the current state').click();
  await button(page, 'Scale…').click();
  await dialog.getByText('Now: 3.').waitFor();
  t.equal(await cluster.ask(3), 'ahoy');
}
