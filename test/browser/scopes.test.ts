import { needs } from '@shoal/common/testing/needs';
import { loggedIn } from '@shoal/controller/testing/callers';
import { admin, type Cell, cells, specChanging, twoSites } from '@shoal/controller/testing/two-sites';
import { test } from 'tap';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button, heading, row } from './story.js';

/** Pages, and a text that appears once their data is loaded. */
const pages = {
  '/': 'from_web_b1',
  '/services': 'web',
  '/services/web': 'b1',
  '/logs': 'from_web_b1',
  '/events': 'from_web_b1',
  '/rollouts/1': 'p1',
  '/secrets': 'web-b1-key',
  '/certificates': 'No certificates in your scope',
  '/maintenance': 'b1',
  '/git': 'shoal git follow',
  '/signing-keys': 'No signing keys in your scope',
  '/backups': 'Last good backup',
  '/alerts': 'Earlier alerts',
  '/packages': 'shoal package add',
  '/controllers': 'leader',
  '/gossip-keys': 'Fingerprint',
  '/apply': 'only your scope',
  '/nodes/p1': 'in your scope',
  '/nodes/b1': 'from_web_b1',
};

test('the console for a user with a scope', { skip: needs('chromium') }, async (t) => {
  const world = await twoSites(t);
  const { controller } = world;
  const url = `http://${controller.addresses.http}`;
  const { page, context, problems } = await openPage(await launchBrowser(t));
  const { cookie } = await loggedIn(controller, 'wim', {
    role: 'operator',
    scope: { sites: ['berlin'], services: ['web'] },
  });
  await context.addCookies([{ name: 'shoal_session', value: cookie, url }]);
  const main = page.getByRole('main');
  const refused: string[] = [];
  page.on('response', (response) => response.status() === 403 && refused.push(response.url()));

  await t.test('pages show only the scope', async (t) => {
    for (const [path, text] of Object.entries(pages)) {
      await page.goto(`${url}${path}`);
      await main.getByText(text).first().waitFor({ state: 'attached' });
      t.notMatch(await main.textContent(), /from_db|from_web_p1/, path);
    }
    await button(page, 'wim').click();
    await page.getByText('Scope: location berlin; service web').waitFor();
    await checkLooks(t, page, 'scoped-node');
    await page.keyboard.press('Escape');
  });

  await t.test('only the own service can be drained', async (t) => {
    t.equal(await button(page, /^Drain/).count(), 1);
    await button(page, /^Drain web/).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Drain', exact: true }).click();
    await button(page, 'Undrain').click();
    await button(page, /^Drain web/).waitFor();
    t.same(controller.parts.nodes.view('b1').drainAsked, []);
  });

  await t.test('changed rights apply without a reload', async (t) => {
    const revision = await world.rollOut(specChanging(cells[1] as Cell), 'hold');
    await page.goto(`${url}/rollouts/${revision}`);
    await heading(page, /running/i).waitFor();
    t.equal(await button(page, /Pause|Abort/).count(), 0, 'no buttons for a rollout in paris');
    await controller.parts.people.setRole(
      { name: 'wim', role: 'operator', scope: { sites: ['paris'] } },
      admin,
    );
    await button(page, /Pause/).waitFor({ timeout: 60_000 });
  });

  await t.test('a viewer gets no buttons', async (t) => {
    await controller.parts.people.setRole(
      { name: 'wim', role: 'viewer', scope: { sites: ['paris'] } },
      admin,
    );
    await page.goto(`${url}/nodes`);
    await row(page, 'p1').getByRole('link', { name: 'p1' }).click();
    await main.getByText('from_db_p1').first().waitFor();
    t.equal(await button(page, /Drain|Repair/).count(), 0);
    await page.goto(`${url}/certificates`);
    await main.getByText('No certificates in your scope').waitFor();
    t.equal(await button(page, /Add certificate/).count(), 0);
  });
  t.same([...problems, ...refused], [], 'the browser reports no problems');
});
