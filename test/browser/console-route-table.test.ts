import type { Rights } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { oldBlueprintFiles } from '@shoal/common/testing/old-blueprints';
import { loggedIn } from '@shoal/controller/testing/callers';
import { specWith, twoSites } from '@shoal/controller/testing/two-sites';
import { test } from 'tap';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { button } from './story.js';

const backend = 'web';
const backends = { web: { service: 'web', port: 8080 } };
/** The most that a load balancer can have: 200 virtual hosts and 500 routes. */
const sites = Array.from({ length: 200 }, (_, site) => ({
  hosts: [`shop-${site}.example`],
  backend,
  routes: ['/api', '/cart', '/admin'].slice(0, 2 + (site % 2)).map((path) => ({ path, backend })),
}));
const tcp = [{ listenPort: 5432, backend, routes: [{ hosts: ['db.example'], backend }] }];
const provider = {
  issuer: 'https://id.example',
  clientId: 'a',
  clientSecret: { secret: 'sso' },
  emailDomains: ['*'],
};
const secret = { secret: 'sso' };
const create = { certificates: { keycloak: { hosts: ['keycloak.internal'] } } };
const balancers = {
  edge: {
    blueprint: 'haproxy',
    nodes: ['b1', 'p1'],
    params: { backends, sites, tcp, tlsCertificate: '/etc/ssl/shop.pem' },
    perNode: {
      p1: { sites: [{ hosts: [`${'long-name-'.repeat(6)}x.example`, '*.paris.example'], backend }] },
    },
  },
  front: {
    blueprint: 'haproxy',
    nodes: ['b1'],
    params: {
      ...{ listenPort: 8081, adminPort: 9281, backends: { id: { service: 'id', port: 8443 } } },
      sites: [{ hosts: ['id.example'], backend: 'id' }],
    },
  },
  id: {
    blueprint: 'keycloak',
    nodes: ['b2'],
    params: {
      ...{ publicUrl: 'https://id.example', certificate: { certificate: 'keycloak' } },
      ...{ databasePassword: secret, adminPassword: secret, automationSecret: secret },
    },
  },
  old: { blueprint: 'nginx-lb@1.2.0', nodes: ['b2'], params: { service: 'web', port: 8080 } },
  sso: { blueprint: 'oauth2-proxy', nodes: ['b2'], params: { ...provider, binary: '/usr/bin/oauth2-proxy' } },
};

test('the table of routes for large, old and shared load balancers', {
  skip: needs('chromium', 'git', 'git-history'),
}, async (t) => {
  const { controller, rollOut } = await twoSites(t);
  for (const { place, texts } of oldBlueprintFiles('nginx-lb@1.2.0')) {
    // A user's copy, because the released one can't be newly pinned.
    const definition = texts.get('blueprint.yaml')?.replace(/^description: .*/m, 'description: A copy') ?? '';
    const copy = { place, texts: new Map(texts).set('blueprint.yaml', definition) };
    await controller.parts.library.add(copy, { name: 'ann', role: 'admin', door: 'grpc' });
  }
  await controller.parts.secrets.set('sso', 'a-secret-of-sixteen', {
    name: 'ann',
    role: 'admin',
    door: 'grpc',
  });
  await rollOut(
    specWith((spec) => Object.assign(Object.assign(spec, { create }).services, balancers)),
    'hold',
  );
  const url = `http://${controller.addresses.http}`;
  const { page, context, problems } = await openPage(await launchBrowser(t));
  const panel = page.getByRole('region', { name: 'Virtual hosts and routes' });
  const yaml = page.getByRole('region', { name: 'YAML' });
  const names = () => panel.getByRole('rowheader').allTextContents();
  const open = async (service: string, rights: Rights) => {
    const { cookie } = await loggedIn(controller, rights.role, rights);
    await context.addCookies([{ name: 'shoal_session', value: cookie, url }]);
    await page.goto(`${url}/services/${service}`);
    await panel.waitFor();
  };

  await t.test('a viewer sees the nodes in the scope, and no buttons', async (t) => {
    await open('edge', { role: 'viewer', scope: { sites: ['paris'] } });
    t.match(await names(), { ...[/^long-name/, /5432db.example/, /TCP port 5432$/], length: 3 });
    t.equal(await panel.getByRole('button').count(), 0);
  });

  await t.test('the filter finds one of 500 routes', async (t) => {
    await open('edge', { role: 'operator' });
    await panel.getByText('25 of 702 rows').waitFor();
    await checkLooks(t, page, 'routes-many');
    await page.getByLabel('Filter routes').fill(' Shop-199.example/adm');
    await panel.getByText('Nothing matches').waitFor();
    t.same(await names(), ['shop-199.example', 'shop-199.example/admin ']);
  });

  await t.test('a draft returns after a reload, and a login gets its backend', async () => {
    await button(page, 'Login for shop-199.example/admin').click();
    await page.getByLabel('Groups').fill('admins');
    await page.reload();
    await page.getByLabel('Filter routes').fill('shop-199');
    await button(page, 'Login for shop-199.example/admin').click();
    await button(page, 'Review…').click();
    await yaml.getByText('service: sso, port: 4180').waitFor();
    await yaml.getByText('groups: [admins]').waitFor();
    await page.keyboard.press('Escape');
  });

  await t.test("the routes of Keycloak's adminNetworks are shown, and can't be edited", async (t) => {
    await open('front', { role: 'operator' });
    const row = panel.getByRole('row', { name: /id.example ?\/admin/ });
    await row.getByText('from adminNetworks').waitFor();
    t.equal(await row.getByRole('button').count(), 0);
    await row.locator('summary').click();
    await checkLooks(t, page, 'routes-implied');
  });

  await t.test('an old blueprint only offers what it has', async (t) => {
    await open('old', { role: 'operator' });
    await panel.getByText('has no virtual hosts, passwords or logins').waitFor();
    t.equal(await panel.getByRole('button', { name: /^(Password|Login|Add virtual)/ }).count(), 0);
    await button(page, 'Add route').click();
    await page.getByLabel('Path', { exact: true }).fill('/sso');
    await page.getByLabel('Send requests to').selectOption('Service sso');
    await button(page, 'Review…').click();
    await yaml.getByText('path: /sso, service: sso, port: 4180').waitFor();
  });
  t.same(problems, [], 'the browser reports no problems');
});
