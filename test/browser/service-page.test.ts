import type { DrillResultView, EditedSpec, ServiceFirewallView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { test } from 'tap';
import type { Answers } from './fake-controller.js';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button } from './story.js';
import { region, visit } from './visit.js';

const cluster = madeUpCluster('none');
const environment = {
  DATABASE_URL: { database: 'shop', service: 'db', password: { secret: 'db-password' } },
  CACHE: { address: 'cache' },
};
const content = {
  cluster: 'harbor',
  rollout: { canary: { promote: '10m' } },
  services: {
    auth: {
      blueprint: 'app',
      nodes: 'all',
      params: { upload: 'a', environment },
      rollout: { strategy: 'canary' },
    },
    worker: { blueprint: 'app', nodes: 'all', extends: 'auth' },
    shop: { blueprint: 'nginx', nodes: 'all', params: { upload: 'b' } },
  },
} as EditedSpec['content'];
const firewall: ServiceFirewallView = {
  ...{ service: 'auth', state: 'closed', publicPorts: [], closedPorts: [8080], closesInMs: null, scans: 0 },
  admits: ['gateway', '10.0.0.0/24'],
  visitors: [
    {
      ...{ client: 'blog on web-1', caller: 'blog', node: 'web-1', isInternet: false, port: 'port 8080' },
      ...{ outcome: 'refused', lastAt: Date.now() - 60_000, remedy: 'calls: [auth] in blog' },
    },
  ],
};
const last: DrillResultView = {
  ...{ outcome: 'restored', text: '', at: Date.now() - 6 * 3_600_000, backupAt: null, seconds: 94 },
  applications: [{ service: 'auth', outcome: 'passed', text: 'served 12 requests' }],
};

test("a service's page", { skip: needs('chromium') }, async (t) => {
  let drills = 0;
  const answers: Answers = {
    ...cluster,
    'spec.edit': () => ({ spec: '', content, diff: '', basedOn: 12, warnings: [] }),
    'firewall.get': () => ({ services: [firewall], problems: [] }),
    'backup.drill': () => {
      drills += 1;
      return { drills: [] };
    },
    'status.get': (input) => ({
      ...(cluster['status.get'] as NonNullable<Answers['status.get']>)(input),
      dataBackups: ['db', 'shop'].map((service) => ({
        service,
        state: 'ok',
        lastAt: Date.now() - 7_200_000,
      })),
      drills: ['db', 'shop'].map((service) => ({
        ...{ service, state: 'idle', verdict: last },
        last: service === 'db' ? last : { ...last, applications: [] },
      })),
    }),
  };
  const { page, controller } = await visit(t, answers, '/services/auth');
  const variables = region(page, 'Variables');

  await t.test('shows references in words, who may reach it, and the drill that tried it', async (t) => {
    await variables.getByText('database shop on db').waitFor();
    t.match(await variables.textContent(), /CACHEaddress of cache/);
    t.match(await region(page, 'About').textContent(), /released withworker/);
    await region(page, 'Who may reach it').getByText('gateway, 10.0.0.0/24').waitFor();
    t.match(await region(page, 'Who may reach it').textContent(), /Refused blog on web-1.*calls: \[auth\]/);
    t.match(await region(page, 'Backups').textContent(), /db.*restored 6 h ago.*auth served 12 requests/);
    await checkLooks(t, page, 'service-page');
  });

  await t.test('says before a deploy what else it releases, and that a canary will wait', async (t) => {
    await button(page, 'Deploy…').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('The other nodes will wait until it has been healthy for 10m.').waitFor();
    t.match(await dialog.textContent(), 'This also releases worker.');
    await dialog.getByLabel('Strategy').selectOption('all-at-once');
    await dialog.getByText('will wait').waitFor({ state: 'detached' });
    await dialog.getByLabel('Strategy').selectOption('');
    await dialog.getByLabel('Together with').selectOption('shop');
    await dialog.getByLabel('Release of shop').waitFor();
    t.notMatch(await dialog.textContent(), 'will wait', 'its own settings only apply to it alone');
    await button(page, 'Cancel').click();
  });

  await t.test('shows its own last drill, and starts one', async (t) => {
    await page.goto(`${controller.url}/services/shop`);
    await button(page, 'Run a drill of shop').click();
    await until('the request', () => drills === 1);
    t.match(await region(page, 'Backups').textContent(), /last backup2 h agolast drillrestored 6 h ago/);
  });

  await t.test('keeps the place of Deploy and Variables, and shows why they are missing', async (t) => {
    const answered = Promise.withResolvers<void>();
    await page.route(/spec\.edit/, (route) => answered.promise.then(() => route.abort()), { times: 1 });
    await page.goto(`${controller.url}/services/auth`);
    await variables.getByText('Loading the settings…').waitFor();
    t.ok(await button(page, 'Deploy…').isDisabled());
    answered.resolve();
    await button(page, 'Load the settings again').click();
    await variables.getByText('database shop on db').waitFor();
  });

  await t.test('opens by itself once the controller has started', async (t) => {
    const error = { code: 'unavailable', message: 'The controller is still starting' };
    await page.route('**/api/v1/session', (route) => route.fulfill({ status: 503, json: { error } }));
    await page.reload();
    await page.getByText('The controller is still starting.').waitFor();
    await checkLooks(t, page, 'waiting');
    await page.unroute('**/api/v1/session');
    await variables.waitFor();
  });
});
