import type { TopologyView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import type { Locator, Page } from 'playwright-core';
import { test } from 'tap';
import type { Answers } from './fake-controller.js';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { hugeMap, type MadeUpMap, smallMap } from './made-up-map.js';
import { button, heading } from './story.js';
import { region, table, visit } from './visit.js';

function answersFor(view: TopologyView): Answers {
  return { ...madeUpCluster(view.faults.length > 0 ? 'backend' : 'none'), 'topology.get': () => view };
}

async function isInFirstScreen(page: Page, element: Locator): Promise<boolean> {
  const box = await element.boundingBox();
  if (box === null) return false;
  const shown = `document.elementFromPoint(${box.x + 5}, ${box.y + box.height - 5})?.closest('a')?.textContent`;
  return (await page.evaluate(`scrollY === 0 && ${shown}`)) === (await element.textContent());
}

const stoppedDatabase = () =>
  smallMap(305, 0.4).fault('db', 'db-1', 'db on db-1 refuses connections', ['shop', 'edge', 'shop.example']);

test('the map', { skip: needs('chromium') }, async (t) => {
  const { page, controller, problems } = await visit(t, answersFor(smallMap().view()));
  const map = region(page, 'Map');
  const service = (name: string) => map.locator(`[data-vertex="service:${name}"]`);
  const cause = map.getByRole('link', { name: /Open the logs$/ });
  const names = async () => (await map.locator('.map-name').allTextContents()).sort();
  const answer = (made: MadeUpMap) => controller.answer(answersFor(made.view()));
  const open = async (made: MadeUpMap, path = '/') => {
    answer(made);
    await page.goto(`${controller.url}${path}`);
    await map.locator('[data-health]').first().waitFor();
  };

  await t.test('shows figures, the primary and a rollout, and stays in place', async (t) => {
    await map.getByText('305/s 42 ms 0% errors').first().waitFor();
    await service('db').getByRole('link', { name: 'db-1 primary healthy' }).waitFor();
    const boxes = async () =>
      Promise.all((await map.getByRole('listitem').all()).map((one) => one.boundingBox()));
    const before = await boxes();
    answer(
      smallMap(12_345, 0.03)
        .instance('shop', 'gw-1', { rollout: 'succeeded' })
        .instance('shop', 'gw-9', { rollout: 'offered' }),
    );
    await map.getByText('12,345/s 42 ms 3.0% errors').waitFor();
    await service('shop').getByRole('link', { name: 'gw-9 in progress' }).waitFor();
    await service('shop').getByText('1 of 2 updated').waitFor();
    t.same(await boxes(), before);
    await checkLooks(t, page, 'map');
  });

  await t.test('names whom a firewall has refused, and in the table the line that admits them', async (t) => {
    await open(smallMap().refusal('db', 'auth', 'gw-1'));
    await service('db').getByText('Refused auth on gw-1').waitFor();
    await checkLooks(t, page, 'map-refusal');
    const size = page.viewportSize() ?? { width: 1280, height: 800 };
    await page.setViewportSize({ width: 390, height: 800 });
    t.match(await table(page, /^Map/).textContent(), 'in services.auth, add to needs: [db]');
    await page.setViewportSize(size);
  });

  await t.test('moves only under the pointer, and never with reduced motion', async (t) => {
    await open(smallMap());
    const isMoving = () => page.evaluate('document.querySelector(".map-flow").getAnimations().length > 0');
    await page.emulateMedia({ reducedMotion: 'no-preference' });
    t.notOk(await isMoving());
    await service('edge').hover();
    t.ok(await isMoving());
    await page.emulateMedia({ reducedMotion: 'reduce' });
    t.notOk(await isMoving());
  });

  await t.test('marks the cause in the first screen, and leads to its logs', async (t) => {
    await open(stoppedDatabase());
    t.match(await service('db').textContent(), /cause.*db on db-1 refuses connections/);
    t.match(await service('shop').textContent(), /affected/);
    t.notMatch(await service('auth').textContent(), /affected|cause/);
    t.ok(await isInFirstScreen(page, cause));
    await page.setViewportSize({ width: 390, height: 800 });
    await table(page, /^Map/).waitFor();
    t.ok(await isInFirstScreen(page, cause), 'also on a narrow screen');
    await checkLooks(t, page, 'map-fault');
    await region(page, 'Graph').getByText('Open the logs').click();
    await page.waitForURL(/\/logs\?node=db-1&service=db$/);
  });

  await t.test('has a table for the keyboard', async (t) => {
    await open(stoppedDatabase());
    await map.getByRole('button', { name: 'Table' }).press('Enter');
    await table(page, /^Map/).waitFor();
    t.match(await service('shop').textContent(), 'edge 305/s 42 ms 40% errors');
    await checkLooks(t, page, 'map-table');
    for (const key of ['Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await page.waitForURL(/\/logs\?node=db-1&service=db$/);
  });

  await t.test('groups a large cluster, opens groups and finds paths', async (t) => {
    await open(hugeMap().fault('app-77', 'node-383', 'app-77 doesn’t answer', ['edge-2']));
    t.ok(await isInFirstScreen(page, cause));
    await service('app-77').getByRole('link', { name: 'node-383 failing' }).waitFor();
    await checkLooks(t, page, 'map-huge');
    await map.getByRole('link', { name: '29 services' }).click();
    await button(page, 'Show more (19 left)').click();
    await service('app-85').waitFor();
    await page.goBack();
    await map.getByRole('searchbox').fill(' WWW-3.app-5.example');
    await service('app-5').waitFor();
    t.same(await names(), ['app-5', 'db-5', 'edge-2', 'www-3.app-5.example']);
    await map.getByRole('searchbox').fill('nowhere');
    await map.getByText('Nothing on the map matches.').waitFor();
    await button(page, 'Show the whole map').click();
    await cause.waitFor();
  });

  await t.test('scrolls to the worst of many causes', async (t) => {
    const made = hugeMap();
    for (let app = 84; app > 60; app -= 1) made.fault(`app-${app}`, `node-${app * 5}`, `app-${app} fails`);
    await page.setViewportSize({ width: 1280, height: 600 });
    await open(made);
    t.ok(await isInFirstScreen(page, cause.filter({ hasText: 'app-84' })));
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  await t.test('shows only its own paths on a service’s page', async (t) => {
    await open(smallMap(), '/services/shop');
    t.same(await names(), ['db', 'edge', 'shop', 'shop.example']);
  });

  await t.test('shows long names and markup as text', async (t) => {
    const [markup, long] = ['<img src=x onerror=alert(1)>', 'w'.repeat(250)];
    await open(
      smallMap()
        .service(long, 'service', markup, [long])
        .host(`${markup}\u202e`, 'edge', long, 1)
        .link('edge', long, 1)
        .fault(long, long, `${markup} ${long}`),
    );
    await map.getByText(`${markup}\ufffd`).waitFor();
    t.equal(await map.locator('img').count(), 0);
    await checkLooks(t, page, 'map-names');
  });

  await t.test('calls nothing healthy while the controller is silent', async (t) => {
    await open(smallMap());
    let resume = () => {};
    const resumed = new Promise<void>((resolve) => {
      resume = resolve;
    });
    await page.route('**/topology.get*', (route) => resumed.then(() => route.continue()));
    await map.getByText('This map is outdated.').waitFor();
    await heading(page, 'The current state is unknown').waitFor();
    t.equal(await map.locator('.tone-good').count(), 0);
    t.notMatch(await map.textContent(), /healthy|305/);
    await checkLooks(t, page, 'map-outdated');
    resume();
    await heading(page, 'Everything is fine').waitFor();
    await service('shop').getByText('7 more healthy').waitFor();
  });

  await t.test('doesn’t say that all is well if the map fails', async (t) => {
    const { 'topology.get': _, ...others } = madeUpCluster('none');
    controller.answer(others);
    await map.getByText('no answer for topology.get').waitFor();
    await heading(page, 'The current state is unknown').waitFor();
    t.equal(await map.locator('.tone-good').count(), 0);
  });
  t.same(problems, []);
});
