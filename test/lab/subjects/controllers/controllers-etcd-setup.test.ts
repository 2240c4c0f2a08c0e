import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { copyEtcd } from '../../cluster/etcd.js';
import { procedure } from '../../cluster/procedure.js';
import { packagesMount } from '../../cluster/shoal.js';
import type { Host } from '../../machine/host.js';

// The hosts get the guides' addresses, so nothing is replaced in the commands. An address or name that the guides use,
// and that their certificates lack, fails here.

const etcd = (heading: string) => procedure(heading, {}, 'guides/etcd.md');
const guide = (heading: string) => procedure(heading, {}, 'guides/controllers.md');
const patient = { timeoutMs: 180_000 };

const cluster = await createCluster({ nodes: ['node1'], spares: ['c2', 'c3'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller: c1 } = cluster;
const [c2, c3] = [lab.host('c2'), lab.host('c3')];
const hosts = [c1, c2, c3];

const run = (host: Host, script: string, input = '') =>
  host.exec(`cd /root\n${script}`, { input, ...patient });
const acceptsChange = (host: Host) =>
  lab.waitFor(() => host.exec('shoal token create'), { what: `a change through ${host.name}`, ...patient });

/** Runs a step whose output the guide shows, and prints that for comparison. */
async function show(host: Host, script: string, input = ''): Promise<string> {
  const { stdout } = await run(host, `exec 2>&1\n${script}`, input);
  t.comment(stdout);
  return stdout;
}

await t.test('etcd runs with three members and TLS', { bail: true }, async (t) => {
  await run(c1, etcd('Create the certificates')('openssl'));
  for (const [index, host] of hosts.entries()) {
    const ip = `10.0.0.${index + 1}`;
    await host.exec(`ip address add ${ip}/24 dev host0`);
    await copyEtcd(host);
    for (const file of ['ca.crt', 'etcd.crt', 'etcd.key', 'shoal.crt', 'shoal.key'])
      await host.write(`/root/${file}`, await c1.read(`/root/${file}`));
    await run(host, `ip=${ip}\n${etcd('Start the members')('ETCD_NAME')}`);
  }
  await Promise.all(hosts.map((host) => host.exec('systemctl start etcd', patient)));
  const health = await lab.waitFor(() => show(c1, etcd('Check the members')('health')), {
    what: 'etcd',
    ...patient,
  });
  t.equal(health.match(/is healthy/g)?.length, 3);
});

await t.test('the controller moves to it', { bail: true }, async (t) => {
  const step = guide('Move to etcd');
  await run(c1, step('-o shoal'));
  await run(c1, 'cat >> /etc/shoal/controller.yaml', step('endpoints:'));
  await show(c1, step('migrate'));
  await t.resolves(acceptsChange(c1));
});

await t.test('two controllers are added, and one of them leads', { bail: true }, async (t) => {
  const step = guide('Add a controller');
  for (const host of [c2, c3]) {
    await run(host, `cd ${packagesMount}\n${step('apt install')}`);
    await run(host, step('-o shoal'));
    await show(host, step('controller add'), (await run(c1, step('controller token'))).stdout);
    await acceptsChange(host);
  }
  const check = guide('Check the result');
  t.match(await show(c1, check('controller ls')), /^c2 .*follower.*^c3 .*follower/ms);
  await show(c1, check('step-down'));
  t.match((await run(c1, check('controller ls'))).stdout, /^c2 .*leader/m);
});

await t.test("changes work after the loss of the leader's host", async (t) => {
  await c2.powerCut();
  await t.resolves(acceptsChange(c1));
});
