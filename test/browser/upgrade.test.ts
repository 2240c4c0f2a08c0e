import type { BlueprintUpdate, MaintenanceNodeView, Plan, UpgradeView, VersionsView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button } from './story.js';
import { table, visit } from './visit.js';

const started: UpgradeView = {
  id: '1',
  from: '0.1.0',
  to: '0.2.0',
  status: 'controller',
  message: '',
  run: null,
  by: 'Anna',
  startedAt: Date.now(),
  endedAt: null,
};
const pending: MaintenanceNodeView = {
  node: 'gw-1',
  status: 'pending',
  agentVersion: '0.1.0',
  message: '',
  output: '',
  startedAt: null,
  endedAt: null,
};
const nodes: MaintenanceNodeView[] = [
  pending,
  { ...pending, node: 'gw-2', status: 'skipped', message: 'it is offline' },
];

const oldLogs = { name: 'old-logs', services: ['db'], text: 'Its old <b>logs</b> are deleted', stops: true };

test('staged packages bring a button that upgrades the cluster', { skip: needs('chromium') }, async (t) => {
  let versions: VersionsView = {
    controller: '0.1.0',
    hostname: 'main',
    agents: { '0.1.0': 2 },
    available: null,
    upgrade: null,
  };
  const { page, problems } = await visit(
    t,
    {
      ...madeUpCluster('backend'),
      'maintenance.get': () => ({ run: null }),
      'upgrade.get': () => versions,
      'upgrade.plan': () => ({ from: '0.1.0', to: '0.2.0', nodes, steps: [oldLogs] }),
      'upgrade.start': (input) => {
        t.match(String(input), /^version=0.2.0&accept=.*old-logs/);
        versions = { ...versions, upgrade: started };
        return started;
      },
    },
    '/maintenance',
  );
  await page.getByText('shoal upgrade add').waitFor();
  versions = { ...versions, available: '0.2.0' };
  await button(page, 'Upgrade to 0.2.0…').click();
  await page.getByText('gw-2 will be skipped').waitFor();
  await page.getByText(oldLogs.text).waitFor();
  await page.getByLabel('Upgrade although these steps risk data: old-logs').check();
  await checkLooks(t, page, 'upgrade-start');
  await button(page, 'Start upgrade').click();
  await page.getByText('is in progress on the controller').waitFor();
  t.equal(await button(page, 'Upgrade to 0.2.0…').count(), 0);
  const message =
    "On the controller's host, the new controller didn't start. The host returned to version 0.1.0";
  versions = { ...versions, upgrade: { ...started, status: 'failed', message, endedAt: Date.now() } };
  await page.getByText(message).waitFor();
  await checkLooks(t, page, 'upgrade-failed');
  t.same(problems, []);
});

test('services with older blueprints are listed, and updated after a summary', {
  skip: needs('chromium'),
}, async (t) => {
  const plain = { from: '0.3.0', to: '0.4.0', isPinned: false, needsBackup: false, fixes: [] };
  const fixes = [{ risk: 'security', text: 'A password can be bypassed' }] as const;
  const updates: BlueprintUpdate[] = [
    { ...plain, service: 'db', blueprint: 'postgresql', needsBackup: true },
    { ...plain, service: 'edge', blueprint: 'haproxy', fixes },
    { ...plain, service: 'web', blueprint: 'nginx', isPinned: true },
  ];
  const differences = [{ service: 'edge', action: 'reload', problem: '' }];
  const losses = [{ kind: 'lockout', service: 'edge', text: 'It locks out the admins from 203.0.113.7.' }];
  const plan = { warnings: [], losses, nodes: [{ differences }, { differences }] } as unknown as Plan;
  const { page, problems } = await visit(
    t,
    {
      ...madeUpCluster('none'),
      'release.list-updates': () => ({ updates, steps: [] }),
      'release.plan-update': () => plan,
      'release.update': () => ({ revision: 13, changed: true }),
    },
    '/services',
  );
  await table(page, 'Services with older blueprints').getByText('Pinned in the spec').waitFor();
  await checkLooks(t, page, 'blueprint-updates');
  await button(page, 'Update all…').click();
  t.ok(await page.getByLabel('Back up db first').isChecked());
  t.equal(await page.getByText('edge will reload.').count(), 1);
  await page.getByRole('dialog').getByText('It locks out the admins').waitFor();
  await checkLooks(t, page, 'blueprint-update-plan');
  t.same(problems, []);
  const sent = page.waitForRequest(/release\.update\?/);
  await button(page, /^Update$/).click();
  const { searchParams } = new URL((await sent).url());
  t.match(searchParams.getAll('services').join(), /^\W*db\W+edge\W*$/);
  t.equal(searchParams.get('backup'), 'true');
  t.equal(searchParams.get('confirmed'), 'true');
  await page.waitForURL(/\/rollouts\/13$/);
});
