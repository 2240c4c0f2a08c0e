import { parseSpec } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { loggedIn } from '@shoal/controller/testing/callers';
import { twoSites } from '@shoal/controller/testing/two-sites';
import { test } from 'tap';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button, section } from './story.js';

const spec = `cluster: shoal
services:
  api:
    blueprint: app
    count: 0
    params: { package: python3, command: [python3, app.py], port: 8104, environment: { API_TOKEN: old-token } }
  box:
    blueprint: container
    count: 0
    params: { image: "127.0.0.1:1/box@sha256:${'a'.repeat(64)}", port: 8105 }
  gw:
    blueprint: krakend
    count: 0
    params:
      configuration: { timeout: 3s }
      endpoints: [{ path: /users, backends: [{ urlPattern: / }] }]
      environment: { AUDIT: { address: box, via: proxy, hostHeader: box.internal } }
`;

test("an operator with a scope fills in a service's form", { skip: needs('chromium') }, async (t) => {
  const world = await twoSites(t);
  const { controller } = world;
  const { revisions, rollouts, vault } = controller.parts;
  await world.rollOut(spec);
  const url = `http://${controller.addresses.http}`;
  const { page, context, problems } = await openPage(await launchBrowser(t));
  const { cookie } = await loggedIn(controller, 'wim', {
    role: 'operator',
    scope: { services: ['api', 'box', 'gw'] },
  });
  await context.addCookies([{ name: 'shoal_session', value: cookie, url }]);
  const group = page.getByRole('group', { name: 'Environment', exact: true });
  const field = (label: string) => group.getByLabel(label, { exact: true });
  const asSecret = (name: string) => field(`Store ${name} as a secret`);
  const open = async (service: string) => {
    await page.goto(`${url}/services/${service}`);
    await page.getByRole('link', { name: 'Change settings' }).click();
  };
  const add = async (number: number, name: string, value: string) => {
    await button(page, 'Add to Environment').click();
    await field(`Name ${number}`).pressSequentially(name);
    await field(`Value ${number}`).pressSequentially(value);
  };
  /** The service's new parameters, with the value of each secret in place of its name. */
  const apply = async (service: string) => {
    const revision = rollouts.versions.latest + 1;
    await button(page, /^Apply$/).click();
    await until('the revision is active', () => rollouts.versions.lastSuccess === revision);
    const { params } = parseSpec((await revisions.record(revision)).spec, 'spec').services[service] ?? {};
    return JSON.parse(JSON.stringify(params), (key, name) => (key === 'secret' ? vault.reveal(name) : name));
  };

  await t.test('a variable is a secret by its name or by choice, and needs no quotes', async (t) => {
    await open('api');
    await group.getByText('This looks like a secret').waitFor();
    await asSecret('API_TOKEN').check();
    await group.getByText('Earlier revisions still show this value').waitFor();
    await add(2, 'DB_PASSWORD', 'hush "one" ');
    await add(3, 'SEED', 'hu');
    await asSecret('SEED').check();
    await group.getByText('A secret needs at least 4 characters').waitFor();
    await field('Value 3').fill('hush\ntwo');
    t.notMatch(await page.evaluate('JSON.stringify([sessionStorage, localStorage])'), /hush/);
    await add(4, 'MAP_TOKEN', '');
    await asSecret('MAP_TOKEN').uncheck();
    await field('Value 4').fill('public');
    t.notMatch(await page.getByRole('main').textContent(), /quotes/);
    await add(5, 'WORKERS', '"4"');
    await group.getByText('The quotes are part of the value').waitFor();
    await page.getByLabel('YAML').getByText('WORKERS').waitFor();
    await checkLooks(t, page, 'form-secrets');
    await field('Value 5').fill('4');
    await button(page, 'Review…').click();
    await page.getByText(/MAP_TOKEN looks like a secret.*; store it as a secret/).waitFor();
    await checkLooks(t, page, 'form-secrets-review');
    t.notMatch(vault.names().join(), /api-/, 'nothing is stored before it is applied');
    t.strictSame((await apply('api')).environment, {
      API_TOKEN: { secret: 'old-token' },
      DB_PASSWORD: { secret: 'hush "one" ' },
      SEED: { secret: 'hush\ntwo' },
      MAP_TOKEN: 'public',
      WORKERS: '4',
    });
  });

  await t.test('a secret gets a new value, or a random one', async (t) => {
    await open('api');
    await field('Value 2').selectOption('New secret that you enter…');
    await field('Value 2').fill('hush three');
    await add(6, 'SESSION_SECRET', '');
    await checkLooks(t, page, 'form-secrets-stored');
    await button(page, 'Choose or generate one').click();
    await button(page, 'Review…').click();
    t.match((await apply('api')).environment, {
      API_TOKEN: { secret: 'old-token' },
      DB_PASSWORD: { secret: 'hush three' },
      SESSION_SECRET: { secret: /^\w{32}$/ },
    });
  });

  await t.test("a container's secret variables go where it accepts them", async (t) => {
    await open('box');
    await add(1, 'DB_PASSWORD', 'hush four');
    await add(2, 'DEBUG', 'false');
    await button(page, /^More settings/)
      .first()
      .click();
    await button(page, 'Add to Secret environment').click();
    const secrets = page.getByRole('group', { name: 'Secret environment' });
    await secrets.getByLabel('Name 1').fill('SEED');
    await secrets.getByLabel('Value 1').selectOption('New secret that you enter…');
    await secrets.getByLabel('Value 1 as a new secret').pressSequentially('hush five');
    t.notMatch(await page.evaluate('JSON.stringify(sessionStorage)'), /hush/);
    await checkLooks(t, page, 'form-secrets-container');
    await button(page, 'Review…').click();
    const { environment, secretEnvironment } = await apply('box');
    t.strictSame(environment, { DEBUG: 'false' });
    t.strictSame(secretEnvironment, { SEED: { secret: 'hush five' }, DB_PASSWORD: { secret: 'hush four' } });
  });

  await t.test('pasted JSON can have comments, and a mistake names its line', async (t) => {
    await open('gw');
    const json = page.getByLabel('Configuration', { exact: true });
    await json.fill('{\n"name": "a"\n"timeout": "9s" }');
    await page.getByText(/isn’t valid JSON.*line 3/).waitFor();
    await json.fill('{\n// Slow backends\n"timeout": "9s" }');
    await button(page, 'Review…').click();
    t.strictSame((await apply('gw')).configuration, { timeout: '9s' });
  });

  await t.test(
    "a gateway's backend is chosen among the services, and a call keeps its options",
    async (t) => {
      await open('gw');
      await page
        .getByRole('group', { name: 'Endpoints' })
        .getByLabel('Service', { exact: true })
        .selectOption('api');
      await button(page, 'Add to Environment').click();
      await field('Name 2').fill('MODE');
      await field('Value 2').fill('fast');
      await checkLooks(t, page, 'form-gateway');
      await button(page, 'Review…').click();
      const { endpoints, environment } = await apply('gw');
      t.strictSame(endpoints, [{ path: '/users', backends: [{ urlPattern: '/', service: 'api' }] }]);
      t.strictSame(environment, {
        AUDIT: { address: 'box', via: 'proxy', hostHeader: 'box.internal' },
        MODE: 'fast',
      });
    },
  );

  await t.test("the gateway's recipe offers the services", async (t) => {
    await page.goto(`${url}/catalog`);
    await section(page, 'API gateway').click();
    await page.getByLabel('Your API', { exact: true }).selectOption('api');
    await page.getByLabel('Address of your API').waitFor({ state: 'detached' });
    await checkLooks(t, page, 'recipe-gateway');
  });
  t.same(problems, []);
});
