import type { NodeView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { ensureRpmLayer, makeRpms } from '../../cluster/rpm-layer.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// Hosts with dnf are added over real SSH.

const rpms = t.testdir();
await makeRpms(rpms, ['shoal', 'shoal-agent', 'shoal-controller']);
const cluster = await createCluster({
  nodes: [],
  spares: ['el'],
  layers: { el: await ensureRpmLayer() },
  binds: { '/opt/shoal-rpms': rpms },
});
t.teardown(() => cluster.destroy());
t.afterEach(async (test) => {
  if (!test.passing()) t.comment(await cluster.journals());
});
const { lab, controller } = cluster;
const host = lab.host('el');
const slow = { timeoutMs: 300_000 };
const sh = async (script: string) => (await host.exec(`cd /opt/shoal-rpms\n${script}`, slow)).stdout.trim();
const versions = (pattern: string) => sh(`rpm -qa --qf '%{VERSION} ' '${pattern}'`);
const leftovers = () =>
  sh("find /etc /usr /var/lib /var/cache -iname '*shoal*'; getent passwd shoal; getent group shoal; true");

await enableSsh([host], { publicKey: await createOperator(controller) });
await trustHosts(controller, [host]);
await sh(
  'rm -r /usr/bin/apt* /usr/bin/dpkg* /usr/bin/deb-* /usr/sbin/adduser /usr/sbin/deluser /var/lib/dpkg',
);
await cluster.addBlueprint('tool', {
  'blueprint.yaml': `
name: tool
version: 1.0.0
description: installs a package, and may fail afterwards
parameters:
  version: { type: string, description: Version of the package }
  minVersion: { type: string, default: "", description: Its oldest version }
  after: { type: string, default: "true", description: A command }
  successor: { type: boolean, default: false, description: Also install what replaces another package }
steps:
  - { id: package, type: package, name: tool, version: "{{ params.version }}", minVersion: "{{ params.minVersion }}" }
  - { id: successor, type: package, name: successor, when: params.successor }
  - { id: then, type: exec, command: [sh, -c, "{{ params.after }}"] }
process: { unit: tool.service }
`,
});

async function apply(services: object) {
  await controller.write('/root/cluster.yaml', JSON.stringify({ cluster: 'shoal', services }));
  const command = 'shoal apply /root/cluster.yaml --yes --reason test > /root/applied 2>&1';
  const { code } = await controller.exec(command, { ...slow, check: false });
  return { code, text: (await controller.read('/root/applied')).replace(/\s+/g, ' ') };
}
const service = (blueprint: string, params: object) => ({ blueprint, nodes: 'all', params });
const tool = (params: object) => apply({ tool: service('tool', params) });

t.test("the controller's package starts it, keeps an edited configuration, and can be purged", async (t) => {
  await sh(procedure('Install', {}, 'guides/red-hat.md')('shoal-controller'));
  await lab.waitFor(() => sh('shoal status'), { what: 'the controller', timeoutMs: 120_000 });
  t.equal(await sh('systemctl is-enabled shoal-controller'), 'enabled');
  t.equal(await sh('rpm --verify shoal-controller'), '');
  t.match(await sh('shoal package ls --json'), /shoal-agent-[^"]+\.rpm/, 'it has packages for its nodes');
  t.match(await sh('rpm -q --requires shoal'), 'GLIBC_2.28');
  t.notMatch(
    await sh('rpm -q --requires shoal'),
    /GLIBC_2\.(29|[3-9]\d)/,
    'nodes need no more than RHEL 8 has',
  );

  const before = await host.mainPid('shoal-controller');
  await sh("echo '# mine' >> /etc/shoal/controller.yaml");
  await makeRpms(`${rpms}/next`, ['shoal', 'shoal-controller'], '99.0.0');
  t.match(await sh('! shoal upgrade add next/*.rpm 2>&1'), 'dnf upgrade');
  await sh(`cd next\n${procedure('Upgrade and remove', {}, 'guides/red-hat.md')('dnf')}`);
  await lab.waitFor(() => sh('shoal status'), { what: 'the new controller', timeoutMs: 120_000 });
  t.not(await host.mainPid('shoal-controller'), before, 'an upgrade restarts it');
  t.equal(await sh('systemctl is-enabled shoal-controller'), 'enabled');
  t.match(await host.read('/etc/shoal/controller.yaml'), '# mine');

  await sh(
    procedure('Upgrade and remove', { 'shoal-agent': 'shoal-controller' }, 'guides/red-hat.md')('purge'),
  );
  t.equal(await leftovers(), '');
});

t.test('a controller on Debian adds the host', async (t) => {
  await controller.exec(
    `cd /opt/shoal-rpms\n${procedure('Install', {}, 'guides/red-hat.md')('package add')}`,
    slow,
  );
  await cluster.shoal(['host', 'add', 'el', '--ssh', 'ops@el'], slow);
  t.match(await cluster.ask<NodeView[]>('node', 'ls'), [{ connected: true, facts: { osFamily: 'redhat' } }]);
});

t.test('a package step installs and changes versions, and is undone with its dependencies', async (t) => {
  const failing = (version: string) =>
    tool({ version, after: 'cp /usr/share/tool/version /root/seen; false' });
  t.match(await failing('1.0'), { text: 'sh exited with 1' });
  t.equal(await sh('cat /root/seen'), '1.0');
  t.equal(await versions('tool*'), '');

  await sh("systemd-run sh -c 'echo $$$$ > /var/lib/dnf/rpmdb_lock.pid; exec sleep 600'");
  const waiting = tool({ version: '1:1.0-1.el9' });
  const isReported = async () =>
    /dnf is in use by sleep \(process \d+\)/.test(await controller.read('/root/applied'));
  await lab.waitFor(isReported, { what: "the report of dnf's lock", timeoutMs: 120_000 });
  await sh('kill $(cat /var/lib/dnf/rpmdb_lock.pid)');
  t.match(await waiting, { code: 0 }, 'it waits for another dnf');
  t.equal(await versions('tool*'), '1.0 1.0');

  await failing('2.0');
  t.equal(await sh('cat /root/seen'), '2.0');
  t.equal(await versions('tool*'), '1.0 1.0');
});

t.test('an unknown version, and a package that would remove another, are refused', async (t) => {
  await sh('rpm -i /opt/rpms/*/retired-1* /opt/rpms/*/fixed-1* /opt/rpms/*/improved-1*');
  t.match(await tool({ version: '3.0' }), {
    text: `version 3.0 of package "tool" isn't in this host's dnf repositories, which have 1:2.0`,
  });
  t.match(await tool({ version: '1.0', successor: true }), { text: 'would remove retired' });
});

t.test("a plan names the remedy for an old package, and leaves dnf's files as they are", async (t) => {
  const remedy = '1.0 is installed. Version 2.0 is available.';
  t.match(await tool({ version: '', minVersion: '2' }), { text: remedy });
  const files = () => sh('find /var/cache/dnf /var/lib/dnf /var/log/dnf* -type f | sort | xargs md5sum');
  for (const prepare of ['dnf makecache', 'dnf clean all']) {
    await sh(prepare);
    const before = await files();
    const plan = await cluster.shoal(['plan', '/root/cluster.yaml', '--on-nodes'], { ...slow, check: false });
    t.match(plan, { code: 7, stdout: /refused: .*dnf install tool-1:2.0-1.el9/ });
    t.equal(await files(), before, `after ${prepare}`);
  }
});

t.test('system updates install security fixes, and leave pinned versions alone', async (t) => {
  await cluster.shoal(['system-update', '--yes', '--allow-downtime', '--reboot', 'never'], slow);
  t.equal(await versions('fixed'), '2.0');
  t.equal(await versions('improved'), '1.0');
  t.equal(await versions('tool*'), '1.0 1.0');
});

t.test("nginx serves behind HAProxy with Red Hat's users and units, and both reload", async (t) => {
  for (const readTimeout of ['30s', '40s']) {
    const applied = await apply({
      web: service('nginx', { port: 8080, body: 'hello', extraConfig: `send_timeout ${readTimeout};` }),
      edge: service('haproxy', { service: 'web', port: 8080, readTimeout }),
    });
    t.equal(applied.code, 0, 'applied', applied);
    await lab.waitFor(async () => (await sh('curl -s http://127.0.0.1/')) === 'hello', {
      what: 'the page',
      timeoutMs: 60_000,
    });
  }
  t.equal(await sh('ps -o user= -C nginx | sort -u | xargs'), 'nginx root');
});

t.test('a removed host keeps serving, and only its services keep their files', async (t) => {
  await cluster.shoal(['host', 'remove', 'el', '--ssh', 'ops@el', '--keep-services', '--yes'], slow);
  t.equal(await versions('shoal*'), '');
  const others = (await leftovers())
    .split('\n')
    .filter((path) => !/nginx|haproxy|firewall|shoal-(container|task)-\.service\.d/.test(path));
  t.strictSame(others, ['/var/lib/shoal']);
  t.equal(await sh('echo /var/lib/shoal/*/*'), '/var/lib/shoal/agent/services');
  t.equal(await sh('curl -s http://127.0.0.1:8080/'), 'hello');
  t.equal(
    (await controller.exec(`curl -s ${host.address}:8080`, { check: false })).code,
    7,
    'and its closed port',
  );
});
