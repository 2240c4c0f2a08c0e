import assert from 'node:assert';
import type { RolloutView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startLabLoad } from '../../cluster/load.js';

// A version that is refused after its task keeps serving, and a load balancer follows its members whatever its node does.

const cluster = await createCluster({ nodes: ['lb', 'web1', 'web2'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const [lb, web1, web2] = [lab.host('lb'), lab.host('web1'), lab.host('web2')];
const nodes = ['web1', 'web2'];
const bail = { bail: true };

/** Only v1 has /sale/, and v4 redirects /. */
const program = (version: number) => String.raw`#!/usr/bin/perl
use IO::Socket::INET;
$SIG{PIPE} = $SIG{CHLD} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => $ENV{PORT}, Listen => 99, ReuseAddr => 1) or die;
while (1) {
  my $client = $server->accept or next;
  next if fork;
  my $path = (split ' ', <$client>)[1];
  while (<$client>) { last if /^\s*$/ }
  my $status = $path eq '/sale/' && ${version} > 1 ? 404 : $path eq '/' && ${version} == 4 ? 302 : 200;
  print $client "HTTP/1.1 $status X\r\nLocation: /en/\r\nConnection: close\r\nContent-Length: 2\r\n\r\nv${version}";
  exit;
}
`;

async function download(name: string) {
  const { stdout } = await lb.exec(`sha256sum /srv/downloads/${name}`);
  return { url: `http://${lb.address}:8000/${name}`, sha256: stdout.slice(0, 64), port: 8080 };
}

async function said(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await cluster.shoal(args, { check: false, timeoutMs: 200_000 });
  return `${code}: ${stdout}${stderr}`;
}

async function apply(version: number, rollout = {}, more = {}): Promise<string> {
  await lb.exec('mkdir -p /srv/downloads');
  await lb.write(`/srv/downloads/v${version}`, program(version));
  const tasks = { migrate: { command: ['true'], beforeRollout: true } };
  const services = {
    downloads: { blueprint: 'nginx', nodes: ['lb'], params: { listenPort: 8000, root: '/srv/downloads' } },
    shop: { blueprint: 'app', nodes, needs: ['downloads'], params: await download(`v${version}`), tasks },
    edge: { blueprint: 'haproxy', nodes: ['lb'], params: { service: 'shop', checkPath: '/healthz' } },
    ...more,
  };
  await controller.write('/root/cluster.yaml', JSON.stringify({ cluster: 'shoal', rollout, services }));
  return said('apply', '/root/cluster.yaml', '--yes');
}

const until = <T>(what: string, probe: () => Promise<T>) => lab.waitFor(probe, { what, timeoutMs: 60_000 });
const serves = (version: string, address = lb.address) =>
  until(`only ${version} at ${address}`, async () => {
    const { stdout } = await lb.exec(`curl -sm 5 'http://${address}/en/?[1-4]'`);
    return stdout === version.repeat(4);
  });
const members = () => lb.read('/etc/haproxy/shoal-members.cfg');
const load = (path: string) =>
  startLabLoad(lab, {
    targets: [`http://${lb.address}`],
    requestsPerSecond: 40,
    mix: [{ path, expect: 'v' }],
  });

t.test('a release without a page is refused after its task, and keeps running drained', bail, async (t) => {
  t.match(await apply(1, { gate: { observe: '0s' } }), /^0:/);
  await serves('v1');
  const clients = load('/sale/');
  await until('enough requests to compare with', async () => {
    const { stdout } = await lb.exec('grep -c sale /var/log/haproxy/access.log');
    return Number(stdout) >= 400;
  });
  const text = await apply(2).finally(() => clients.stop());
  t.comment(text);
  t.match(text, /^7:.*web1 failed.*shoal rollout accept/s);
  t.notMatch(text, 'were rolled back');
  await until('its report', async () => {
    const node = await cluster.node(web1);
    assert.equal(node.status, 'failed', JSON.stringify([node.status, node.running, node.failed]));
    return true;
  });
  const status = await said('status');
  t.comment(status);
  t.match(status, /Revision 2 of \S+ failed.* On web1: .*\/sale/);
  await serves('v2', `${web1.address}:8080`);
  await serves('v1');
});

t.test('it outlives a power cut, and steps in while the other instance is down', bail, async (t) => {
  await web1.powerCut();
  await web1.boot();
  await web2.exec('systemctl stop shoal-app-shop');
  await serves('v2');
  await web2.exec('systemctl start shoal-app-shop');
  await serves('v1');
  t.match(await cluster.node(web1), { failed: { revision: 2 }, draining: ['shop'] });
});

t.test('one command accepts it', bail, async (t) => {
  const pid = await web1.mainPid('shoal-app-shop');
  t.match(await said('rollout', 'accept', '--follow'), /^0:/);
  await serves('v2');
  t.equal(await web1.mainPid('shoal-app-shop'), pid);
  t.match(await cluster.node(web1), { status: 'ok', draining: { length: 0 } });
});

t.test('the load balancer follows a rollout while its node unpacks an archive', bail, async (t) => {
  await lb.exec('cd /srv/downloads; tar --mode 755 -cf big.tar v1; touch /run/slow');
  const slowTar =
    '#!/bin/sh\ntouch /run/unpacking\nwhile [ -e /run/slow ]; do sleep 1; done\nexec /bin/tar "$@"\n';
  await lb.write('/usr/local/bin/tar', slowTar);
  await lb.exec('chmod 755 /usr/local/bin/tar');
  const big = {
    blueprint: 'app',
    nodes: ['lb'],
    params: { ...(await download('big.tar')), command: ['./v1'] },
  };
  const clients = load('/en/');
  t.teardown(() => clients.stop());
  const applied = apply(3, { strategy: 'all-at-once', gate: { observe: '3s' } }, { big });
  await until('the unpacking', async () => (await lb.exec('test -e /run/unpacking')).code === 0);
  await until('both instances to pass', async () => {
    const { revision, nodes } = await cluster.ask<RolloutView>('rollout', 'show');
    return revision === 3 && nodes.every(({ node, status }) => node === 'lb' || status === 'succeeded');
  });
  await cluster.shoal(['node', 'drain', 'web2']);
  await until('web2 to leave the pool', async () => !(await members()).includes(web2.address));
  await lb.exec('rm /run/slow');
  t.match(await applied, /^0:/);
});

t.test('a load balancer that somebody has stopped gets its members, and stays stopped', bail, async (t) => {
  await lb.exec('systemctl stop haproxy');
  await cluster.shoal(['node', 'undrain', 'web2']);
  await until('web2 in the file', async () => (await members()).includes(web2.address));
  await until('the drift', async () => (await cluster.node(lb)).drifts.length > 0);
  t.equal((await lb.exec('systemctl is-active haproxy', { check: false })).stdout.trim(), 'inactive');
  t.match(await said('drift', 'repair', 'lb', 'edge'), /^0:/);
});

t.test('the only instance serves although its rehearsal has failed, until a restore', bail, async (t) => {
  nodes.pop();
  t.match(await apply(3, { gate: { observe: '0s' } }), /^0:/);
  const text = await apply(4);
  t.comment(text);
  t.match(text, /^7:.*step rehearsal.*shop keeps the new version/s);
  await serves('v4');
  t.match(await said('revision', 'restore', '4', '--past-migrations'), /^0:/);
  await serves('v3');
});
