import type { ControllersView, StatusView } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { test } from 'tap';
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
