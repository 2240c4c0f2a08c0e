import { previousRelease, type StatusView, version } from '@shoal/common';
import t from 'tap';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { lastRelease, releaseBeforeLast, releasedPackages } from '../../cluster/released-packages.js';
import { createReleasedCluster } from './released-cluster.js';

// A cluster that was created two releases ago lacks some defaults, and has a blueprint with a security hole. It can't skip
// a release, and ends like a new cluster. One node is off for both upgrades.

const spec = (greeting: string): string => `
cluster: shoal
rollout:
  # All hosts share one machine's processors, so latency says nothing about a change.
  gate: { maxLatencyIncrease: 10000 }
services:
  web: { blueprint: nginx, nodes: [node2, node3], params: { port: 8081, body: ${greeting} } }
  lb:
    blueprint: haproxy
    nodes: [node1]
    params:
      service: web
      port: 8081
      backends: { app: { service: web, port: 8081 } }
      sites:
        - hosts: [shop.example]
          backend: app
          routes: [{ path: /private, backend: app, passwords: { ops: { secret: ops-password } } }]
`;

t.setTimeout(1_500_000);
const binds = { '/opt/previous': await releasedPackages(lastRelease) };
const cluster = await createReleasedCluster(t, releaseBeforeLast, { binds, spares: ['fresh'] });
const { lab, controller, type, versions } = cluster;
const [balancer, away] = [lab.host('node1'), lab.host('node3')];
const [first = ''] = await versions();

const answer = async (address: string): Promise<string> => (await lab.fetch(`http://${address}/`)).body;
const untilOk = (count: number) =>
  lab.waitFor(async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === count, {
    what: `${count} nodes to be ok`,
    timeoutMs: 180_000,
  });

await cluster.shoal(['secret', 'set', 'ops-password'], { input: 'only-for-this-test' });
await cluster.apply(spec('first'), 'first');
await away.powerCut();
await lab.waitFor(async () => (await cluster.members(balancer))['node3'] === 'dead', {
  what: 'the balancer to miss node3',
  timeoutMs: 120_000,
});
await untilOk(2);
const load = startLabLoad(lab, { targets: [`http://${balancer.address}`], requestsPerSecond: 20 });
t.teardown(() => load.stop());
await type(`dpkg-deb --extract /opt/new/shoal_${version}_*.deb new`);

await t.test('an older controller is told which release to go through', { bail: true }, async (t) => {
  const installed = async () => (await controller.exec("dpkg -l 'shoal*' | grep '^.[^n]  *shoal'")).stdout;
  const before = await installed();
  for (const command of ['new/usr/bin/shoal upgrade --yes', 'shoal upgrade --yes', 'apt-get -qy install']) {
    const { code, text } = await type(`${command} /opt/new/shoal_*.deb /opt/new/shoal-[ac]*.deb`);
    t.not(code, 0, command);
    t.match(text, `Upgrade to ${previousRelease} first`);
    t.equal(await installed(), before);
  }
  t.equal((await type('shoal upgrade --yes /opt/previous/*.deb')).code, 0);
  t.same(await versions(), [previousRelease, previousRelease, first]);
  await type('shoal settings enable apply.keepBlueprints');
  await cluster.apply(spec('second'), 'node3 misses this');
});

await t.test('the upgrade prints the new defaults, and only its own flag updates blueprints', async (t) => {
  t.match((await type('new/usr/bin/shoal upgrade check')).text, 'apply.brokenCallers: New default');
  const { code, text } = await type('new/usr/bin/shoal upgrade --yes /opt/new/*.deb');
  t.equal(code, 0);
  t.same(text.match(/(?<=^- )\S+(?=: New default)/gm), ['apply.brokenCallers', 'apply.parallelRollouts']);
  t.match(text, /An update fixes a security hole in lb\..*Would reload lb.*shoal blueprint update lb/s);
  t.match((await type('shoal blueprint update --dry-run')).text, 'haproxy@1.6.0');
  t.equal((await type('shoal upgrade --update-blueprints')).code, 0);
  t.notMatch((await type('shoal blueprint update --dry-run')).text, 'haproxy@1.6.0');
  t.match((await type('shoal upgrade undo --yes')).text, 'these agents are newer: node1');
});

await t.test('it prints the same settings as a new cluster', async (t) => {
  const fresh = lab.host('fresh');
  await fresh.exec('apt-get -qy install /opt/new/shoal_*.deb /opt/new/shoal-controller_*.deb', {
    timeoutMs: 240_000,
  });
  await lab.waitFor(async () => (await fresh.exec('shoal status')).code === 0, {
    what: 'the new controller',
  });
  const print =
    'set -e; shoal settings defaults; for one in alerts backup sso; do shoal settings show $one; done';
  const { code, text } = await type(print);
  t.same([code, text], [0, (await fresh.exec(print)).stdout]);
});

await t.test('a node that was off for two releases serves, is named, and is upgraded', async (t) => {
  await away.boot();
  const reports = async () => {
    const { connected, services } = await cluster.node(away);
    return connected && services.every(({ health }) => health === 'healthy');
  };
  await lab.waitFor(reports, { what: 'node3 to report', timeoutMs: 120_000 });
  t.match(await answer(`${away.address}:8081`), 'first', 'it gets no new manifest');
  t.match((await type('shoal status')).text, /node3.*shoal upgrade/s);
  t.equal((await type('shoal upgrade --yes')).code, 0);
  await untilOk(3);
  t.same(await versions(), Array(3).fill(version));
  t.match(await answer(`${away.address}:8081`), 'second');
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.equal(report.standardFailures, 0);
});
