import type { Page } from 'playwright-core';
import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, heading, names, post, runStory, type Story, section, serve, spec } from './story.js';

const canary = '\nrollout: { strategy: canary, canary: { nodes: 1 }, batch: 2, gate: { observe: 0s } }\n';
const change = (body: string, more = canary) => spec(body, more);

runStory(
  'rollouts are followed and controlled in the console',
  [
    ['a canary is paused, resumed and promoted', promote],
    ['an aborted rollout is rolled back', abort],
    ['an earlier revision is restored', restore],
    ['a node is drained and undrained', drain],
  ],
  (story) =>
    serve(story, names, spec('first', '\nrollout: { strategy: all-at-once, gate: { observe: 0s } }\n')),
);

async function promote(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await goTo(page, 'Apply');
  await page.getByText('Based on revision 1').waitFor();
  await page.getByLabel('Spec (YAML)').fill(change('second'));
  await button(page, 'Plan').click();
  await page.getByText('Canary first, in 2 batches. After the canary it waits to be promoted.').waitFor();
  t.same(await page.locator('.plan-batches li').allTextContents(), ['node-1 (canary)', 'node-2, node-3']);
  await checkLooks(t, page, 'apply-plan-canary');
  await goTo(page, 'Nodes');
  await post(story, '/spec/apply', { spec: change('second') });
  await page.getByText('The rollout of revision 2 is waiting for promotion').waitFor();
  await checkLooks(t, page, 'nodes-awaiting-promotion');
  await section(page, 'Show rollout').click();
  await heading(page, /^Rollout of revision 2 awaiting promotion/).waitFor();
  t.equal(await page.getByText('Show rollout').count(), 0, 'its own page has no banner');
  await page.getByRole('heading', { name: 'Batch 1 of 2 (canary) 1 of 1 done' }).waitFor();
  await page.getByRole('heading', { name: 'Batch 2 of 2 0 of 2 done, 2 waiting' }).waitFor();
  await checkLooks(t, page, 'rollout-awaiting-promotion');
  await button(page, 'Pause').click();
  await heading(page, /^Rollout of revision 2 paused/).waitFor();
  await page.getByText('Admin paused it').waitFor();
  await checkLooks(t, page, 'rollout-paused');
  await button(page, 'Resume').click();
  await heading(page, /awaiting promotion/).waitFor();
  t.equal(await cluster.ask(1), 'second');
  t.equal(await cluster.ask(2), 'first', 'only the canary runs it');
  await button(page, 'Promote').click();
  await heading(page, /^Rollout of revision 2 succeeded/).waitFor();
  await page.getByText('3 of 3 done').waitFor();
  t.equal(await button(page, /Abort|Pause/).count(), 0, 'there is nothing left to do');
  for (const node of [1, 2, 3]) t.equal(await cluster.ask(node), 'second');
}

async function abort(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/spec/apply', { spec: change('third') });
  await goTo(page, 'Revisions');
  await page.getByRole('row', { name: /^3 awaiting promotion/ }).waitFor();
  await checkLooks(t, page, 'rollouts-awaiting');
  await section(page, 'Details').first().click();
  await heading(page, /^Rollout of revision 3 awaiting promotion/).waitFor();
  await button(page, 'Abort…').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('1 node returns to its previous revision.').waitFor();
  await checkLooks(t, page, 'rollout-abort');
  await page.keyboard.press('Escape');
  await dialog.waitFor({ state: 'detached' });
  await button(page, 'Abort…').click();
  // Somebody else has already aborted it: the dialog shows the error.
  await post(story, '/rollout/abort', { revision: 3 });
  await dialog.getByRole('button', { name: 'Abort and roll back' }).click();
  await dialog.getByRole('alert').getByText('The rollout of revision 3').waitFor();
  await checkLooks(t, page, 'rollout-abort-refused');
  await dialog.getByRole('button', { name: 'Back', exact: true }).click();
  t.equal(await page.getByRole('alert').count(), 0);
  await heading(page, /^Rollout of revision 3 aborted, rolled back/).waitFor();
  await page.locator('[data-node="node-1"]').getByText('to revision 2').waitFor();
  await checkLooks(t, page, 'rollout-aborted');
  t.equal(await cluster.ask(1), 'second');
}

async function restore(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await goTo(page, 'Revisions');
  await section(page, '1').click();
  await heading(page, /^Revision 1/).waitFor();
  await checkLooks(t, page, 'revision-older');
  await button(page, 'Restore…').click();
  const dialog = page.getByRole('dialog');
  await post(story, '/nodes/node-3/drain', {});
  await dialog.getByText('Drained by an operator: node-3; it is changed like any other node').waitFor();
  await dialog.getByText('Changes from revision 3').waitFor();
  await dialog.locator('.diff-removed').getByText('third').waitFor();
  await dialog.locator('.diff-added').getByText('first').waitFor();
  await checkLooks(t, page, 'revision-restore');
  await dialog.getByLabel('Strategy').selectOption('Canary first, in batches');
  await dialog.getByText('Overrides the spec for this rollout only').waitFor();
  await dialog.getByLabel('Strategy').selectOption('As in revision 1');
  await dialog.getByLabel('Reason').fill('The first one was right');
  await dialog.getByRole('button', { name: 'Restore' }).click();
  await heading(page, /^Rollout of revision 4 succeeded/).waitFor();
  await section(page, 'Show changes').click();
  await page.getByText('The first one was right').waitFor();
  t.equal(await button(page, 'Restore…').count(), 0, 'it is the newest revision');
  t.equal(await cluster.ask(1), 'first');
  await post(story, '/nodes/node-3/undrain', {});
}

async function drain(t: Test, { page, cluster }: Story): Promise<void> {
  await goTo(page, 'Nodes');
  await section(page, 'node-2').click();
  await heading(page, /^node-2 healthy/).waitFor();
  for (let n = 0; n < 30; n += 1) await cluster.ask(2, n % 3 === 0 ? '/healthz/no' : '/');
  await button(page, 'Drain…').click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Load balancers stop sending new requests to its services').waitFor();
  t.equal(await dialog.getByText('No other node serves').count(), 0, 'two others do');
  await checkLooks(t, page, 'node-drain');
  await dialog.getByRole('button', { name: 'Drain' }).click();
  await page.getByText('Draining the node: load balancers are asked to send no new requests there').waitFor();
  await page.getByText('hasn’t confirmed').waitFor({ state: 'detached' });
  await page.getByRole('figure').filter({ hasText: 'Requests, web' }).getByText(/\d\/s/).waitFor();
  await page
    .getByRole('figure')
    .filter({ hasText: 'Latency, web' })
    .getByText(/p95 [\d.]+ ms/)
    .waitFor();
  await page.getByText('The node is drained. No requests arrive.').waitFor({ timeout: 90_000 });
  await checkLooks(t, page, 'node-drained');
  await goTo(page, 'Nodes');
  await page.locator('tr[data-node="node-2"]').getByText('draining').waitFor();
  await checkLooks(t, page, 'nodes-drained');
  await planWithDrained(t, page);
  await goTo(page, 'Nodes');
  await section(page, 'node-2').click();
  await button(page, 'Undrain').click();
  await page.getByText('The node is drained').waitFor({ state: 'detached' });
  await button(page, 'Drain…').waitFor();
}

/** Applies a change while node-2 is drained, with another strategy than the one in the spec. */
async function planWithDrained(t: Test, page: Page): Promise<void> {
  const drained = 'Drained by an operator: node-2; it is changed like any other node, and stays drained.';
  const dialog = page.getByRole('dialog');
  await goTo(page, 'Apply');
  // The editor still has the text from the first part.
  await button(page, 'Discard changes').click();
  await page.getByText('Based on revision 4').waitFor();
  await page.getByLabel('Spec (YAML)').fill(change('fourth'));
  await button(page, 'Plan').click();
  await page.getByText(drained).waitFor();
  await button(page, 'Apply…').click();
  await dialog.getByText(drained).waitFor();
  await dialog
    .getByRole('option', { name: 'As in the spec: canary first, in 2 batches' })
    .waitFor({ state: 'attached' });
  await dialog.getByLabel('Strategy').selectOption('All nodes at once');
  await dialog.getByText('on 3 nodes, all nodes at once.').waitFor();
  await checkLooks(t, page, 'apply-strategy');
  await dialog.getByRole('button', { name: 'Apply', exact: true }).click();
  await heading(page, /^Rollout of revision 5 succeeded/).waitFor();
  await page.getByText('all nodes at once').waitFor();
}
