import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster, withNodes } from './made-up-cluster.js';
import { madeUpNode } from './made-up-nodes.js';
import { goTo, heading } from './story.js';
import { region, table, visit } from './visit.js';

const options = { skip: needs('chromium') };

test('the first page says that all is well, and shows the traffic', options, async (t) => {
  const { page, problems } = await visit(t, madeUpCluster('none'));
  await heading(page, 'Everything is fine').waitFor();
  await page.getByText('3 services on 12 nodes').waitFor();
  const traffic = region(page, 'Traffic');
  for (const name of [
    /^Requests\s*\d+\/s/,
    /^Status\s*2xx .*\/s\s*3xx .*\/s\s*4xx .*\/s/,
    /^Errors\s*<0.1%/,
    /^Latency\s*p50 .* ms\s*p95 .* ms\s*p99/,
  ]) {
    await traffic.getByRole('figure').filter({ hasText: name }).waitFor();
  }
  await checkLooks(t, page, 'activity');
  await traffic.getByRole('button', { name: 'Nodes' }).click();
  const nodes = table(page, 'Traffic by node');
  await nodes.getByRole('row').filter({ hasText: 'gw-3' }).waitFor();
  t.match(await nodes.getByRole('row').first().textContent(), 'NowAverage');
  t.match(page.url(), /\?by=node$/, 'the address keeps the choice');
  await nodes.getByRole('button', { name: 'Show only gw-3 in the charts' }).click();
  await traffic.getByRole('figure').filter({ hasText: /p99/ }).waitFor();
  await traffic.getByRole('button', { name: 'Routes' }).click();
  await table(page, 'Traffic by route').getByText('/<script>alert(1)</script>\ufffd').waitFor();
  await checkLooks(t, page, 'activity-routes');
  await traffic.getByRole('button', { name: '90 d' }).click();
  await page.waitForURL(/period=90d/);
  t.same(problems, []);
});

test('the first page names the problem, its beginning and the last change', options, async (t) => {
  const { page, controller, problems } = await visit(t, madeUpCluster('none'));
  await heading(page, 'Everything is fine').waitFor();
  controller.answer(madeUpCluster('backend'));
  await heading(page, 'shop on gw-3 answers 20% of its requests with an error.').waitFor();
  await page.getByText(/revision 12 by anna/).waitFor();
  await page.getByText('Node gw-10 is down').waitFor();
  t.match(await page.title(), /^2 problems/);
  await region(page, 'Traffic').getByRole('button', { name: 'Backends' }).click();
  const failing = table(page, 'Traffic by backend').getByRole('row').filter({ hasText: '10.0.0.3:8080' });
  await failing.getByText('now 20%').waitFor();
  await checkLooks(t, page, 'activity-problem');
  await goTo(page, 'Nodes');
  await checkLooks(t, page, 'nodes-problem');
  await goTo(page, 'Activity');
  await page.getByRole('link', { name: 'Show its logs' }).click();
  t.equal(await page.getByRole('combobox', { name: 'Service' }).inputValue(), 'shop');
  t.equal(await page.getByRole('combobox', { name: 'Node' }).inputValue(), 'gw-3');
  t.same(problems, []);
});

test('an empty cluster and one without services say what to do', options, async (t) => {
  const { page, controller } = await visit(t, withNodes([]));
  await page.getByText('No nodes have joined yet').waitFor();
  controller.answer(withNodes([madeUpNode('gw-1', 'lisbon', [])]));
  await page.reload();
  await page.getByText('1 node joined, and nothing runs there yet').waitFor();
  await checkLooks(t, page, 'activity-no-services');
  controller.answer({ ...madeUpCluster('none'), 'traffic.query': withNodes([])['traffic.query'] ?? never });
  await page.getByText('No requests in the last 15 min').waitFor();
  await checkLooks(t, page, 'activity-no-traffic');
});

const never = (): never => {
  throw new Error('not reached');
};

test('the headline agrees with the list of services, even if the status is older', options, async (t) => {
  const services = madeUpCluster('backend')['service.list'];
  const { page } = await visit(t, {
    ...madeUpCluster('none'),
    ...(services && { 'service.list': services }),
  });
  await heading(page, /shop/).waitFor();
  await checkLooks(t, page, 'activity-older-status');
});
