import type { MaintenanceNodeView, MaintenanceRunView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button } from './story.js';
import { region, visit } from './visit.js';

const node = (
  name: string,
  status: MaintenanceNodeView['status'],
  message = '',
  output = '',
): MaintenanceNodeView => ({
  ...{ node: name, status, message, output },
  ...{ agentVersion: '0.1.0', startedAt: null, endedAt: null },
});
const planned: MaintenanceRunView = {
  ...{ id: 1, kind: 'system-update', title: 'Security updates', params: {}, status: 'running' },
  ...{ cause: '', by: 'Anna', batch: 1, startedAt: Date.now(), endedAt: null },
  nodes: [node('gw-1', 'pending'), node('gw-2', 'pending'), node('gw-10', 'skipped', 'it is offline')],
};
const failure = 'apt-get install failed: error processing package libssl3 (--configure)';
const failed: MaintenanceRunView = {
  ...planned,
  ...{ status: 'failed', cause: `gw-2: ${failure}`, endedAt: Date.now() },
  nodes: [
    node('gw-1', 'done', 'installed libssl3, openssl; rebooted'),
    node('gw-2', 'failed', failure, 'Setting up libssl3 ...\n<b>No space left on device</b>'),
  ],
};
const updates = {
  checkedAt: Date.now(),
  security: 2,
  other: 9,
  packages: ['libssl3', 'openssl'],
  pinned: [],
  reboot: 'a new kernel is installed',
  error: '',
};

test('hosts show their updates; an update is started and stopped', {
  skip: needs('chromium'),
}, async (t) => {
  const cluster = madeUpCluster('backend');
  const nodes = (cluster['node.list']?.(new URLSearchParams()).nodes ?? []).slice(0, 3);
  const requests: string[] = [];
  let run: MaintenanceRunView | null = null;
  const changeTo = (next: MaintenanceRunView) => (input: URLSearchParams) => {
    requests.push(String(input));
    run = next;
    return next;
  };
  const { page, problems } = await visit(
    t,
    {
      ...cluster,
      'node.list': () => ({ nodes: nodes.map((one, index) => (index === 0 ? { ...one, updates } : one)) }),
      'maintenance.get': () => ({ run }),
      'upgrade.get': () => ({
        controller: '0.1.0',
        hostname: 'main',
        agents: {},
        available: null,
        upgrade: null,
      }),
      'system-update.plan': () => planned,
      'system-update.start': changeTo(planned),
      'maintenance.abort': changeTo(failed),
    },
    '/maintenance',
  );
  await region(page, 'Hosts').getByText('2 security updates').waitFor();
  await button(page, 'Update hosts…').click();
  await page.getByText('gw-10 will be skipped').waitFor();
  await page.getByLabel('Reboot if needed').uncheck();
  await checkLooks(t, page, 'maintenance-start');
  await button(page, 'Start update').click();
  await button(page, 'Stop after the current hosts').click();
  await page.getByText('<b>No space left on device</b>').waitFor();
  await checkLooks(t, page, 'maintenance');
  t.same(requests, ['all=false&allowDowntime=false&reboot=never', `id=${planned.id}&now=false`]);
  t.same(problems, []);
});
