import type { Plan } from '@shoal/common';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { releasedPackages } from '../../cluster/released-packages.js';
import { packageFiles, packagesDirectory } from '../../cluster/shoal.js';
import { startTraffic } from '../../cluster/traffic.js';

// An nginx-lb that 0.3.0 has set up gets this version's agent and blueprint, under load.

const newPackages = packagesDirectory();
process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages('bb5e8e59');
const cluster = await createCluster({
  nodes: ['edge', 'web-1', 'web-2'],
  binds: { '/opt/new': newPackages },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const edge = cluster.lab.host('edge');
const url = `http://${edge.address}:8000/`;
const shoal = (...args: string[]) => cluster.shoal(args, { timeoutMs: 600_000 });
const specFile = '/root/cluster.yaml';

async function release(body: string): Promise<void> {
  const services = {
    web: { blueprint: 'nginx', nodes: ['web-1', 'web-2'], params: { listenPort: 8080, body } },
    lb: {
      blueprint: 'nginx-lb',
      nodes: ['edge'],
      needs: ['web'],
      params: { service: 'web', listenPort: 8000 },
    },
  };
  await cluster.controller.write(specFile, JSON.stringify({ cluster: 'shoal', services }));
  await shoal('apply', specFile, '--yes');
}

async function failsNoRequest(t: Test, change: () => Promise<unknown>): Promise<void> {
  const traffic = startTraffic(cluster.lab, [url], 50);
  t.teardown(() => traffic.stop());
  await change();
  const result = (await traffic.stop())[url];
  t.ok(result?.requests);
  t.same(result?.failures, []);
  t.comment(`${t.name}: ${result?.failures.length} of ${result?.requests} requests failed`);
}

t.test('the upgrade', { bail: true }, async (t) => {
  await release('one');
  const files = packageFiles(newPackages, 'shoal', 'shoal-agent', 'shoal-controller');
  await failsNoRequest(t, () => shoal('upgrade', ...files.map((file) => `/opt/new/${file}`), '--yes'));
});

t.test('the new blueprint', async (t) => {
  const { blueprints } = await cluster.ask<Plan>('plan', specFile);
  t.ok(blueprints.some(({ before }) => before === 'nginx-lb@1.6.0'));
  await failsNoRequest(t, () => release('one'));
});

t.test('a release without a reload', async (t) => {
  const newestWorker = async () => (await edge.exec('pgrep --newest --exact nginx')).stdout;
  const before = await newestWorker();
  await failsNoRequest(t, () => release('two'));
  t.match((await edge.exec(['curl', '-s', url])).stdout, 'two');
  t.equal(await newestWorker(), before);
});
