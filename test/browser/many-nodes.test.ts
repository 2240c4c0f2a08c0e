import type { ServiceView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import type { Page } from 'playwright-core';
import { test } from 'tap';
import { madeUpCluster, withNodes } from './made-up-cluster.js';
import { madeUpNode } from './made-up-nodes.js';
import { servicesOf } from './made-up-services.js';
import { goTo } from './story.js';
import { region, table, visit } from './visit.js';

const options = { skip: needs('chromium') };

test('charts show time and values under the pointer, after a tap, and as a table', options, async (t) => {
  const { page, browser, controller } = await visit(t, madeUpCluster('backend'));
  const plot = (of: Page) => region(of, 'Traffic').locator('.chart-plot');
  const readings = (of: Page) => region(of, 'Traffic').locator('.chart-reading');
  await plot(page).first().hover();
  await readings(page).nth(3).waitFor();
  t.match(await readings(page).first().textContent(), /^\d\d:\d\d:\d\drequests \d+\/s/);
  t.match(await readings(page).nth(3).textContent(), /p50 .* ms.*p99 .* ms/, 'all charts show the same time');
  t.ok((await table(page, 'Requests').getByRole('row').count()) > 10, 'there is a table for screen readers');
  const phone = await browser.newContext({ viewport: { width: 390, height: 800 }, hasTouch: true });
  const touched = await phone.newPage();
  await touched.goto(controller.url);
  await plot(touched).first().tap();
  await readings(touched).first().getByText(/\d\/s/).waitFor();
  await touched.getByRole('heading', { name: 'Traffic' }).tap();
  await readings(touched).first().waitFor({ state: 'detached' });
});

/** Runs in the page: the names of the first eight nodes. */
const firstNodes = `[...document.querySelectorAll('tr[data-node]')].slice(0, 8).map((row) => row.dataset.node)`;

/** Runs in the page: the longest time from an input to the next picture, ms. */
const watchDelays = `
  window.delays = [];
  new PerformanceObserver((list) => {
    for (const { name, duration } of list.getEntries()) window.delays.push([name, duration]);
  }).observe({ type: 'event', durationThreshold: 16, buffered: true });
`;

test('100 services can be searched, and appear as the user scrolls', options, async (t) => {
  const [first] = servicesOf('none');
  const services = Array.from(
    { length: 100 },
    (_, index) => ({ ...first, name: `web-${index}` }) as ServiceView,
  );
  const { page } = await visit(
    t,
    { ...madeUpCluster('none'), 'service.list': () => ({ services }) },
    '/services',
  );
  const rows = table(page, /^Services/).getByRole('link');
  await page.getByLabel('Find a service').fill('web-77');
  await rows.getByText('web-77').waitFor();
  t.equal(await rows.count(), 1);
  await page.getByLabel('Find a service').fill('');
  await until('all services after scrolling', async () => {
    await page.evaluate('window.scrollTo(0, document.documentElement.scrollHeight)');
    return (await rows.count()) === 100;
  });
});

test('500 nodes can be searched, filtered and grouped', options, async (t) => {
  const sites = ['berlin', 'lisbon', 'oslo', 'porto', 'rome'];
  const nodes = Array.from({ length: 500 }, (_, index) =>
    madeUpNode(`gw-${index + 1}`, sites[index % 5] ?? '', index % 2 === 0 ? ['shop'] : ['shop', 'auth']),
  ).map((node, index) => (index % 100 === 42 ? { ...node, status: 'unhealthy' as const } : node));
  const { page, controller } = await visit(t, withNodes(nodes), '/nodes');
  const rows = page.locator('tr[data-node]');
  const listed = (number: number) =>
    page.getByRole('button', { name: `all ${number}`, exact: true }).waitFor();
  await listed(500);
  t.same(
    await page.evaluate<string[]>(firstNodes),
    ['gw-43', 'gw-143', 'gw-243', 'gw-343', 'gw-443', 'gw-1', 'gw-6', 'gw-11'],
    'problems first, then by site in natural order',
  );
  await page.evaluate(watchDelays);
  const search = page.getByLabel('Search nodes');
  await search.pressSequentially('gw-10');
  await rows.nth(11).waitFor({ state: 'detached' });
  t.equal(await rows.count(), 11);
  await search.fill('');
  await listed(500);
  await page.getByLabel('Location').selectOption('oslo');
  await listed(100);
  await page.getByLabel('Location').selectOption('');
  await listed(500);
  await page.getByRole('button', { name: /^unhealthy/ }).click();
  await rows.nth(5).waitFor({ state: 'detached' });
  await page.getByRole('button', { name: /^all/ }).click();
  await rows.nth(20).waitFor();
  for (const node of nodes.slice(0, 50)) controller.publish('event.watch', { type: 'node', node });
  await page.getByRole('button', { name: /theme/ }).click();
  await goTo(page, 'Logs');
  await goTo(page, 'Nodes');
  await listed(500);
  const delays = await page.evaluate<readonly (readonly [string, number])[]>('window.delays');
  const slowest = delays.toSorted(([, a], [, b]) => b - a).slice(0, 5);
  t.comment(`slowest interactions: ${slowest.map(([name, ms]) => `${name} ${ms} ms`).join(', ')}`);
  t.ok((await rows.count()) < 200, 'rows out of sight are not in the page');
  const last = page.locator('tr[data-node="gw-500"]');
  await until('the last node after scrolling', async () => {
    await page.evaluate('window.scrollTo(0, document.documentElement.scrollHeight)');
    return await last.isVisible();
  });
});
