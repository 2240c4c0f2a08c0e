import type { TaskRunView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { serveFolder } from '../../cluster/identity.js';
import { ensureInstalledLayer } from '../../cluster/installed-layer.js';
import { ensureCloudLayers } from '../../machine/cloud-layer.js';
import { publish, repositoryMount, repositorySources } from '../../machine/security-repository.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// The life of a host that is like a new cloud image: sudo-rs, Rust's coreutils, and cloud-init's /etc/hosts.

const repository = t.testdir();
const cloud = await ensureCloudLayers();
const cluster = await createCluster({
  nodes: ['plain'],
  spares: ['cloud'],
  layers: { cloud, controller: await ensureInstalledLayer(['shoal'], cloud) },
  binds: { [repositoryMount]: repository },
});
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab, controller } = cluster;
const host = lab.host('cloud');
const output = async (command: string) => (await host.exec(command)).stdout.trim();
const until = <T>(what: string, condition: () => Promise<T>) =>
  lab.waitFor(condition, { what, timeoutMs: 150_000, intervalMs: 1000 });
async function shoal(command: string): Promise<string> {
  const { code, stdout, stderr } = await controller.exec(`shoal ${command}`, {
    check: false,
    timeoutMs: 240_000,
  });
  t.comment(stdout + stderr);
  return `${code}: ${stdout}${stderr}`;
}

/** Its unit records what the names are at its start. */
const lookup = `name: lookup
version: 1.0.0
description: looks up two names
parameters: {}
steps:
  - { id: name, type: hosts, address: 192.0.2.7, names: [database.test] }
  - id: unit
    type: file
    path: /etc/systemd/system/lookup.service
    content: |
      [Unit]
      Before=shoal-agent.service
      [Service]
      ExecStartPre=-/bin/sh -c 'getent hosts database.test plain > /run/found'
      ExecStart=/bin/sleep infinity
      [Install]
      WantedBy=multi-user.target
  - { id: enabled, type: unit, unit: lookup.service, enabled: true }
  - { id: run, type: service }
process: { unit: lookup.service, command: [/bin/sleep, infinity] }
`;
await cluster.addBlueprint('lookup', { 'blueprint.yaml': lookup });
const releases = await serveFolder(controller, '/srv', 8001);

async function release(name: string): Promise<void> {
  const { stdout } = await controller.exec(
    `cd $(mktemp -d) && mkdir static && touch static/${name}.js && tar cf /srv/${name}.tar . && sha256sum /srv/${name}.tar`,
  );
  const spec = `cluster: shoal
hostsFile: true
rollout: { gate: { observe: 0s }, watch: 0s }
services:
  lookup: { blueprint: lookup, nodes: [cloud] }
  shop:
    blueprint: app
    nodes: [cloud]
    params:
      url: ${releases}/${name}.tar
      sha256: "${stdout.slice(0, 64)}"
      prepare: [touch, built]
      assetPaths: [static]
      command: [python3, -m, http.server, "8080"]
      port: 8080
    tasks:
      nap: { command: [sleep, "2"], schedule: "* * * * *" }
      count: { command: [sh, -c, "echo first; until [ -e /srv/go ]; do sleep 1; done; seq 300000"] }
`;
  await cluster.apply(spec, name);
}

t.test('the host is like a new cloud image', async (t) => {
  t.equal(await output('apt-cache policy nginx'), '');
  for (const one of [host, controller]) await one.exec('apt-get -q update');
  await enableSsh([host], { publicKey: await createOperator(controller), sudoPassword: 'right' });
  await trustHosts(controller, [host]);
  await host.exec('find /var/lib/apt/lists ! -type d -delete');
  t.match(await output('sudo --version 2>&1'), 'sudo-rs');
  t.notMatch(await output('date --version'), 'GNU');
  t.match(await output('cloud-init status --long'), /status: done.*DataSourceNoCloud/s);
});

t.test('a check finds a configuration that a service would replace', async (t) => {
  await host.write('/etc/nginx/sites-enabled/shop', '# by hand\n');
  await cluster.apply('cluster: shoal\nservices: { web: { blueprint: nginx, nodes: all } }', 'web');
  t.match(await shoal('host check root@cloud'), '/etc/nginx/sites-enabled/shop');
  await cluster.apply('cluster: shoal\nservices: {}', 'nothing');
});

t.test('it is checked and added through sudo-rs', { bail: true }, async (t) => {
  await controller.exec('echo right > /root/right; echo wrong > /root/wrong');
  t.match(await shoal('host check ops@cloud'), 'asks for a password');
  t.match(await shoal('host check ops@cloud --sudo-password-file /root/wrong'), 'refused the password');
  t.match(await shoal('host check ops@cloud --sudo-password-file /root/right'), /^0:/);
  t.match(await shoal('host add ops@cloud --sudo-password-file /root/right'), /^0:/);
});

t.test('a release is prepared, and keeps the assets of the previous one', { bail: true }, async (t) => {
  for (const name of ['a', 'b']) await release(name);
  t.equal(
    await output(`cd /proc/${await host.mainPid('shoal-app-shop')}/cwd; stat -c '%n %G' built static/*`),
    'built app-shop\nstatic/a.js app-shop\nstatic/b.js app-shop',
  );
});

t.test("a task's output arrives during its run, and completely", async (t) => {
  const running = controller.exec('shoal task run shop count > /root/count', { timeoutMs: 180_000 });
  await until('the first line', async () => (await controller.read('/root/count')) === 'first\n');
  await host.exec('touch /srv/go');
  await running;
  const numbers = (await controller.read('/root/count')).split('\n').slice(1, -3);
  t.equal(numbers.filter((line, index) => Number(line) === index + 1).length, 300_000);
});

t.test('a system update installs a package', async (t) => {
  await publish(repository, 'lab', [{ name: 'lab-tool', version: '1' }]);
  await publish(repository, 'lab-security', [{ name: 'lab-tool', version: '2' }]);
  await host.write('/etc/apt/sources.list.d/lab.list', repositorySources);
  await host.exec('apt-get -q update');
  await host.install('lab-tool=1');
  await cluster.shoal(['node', 'drain', 'cloud']);
  t.match(await shoal('system-update cloud --yes'), /^0:/);
  await cluster.shoal(['node', 'undrain', 'cloud']);
  t.equal(await output('dpkg-query -W lab-tool'), 'lab-tool\t2');
});

t.test('a scheduled run has its times in milliseconds', async (t) => {
  const { startedAt, durationMs } = await until('a run', async () =>
    (await cluster.ask<TaskRunView[]>('task', 'runs', 'shop')).find(
      ({ task, result }) => task === 'nap' && result === 'succeeded',
    ),
  );
  t.ok(startedAt > performance.timeOrigin && durationMs && startedAt + durationMs < Date.now());
  t.match(await shoal('task runs shop'), /^0:/);
});

t.test('services find their names at boot, without the controller', async (t) => {
  const both = /^192\.0\.2\.7 +database\.test\n10\.\S+ +plain$/;
  await controller.exec('systemctl stop shoal-controller');
  await host.exec(
    `sed -i /plain/d /etc/cloud/templates/hosts.debian.tmpl; echo '192.0.2.8 by-hand' >> /etc/hosts`,
  );
  await host.reboot();
  t.notMatch(await host.read('/etc/hosts'), 'by-hand', 'cloud-init has rewritten the file');
  t.match(await output('cat /run/found'), both);
  t.equal(await output('shoal agent restore-hosts'), '/etc/hosts is unchanged.');

  await host.write(
    '/etc/systemd/system/cloud-init-network.service.d/fail.conf',
    '[Service]\nExecStart=false\n',
  );
  await host.powerCut();
  await host.boot();
  t.match(await output('cat /run/found'), both, 'also if cloud-init fails');
});

t.test('an agent restores a line at its start, also one that an earlier version wrote', async (t) => {
  const state = '/var/lib/shoal/agent/converge/state.json';
  await host.exec(
    `systemctl stop shoal-agent; sed -i s/hostsLines/unknown/ ${state}*; systemctl start shoal-agent`,
  );
  await until('the saved line', () => host.exec(`grep -q hostsLines ${state}`));
  await host.exec('sed -i /database.test/d /etc/hosts; systemctl restart shoal-agent');
  await t.resolves(until('the line', () => host.exec('getent hosts database.test')));
});

t.test('it is removed through sudo-rs, without a password', async (t) => {
  await controller.exec('systemctl start shoal-controller');
  await until('the link', async () => (await cluster.node(host)).connected);
  await cluster.apply('cluster: shoal\nservices: {}\n', 'nothing');
  await host.write('/etc/sudoers.d/ops', 'ops ALL=(ALL) NOPASSWD: ALL\n', 0o440);
  t.match(await shoal('host remove ops@cloud --yes'), /^0:/);
  t.notMatch(await output('systemctl cat cloud-init-network'), 'shoal');
});
