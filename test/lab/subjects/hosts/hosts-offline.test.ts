import type { PackageView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

const spec = `cluster: shoal
services:
  web: { blueprint: nginx, nodes: [web1, web2], params: { port: 8080, body: offline } }
  lb: { blueprint: haproxy, nodes: [lb], needs: [web], params: { service: web, port: 8080, listenPort: 8000 } }
`;
const toolBlueprint = `name: tool
version: 1.0.0
description: a vendor's package in an exact version
parameters:
  version: { type: string, description: Its version }
steps:
  - { id: package, type: package, name: tool, version: "{{ params.version }}" }
  - { id: unit, type: file, path: /etc/systemd/system/tool.service, template: unit }
  - { id: run, type: service }
process: { unit: tool.service, command: [sleep, infinity] }
`;
/** Version 2 fails in its installation script. */
const buildTools = `set -e; cd /root; mkdir -p -m 755 tree/DEBIAN
  for version in 1 2; do
    printf 'Package: tool\\nVersion: %s\\nArchitecture: all\\nMaintainer: m\\nDescription: d\\n' $version > tree/DEBIAN/control
    printf '#!/bin/sh\\ntest %s = 1\\n' $version > tree/DEBIAN/postinst; chmod 755 tree/DEBIAN/postinst
    dpkg-deb --build tree tool$version.deb
  done`;
const page = procedure('Fetch what blueprints need', {}, 'guides/offline.md');
const long = { timeoutMs: 600_000 };
const names = ['web1', 'web2', 'lb'];

const cluster = await createCluster({ nodes: [], spares: names });
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const hosts = names.map((name) => lab.host(name));
const web = lab.host('web1');
await enableSsh(hosts, { publicKey: await createOperator(controller) });
await trustHosts(controller, hosts);
for (const host of hosts) await host.exec('rm -r /opt/debs');
// web1 has no source, the server of web2 doesn't answer, and lb has the list of a source that is gone.
await web.write('/etc/apt/sources.list', '');
await lab.host('web2').write('/etc/apt/sources.list', 'deb http://controller:81/debian bookworm main\n');

const aptFiles = () =>
  Promise.all(
    hosts.map(async (host) => (await host.exec('find /etc/apt /var/lib/apt/lists ! -type d -ls')).stdout),
  );
async function applyTool(version: string): Promise<string> {
  const service = `  tool: { blueprint: tool, nodes: [web1], params: { version: "${version}" } }\n`;
  const { code, stdout, stderr } = await cluster.apply(spec + service, `tool ${version}`, { check: false });
  return code === 0 ? 'applied' : stdout + stderr;
}

await t.test('three hosts without any package source are added, and serve', async (t) => {
  const began = performance.now();
  await cluster.shoal(['host', 'add', ...names.map((name) => `ops@${name}`)], long);
  const before = await aptFiles();
  await controller.write('/var/tmp/cluster.yaml', spec, 0o644);
  await controller.exec(['runuser', '-u', 'nobody', '--', 'sh', '-c', `cd /var/tmp\n${page('--dir')}`], long);
  t.comment((await controller.exec(`cd /var/tmp\n${page('package add')}`, long)).stdout.trim());
  await cluster.apply(spec, 'offline', long);
  t.comment(`add, fetch and apply took ${((performance.now() - began) / 1000).toFixed(1)} s`);
  for (const { name, address } of hosts) {
    t.match(
      await lab.fetch(`http://${address}:${name === 'lb' ? 8000 : 8080}/`),
      { status: 200, body: 'offline' },
      name,
    );
  }
  t.same(await aptFiles(), before, "apt's sources and lists are unchanged");
  t.equal((await web.exec('find /var/lib/shoal -name "*.deb"')).stdout, '', 'no download is left');
  t.same(await cluster.ask('package', 'fetch', '--dry-run'), [
    'haproxy',
    'libatomic1',
    'nftables',
    'nginx',
    'socat',
  ]);
});

await t.test("a package for another release isn't used, and the step names the remedy", async (t) => {
  await controller.write('/root/tool/blueprint.yaml', toolBlueprint);
  await controller.write('/root/tool/templates/unit', '[Service]\nExecStart=/bin/sleep infinity\n');
  await controller.exec(
    `${buildTools}; shoal blueprint add tool; shoal package add tool1.deb --system debian-13`,
    long,
  );
  t.match(await applyTool('1'), 'shoal package fetch tool=1');
});

await t.test('a damaged file is refused, until it is added again', async (t) => {
  await controller.exec(
    'shoal package add /root/tool?.deb && truncate -s -1 /var/lib/shoal/repository/debian-*/*/tool_1_*',
  );
  t.match(await applyTool('1'), "doesn't match its checksum");
  await cluster.shoal(['package', 'add', '/root/tool1.deb']);
  t.equal(await applyTool('1'), 'applied');
});

await t.test('a failed update is undone, although no source has the old version', async (t) => {
  await cluster.shoal(['package', 'rm', 'tool=1']);
  const listed = await cluster.ask<PackageView[]>('package', 'ls');
  t.same(
    listed.filter(({ name }) => name === 'tool').map(({ version }) => version),
    ['2'],
  );
  t.match(await applyTool('2'), 'its installation script failed');
  t.match((await web.exec('dpkg --list tool')).stdout, /^ii +tool +1 /m);
});
