import { previousRelease, type RolloutView, version } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { releaseBeforeLast, releasedPackages } from '../../cluster/released-packages.js';
import { packageFiles, packagesDirectory } from '../../cluster/shoal.js';

// A node is off while its cluster is upgraded twice. It returns, is named, is upgraded, and catches up.

t.setTimeout(1_500_000);
const builds = { '/opt/last': await releasedPackages(), '/opt/new': packagesDirectory() };
process.env['SHOAL_LAB_PACKAGES'] = await releasedPackages(releaseBeforeLast);
const cluster = await createCluster({ nodes: ['node1', 'node2'], binds: builds });
const { lab } = cluster;
const late = lab.host('node2');
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});

const waitFor = (what: string, condition: () => Promise<boolean>) =>
  lab.waitFor(condition, { what, timeoutMs: 240_000, intervalMs: 1000 });
const shoal = async (...args: string[]): Promise<string> => {
  const { stdout, stderr } = await cluster.shoal(args, { timeoutMs: 600_000 });
  return stdout + stderr;
};
const answer = async (): Promise<string> => (await late.exec('curl -s localhost:8080')).stdout;

function release(body: string): Promise<unknown> {
  const program = `require('http').createServer((_, response) => response.end('${body}')).listen(8080)`;
  const params = { package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program], port: 8080 };
  const services = { shop: { blueprint: 'app', nodes: 'all', params } };
  return cluster.apply(JSON.stringify({ cluster: 'shoal', services }), body, { timeoutMs: 300_000 });
}

t.test('the cluster is upgraded twice without node2', { bail: true }, async (t) => {
  await release('one');
  await late.exec('systemctl stop shoal-agent');
  for (const [mount, directory] of Object.entries(builds)) {
    const files = packageFiles(directory, 'shoal', 'shoal-agent', 'shoal-controller');
    // It exits with an error, because a node is left out.
    const args = ['upgrade', ...files.map((file) => `${mount}/${file}`), '--yes'];
    const { stdout, stderr } = await cluster.shoal(args, { timeoutMs: 600_000, check: false });
    const wanted = mount === '/opt/new' ? version : previousRelease;
    t.equal((await cluster.node(lab.host('node1'))).agentVersion, wanted, wanted, { stdout, stderr });
  }
});

t.test('node2 returns, keeps serving, and is named', { bail: true }, async (t) => {
  await late.exec('systemctl start shoal-agent');
  await waitFor('node2', async () => (await cluster.node(late)).connected);
  await release('two');
  t.match((await cluster.ask<RolloutView>('rollout', 'show')).message, /^node2 keeps .* shoal upgrade/);
  t.match(await shoal('status'), /until their agents are upgraded: node2 \(.*shoal upgrade/s);
  t.equal(await answer(), 'one');
});

t.test('shoal upgrade upgrades it, and it catches up', async (t) => {
  t.comment(await shoal('upgrade', '--yes'));
  await waitFor('the release', async () => (await cluster.node(late)).status === 'ok');
  t.same([(await cluster.node(late)).agentVersion, await answer()], [version, 'two']);
  t.notMatch(await shoal('status'), 'shoal upgrade');
});
