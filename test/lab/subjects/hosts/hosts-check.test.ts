import type { HostCheckView, HostFinding } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// Hosts are checked over real SSH.

const names = ['web-4', 'web-5', 'web-6'];
const identityFile = '/var/lib/shoal/agent/identity.json';
let cluster: Cluster;
let node: Host;
let four: Host;
let five: Host;
let six: Host;

const run = (hosts: readonly string[], ...flags: string[]) =>
  cluster.shoal(['host', 'check', '--file', '-', '--user', 'ops', ...flags], {
    input: `name,host\n${hosts.map((host) => (host.includes(',') ? host : `${host},${host}`)).join('\n')}\n`,
    check: false,
    timeoutMs: 180_000,
  });

/** `hosts`: `NAME` or `NAME,ADDRESS`. */
async function check(hosts: readonly string[]): Promise<HostCheckView[]> {
  const { stdout, stderr } = await run(hosts, '--json');
  if (!stdout.startsWith('[')) throw new Error(stdout + stderr);
  return JSON.parse(stdout);
}

function texts(checks: readonly HostCheckView[], wanted: HostFinding['status']): string[] {
  return checks.flatMap(({ name, findings }) =>
    findings.filter(({ status }) => status === wanted).map(({ text }) => `${name}: ${text}`),
  );
}

/** Every file with its time of change, except the logs of logins; services; open ports. */
async function snapshot(host: Host): Promise<string[]> {
  const { stdout } =
    await host.exec(`find / /tmp -xdev -path /var/log -prune -o -path '/proc' -prune -o -path /run -prune -o -printf '%p %s %C@\\n'
    ls -A /run/systemd/transient; ss -Hltun; pgrep -l 'perl|shoal-check' || true`);
  return stdout.split('\n').sort();
}

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1'], spares: names, license: null });
  const { hosts } = cluster.lab;
  [, node, four, five, six] = hosts as [Host, Host, Host, Host, Host];
  await Promise.all([
    createOperator(cluster.controller).then((publicKey) => enableSsh(hosts, { publicKey })),
    cluster.apply(
      'cluster: shoal\nservices: { web: { blueprint: nginx, nodes: all, params: { port: 8080, listenOn: node } } }',
      'web',
    ),
  ]);
  await trustHosts(cluster.controller, hosts);
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test('bare hosts pass, also with noexec /tmp, and nothing changes on them', async (t) => {
  await five.exec('mount -t tmpfs -o noexec tmpfs /tmp');
  const before = await Promise.all([four, five, six].map(snapshot));
  const started = performance.now();
  const { stdout } = await cluster.controller.exec(
    procedure('Check hosts without adding them', {}, 'guides/hosts.md')('host check'),
  );
  t.comment(`three hosts in ${Math.round(performance.now() - started)} ms`);
  for (const name of names) t.match(stdout, new RegExp(`^${name}( +ok){11} +Debian 1[23]`, 'm'));
  t.same(await Promise.all([four, five, six].map(snapshot)), before);
  t.comment(`${before.flat().length} files and ports are unchanged`);
});

t.test(
  "a node and the controller's host pass; a second name, a clone and a missing host are found",
  async (t) => {
    await six.write('/etc/machine-id', await five.read('/etc/machine-id'));
    const checks = await check([
      'node1',
      'main,controller',
      ...names,
      `again,${four.address}`,
      `gone,${four.address}:2`,
    ]);
    t.match(checks, [
      { ready: true, member: true },
      { ready: true, member: false },
      { ready: false },
      { ready: true },
      { ready: true },
    ]);
    t.match(texts(checks, 'problem'), [
      /^web-4: .*same machine: web-4, again/,
      /^again: .*same machine/,
      /^gone: .*refused/,
    ]);
    t.match(texts(checks, 'warning').join('\n'), /web-6: Clones.*: web-5, web-6/);
  },
);

t.test('each blocked path is found, with its direction', async (t) => {
  const nft = (input: string) => cluster.lab.fabric.exec(['nft', '-f', '-'], { input });
  const drop = (from: Host, to: Host, protocol: string) =>
    `ip saddr ${from.address} ip daddr ${to.address} ${protocol} dport 9896 drop;`;
  await nft(`table bridge firewall { chain forward { type filter hook forward priority 1;
    ${drop(four, five, 'udp')} ${drop(six, node, 'udp')} ${drop(node, six, 'tcp')} ${drop(cluster.controller, six, 'udp')} }; }`);
  t.teardown(() => nft('delete table bridge firewall'));
  t.same(texts(await check(names), 'problem'), [
    'web-4: UDP to web-5 gets no answer',
    'web-5: UDP from web-4 gets no answer',
    'web-6: TCP from node1 gets no answer',
    'web-6: UDP to node1 gets no answer',
    'web-6: UDP from the controller gets no answer',
  ]);
});

t.test('another cluster, a copied identity, a taken name and a second site are refused', async (t) => {
  const identity = await node.read(identityFile);
  await four.write(identityFile, identity.replace(/("cluster(Id|Name)": )".*"/g, '$1"other"'));
  await five.write(identityFile, identity);
  t.teardown(() => Promise.all([four, five].map((host) => host.exec('rm -r /var/lib/shoal'))));
  const { stdout } = await run(['web-4', 'web-5', 'node1,web-6'], '--site', 'berlin');
  t.match(stdout, 'web-4: It belongs to another cluster, "other"');
  t.match(stdout, 'web-5: It already has the identity of node node1');
  t.match(stdout, `node1: The name is taken by another machine, at ${node.address}`);
  t.match(stdout, 'web-4, web-5: It would exceed the limit of the free tier: 1 location');
});

t.test('faults of hosts are shown with their remedies', async (t) => {
  await four.install('nginx');
  await four.exec('systemctl start nginx');
  await five.exec(`set -e
    mount -t tmpfs -o size=8m tmpfs /var/cache
    systemd-run --unit=other perl -MIO::Socket::IP -e 'my @kept = IO::Socket::IP->new(LocalHost => "0.0.0.0", LocalPort => 8080, Listen => 1); sleep'`);
  // Hosts share the machine's clock.
  await five.write('/usr/local/bin/date', '#!/bin/sh\nexec /bin/date -d "+25 hours" "$@"\n', 0o755);
  await six.exec(`set -e
    rm /usr/bin/perl
    systemd-run --unit=busy apt-get -o 'APT::Update::Pre-Invoke::=touch /run/busy; sleep 600' update`);
  await cluster.lab.waitFor(
    () => Promise.all([six.exec('test -e /run/busy'), five.exec('ss -ltn | grep :8080')]),
    { what: 'the lock and the port to be taken' },
  );
  const { code, stdout } = await run(names);
  t.equal(code, 7);
  t.match(stdout, /web-4: nginx already runs here.*\n.*shoal host adopt/);
  t.match(stdout, /web-5: Service "web" needs TCP port 8080, which is in use by perl \(pid \d+\)/);
  t.match(stdout, 'web-5: /var/cache has 8 MiB free');
  t.match(stdout, /web-5: The clock is .* ahead of the controller's/);
  t.match(stdout, /web-6: apt is in use by apt-get \(pid \d+\)/);
  t.match(stdout, /Not checked: udp\n +web-6: .*Perl/);
  t.match(stdout, '1 of 3 hosts passed');
});
