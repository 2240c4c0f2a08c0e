import type { ControllersView, StatusView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { loggedIn } from '@shoal/controller/testing/callers';
import { startControllers } from '@shoal/controller/testing/controllers';
import { test } from 'tap';
import { launchBrowser, openPage } from './browser.js';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { table, visit } from './visit.js';

const roles = ['leader', 'follower', 'offline'] as const;
const view: ControllersView = {
  store: 'etcd',
  answeredBy: 'ctl1',
  controllers: roles.map((role, index) => ({
    name: `ctl${index + 1}`,
    host: `ctl${index + 1}`,
    addresses: [`10.0.0.${index + 1}:9898`, `[2001:db8::${index + 1}]:9898`],
    role,
    version: '0.2.0',
    startedAt: Date.now() - 7_200_000,
  })),
  etcd: roles.map((role, index) => ({
    endpoint: `https://etcd${index + 1}.internal.example.com:2379`,
    role,
    ...(role === 'offline'
      ? { version: null, sizeBytes: null }
      : { version: '3.4.23', sizeBytes: 4_200_000 }),
  })),
  notices: [],
};

test("a cluster on etcd shows its controllers and etcd's members", {
  skip: needs('chromium'),
}, async (t) => {
  const answers = madeUpCluster('backend');
  const status = answers['status.get']?.(new URLSearchParams()) as StatusView;
  const { page, problems } = await visit(
    t,
    {
      ...answers,
      'status.get': () => ({ ...status, controllers: view.controllers }),
      'controller.list': () => view,
    },
    '/controllers',
  );
  t.match(await table(page, 'Controllers').textContent(), /ctl1\s*leader.*ctl3\s*offline/s);
  t.match(await table(page, 'Members of etcd').textContent(), /etcd2\S+\s*follower\s*3\.4\.23/);
  await checkLooks(t, page, 'controllers');
  t.same(problems, []);
});

test('an administrator hands over to a follower, and removes a lost one', {
  skip: needs('chromium', 'etcd'),
}, async (t) => {
  const controllers = await startControllers(t);
  const first = await controllers.leader();
  const url = `http://${first.addresses.http}`;
  const { page, context } = await openPage(await launchBrowser(t));
  const { cookie } = await loggedIn(first, 'ann', { role: 'admin' });
  await context.addCookies([{ name: 'shoal_session', value: cookie, url }]);
  await controllers.all[2]?.stop();
  await page.goto(`${url}/controllers`);
  const row = (name: RegExp) => table(page, 'Controllers').getByRole('row', { name });
  const confirm = (name: string) =>
    page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await row(/^c3 offline/)
    .getByRole('button', { name: 'Remove c3' })
    .click();
  await page.getByText('will be lost').waitFor();
  await confirm('Remove');
  await row(/^c3/).waitFor({ state: 'detached' });
  await page.getByRole('button', { name: 'Hand over to c2' }).click();
  await confirm('Hand over');
  await row(/^c2 leader/).waitFor();
  t.ok(controllers.all[1]?.isLeading);
});
