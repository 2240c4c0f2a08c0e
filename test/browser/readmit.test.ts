import type { Test } from 'tap';
import { checkLooks } from './looks.js';
import { button, goTo, logInFirst, post, row, runStory, type Story } from './story.js';

let aheadMs = 0;

runStory(
  'a node whose certificate has expired',
  [['is found on the overview, and readmitted', readmit]],
  logInFirst,
  {
    settings: { certificateTtl: '1h' },
    now: () => Date.now() + aheadMs,
  },
);

async function readmit(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await goTo(page, 'Nodes');
  await cluster.join('node-1', (await post<{ token: string }>(story, '/tokens', {})).token);
  await row(page, 'node-1').getByText('connected').waitFor();
  await cluster.stopAgent(1);
  aheadMs = 61 * 60_000;
  await page.clock.setSystemTime(Date.now() + aheadMs);
  await page.goto(cluster.url);
  await page.getByText('The certificate of node node-1 has expired').waitFor();
  await checkLooks(t, page, 'locked-out-overview');
  await page.getByRole('link', { name: 'let it back in' }).click();
  await page.getByText('The node is locked out.').waitFor();
  await checkLooks(t, page, 'locked-out-node');
  await button(page, /^Readmit$/).click();
  await t.resolves(page.getByText('The node is readmitted.').waitFor());
}
