import type { MaintenanceNodeView, UpgradeView, VersionsView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button } from './story.js';
import { visit } from './visit.js';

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
      'upgrade.plan': () => ({ from: '0.1.0', to: '0.2.0', nodes }),
      'upgrade.start': (input) => {
        t.equal(String(input), 'version=0.2.0');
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
