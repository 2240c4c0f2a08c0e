import type { MaintenanceRunView, StatusView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { procedure } from '../../cluster/procedure.js';
import { installShoal } from '../../cluster/shoal.js';
import type { Host } from '../../machine/host.js';
import { publish, repositoryMount, repositorySources } from '../../machine/security-repository.js';

// Five web servers behind a load balancer get security updates from a real apt repository, and reboot.

const names = ['web1', 'web2', 'web3', 'web4', 'web5'];
const spec = `
cluster: shoal
rollout: { strategy: all-at-once, gate: { observe: 1s, maxLatencyIncrease: 1000 } }
services:
  web: { blueprint: nginx, nodes: [${names}], params: { port: 8081, body: ok } }
  pin: { blueprint: pin, nodes: [web1, web2] }
  balancer:
    blueprint: haproxy
    nodes: [lb1]
    needs: [web]
    params: { service: web, port: 8081, maxConnections: 400 }
`;
const pin = `name: pin
version: 1.0.0
description: a package with a pinned version
parameters: {}
steps:
  - { id: package, type: package, name: lab-pinned, version: "1" }
  - id: unit
    type: file
    path: /etc/systemd/system/pin.service
    content: |
      [Service]
      ExecStart=/bin/sleep infinity
      [Install]
      WantedBy=multi-user.target
  - { id: enabled, type: unit, unit: pin.service, enabled: true }
  - { id: run, type: service }
process: { unit: pin.service, command: [/bin/sleep, infinity] }
`;
const installed = ['lab-feature', 'lab-kernel', 'lab-pinned', 'lab-plugin'];
const steps = (heading: string, names: Record<string, string> = {}) =>
  procedure(heading, names, 'guides/system-updates.md')('system-update');
const repository = t.testdir();
const metrics =
  'curl -s -H "authorization: Bearer $(cat /var/lib/shoal/controller/metrics-token)" 127.0.0.1:9897/metrics';
const patient = { check: false, timeoutMs: 300_000 };
let cluster: Cluster;
let web1: Host;

async function shell(script: string): Promise<{ code: number | null; text: string }> {
  const { code, stdout, stderr } = await cluster.controller.exec(script, patient);
  t.comment(`${stderr}${stdout}`);
  return { code, text: `${stderr}${stdout}` };
}

const newestRun = () => cluster.ask<MaintenanceRunView>('maintenance', 'show');
const drained = async () => (await cluster.ask<StatusView>('status')).drained?.map(({ node }) => node);
const versions = async (host: Host) =>
  (await host.exec(['dpkg-query', '-W', ...installed])).stdout.match(/\d/g)?.join(' ');
const until = (what: string, holds: () => Promise<boolean>) =>
  cluster.lab.waitFor(holds, { what, timeoutMs: 180_000, intervalMs: 1000 });
const allOk = (count = 6) =>
  until('all nodes to be ok', async () => (await cluster.ask<StatusView>('status')).nodes['ok'] === count);

/** Boots the host when it has shut down, as its firmware would. */
function bootAgain(host: Host, meanwhile: () => unknown = () => undefined): Promise<void> {
  return host.shutsDownToReboot().then(async (wantsReboot) => {
    if (!wantsReboot) return;
    await meanwhile();
    await host.boot();
  });
}

t.before(async () => {
  await publish(repository, 'lab', [
    ...installed.map((name) => ({ name, version: '1' })),
    { name: 'lab-feature', version: '2' },
  ]);
  await publish(repository, 'lab-security', [
    { name: 'lab-kernel', version: '2', postinst: 'touch /run/reboot-required' },
    { name: 'lab-pinned', version: '2' },
    { name: 'lab-plugin', version: '2', depends: 'lab-pinned (>= 2)' },
    { name: 'shoal-agent', version: '99' },
  ]);
  cluster = await createCluster({ nodes: ['lb1', ...names], binds: { [repositoryMount]: repository } });
  web1 = cluster.lab.host('web1');
  await cluster.addBlueprint('pin', { 'blueprint.yaml': pin });
  for (const host of cluster.nodes) {
    await host.write('/etc/apt/sources.list.d/updates.list', repositorySources);
    await host.exec('apt-get update', { timeoutMs: 120_000 });
    await host.install(...installed.map((name) => `${name}=1`));
  }
  await cluster.lab.host('web4').exec('apt-mark hold lab-plugin');
  await cluster.apply(spec, 'first');
  await allOk();
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test('five hosts are updated and rebooted under load, and no request fails', async (t) => {
  const { lab, controller } = cluster;
  const before = await shell('shoal system-update --dry-run && shoal status');
  t.match(before.text, 'Security updates are pending on lb1, web1, web2, web3, web4, web5');
  t.match(before.text, 'hold back security updates on web1, web2');
  t.equal(await versions(web1), '1 1 1 1', 'a dry run installs nothing');
  const target = `http://${lab.host('lb1').address}`;
  await until('the load balancer', async () => (await lab.fetch(target)).status === 200);
  const load = startLabLoad(lab, { targets: [target], requestsPerSecond: 200, timeoutMs: 30_000 });
  let stopped: ReturnType<typeof load.stop> | undefined;
  t.teardown(() => stopped ?? load.stop());
  const killController = () => controller.exec('systemctl kill --signal=KILL shoal-controller');
  const boots = names.map((name) => bootAgain(lab.host(name), name === 'web3' ? killController : undefined));
  const { code } = await shell(steps('Update all hosts'));
  stopped = load.stop();
  const report = await stopped;
  t.comment(describeLoad(report));
  t.equal(code, 0, 'also if the controller is killed during a reboot');
  t.equal(report.strictFailures, 0);
  const expected = names.map((node) => ({ node, status: 'done', message: /rebooted/ }));
  const balancer = { node: 'lb1', status: 'skipped', message: /clients reach balancer directly/ };
  if (t.match((await newestRun()).nodes, [...expected, balancer])) await Promise.all(boots);
  t.equal(await versions(web1), '1 2 1 1', 'a pinned package stays, and so does what needs a newer one');
  t.equal(await versions(lab.host('web5')), '1 2 2 2', 'only security updates');
  t.equal(await versions(lab.host('web4')), '1 2 2 1', 'a held package stays');
  t.notMatch((await web1.exec('dpkg-query -W shoal-agent')).stdout, /\t99$/m, 'never Shoal itself');
  t.match(
    (await shell('shoal events --node web1 && shoal status')).text,
    'Security updates are pending on lb1.',
  );
  t.same(await drained(), []);
});

t.test('a load balancer is updated once an operator has drained it', async (t) => {
  const boot = bootAgain(cluster.lab.host('lb1'));
  if (
    t.match(await shell(steps('Update a host that was skipped', { 'lb-1': 'lb1' })), {
      code: 0,
      text: /lb1 +done .*rebooted/,
    })
  )
    await boot;
});

t.test('a broken repository and a failing package stop the run, and the host keeps serving', async (t) => {
  await web1.write('/etc/apt/sources.list.d/broken.list', 'deb [trusted=yes] http://127.0.0.1:9 lab main\n');
  await web1.write('/etc/apt/apt.conf.d/99once', 'Acquire::Retries "0";\n');
  t.match(await shell('shoal system-update --yes'), {
    code: 7,
    text: /web1: apt-get update failed: Failed to fetch/,
  });
  await web1.exec('rm /etc/apt/sources.list.d/broken.list');
  const postinst =
    'cat /root/repaired; touch /root/waiting; until [ -e /root/go ]; do sleep 0.2; done; echo ok';
  await publish(repository, 'lab', [{ name: 'lab-feature', version: '3', postinst }]);
  t.match(await shell('shoal system-update --all --yes'), {
    code: 7,
    text: /repaired: No such file.*error processing package lab-feature/s,
  });
  t.equal(await versions(cluster.lab.host('web2')), '1 2 1 1');
  t.same(await drained(), []);
});

t.test("an installation outlives the agent, and the next agent waits for apt's lock", async (t) => {
  await web1.exec('touch /root/repaired');
  await cluster.shoal(['system-update', 'web1', '--yes', '--detach']);
  await until('dpkg', async () => (await web1.exec('test -e /root/waiting', patient)).code === 0);
  await web1.exec('systemctl restart shoal-agent', patient);
  await until('the lock', async () => /apt is in use by/.test((await newestRun()).nodes[0]?.message ?? ''));
  await web1.exec('touch /root/go');
  t.match(await shell('shoal maintenance show --follow'), { code: 0, text: /done +installed lab-feature/ });
  t.equal((await web1.exec('dpkg --audit')).stdout, '');
});

t.test('a host that never returns from its reboot stops the run, and stays drained', async (t) => {
  const down = web1.shutsDownToReboot();
  const { code, text } = await shell('shoal system-update --reboot always --timeout 30s --yes');
  t.equal(code, 7);
  if (!t.match(text, /web1: timed out after 30s: it didn't come back/)) return;
  t.match(text, '1 failed, 5 skipped');
  await down;
  await until('an alert, although it is drained', async () =>
    /^shoal_alerts.*node-down.*web1/m.test((await cluster.controller.exec(metrics)).stdout),
  );
  await web1.boot();
  await allOk();
  t.same(await drained(), ['web1']);
  t.match(await shell(steps('If an update fails', { 'web-1': 'web1' })), {
    code: 0,
    text: /finished: 5 unchanged/,
  });
});

t.test('a host needs a reboot while its processes use a replaced library', async (t) => {
  await web1.exec('file=$(realpath /usr/lib/*/libssl.so.3); cp $file $file.new; mv $file.new $file');
  const { text } = await shell('shoal system-update web1 --dry-run && shoal status');
  t.match(text, /replaced code is still in use by nginx.*A reboot is needed on web1/s);
});

t.test("the controller's own host comes last, and the run ends after its reboot", async (t) => {
  const { controller } = cluster;
  await installShoal(controller, 'shoal-agent');
  const token = (await cluster.shoal(['token', 'create'])).stdout.trim();
  const config = {
    node: { name: 'a' },
    cluster: { controller: 'controller:9898', token },
    gossip: { listen: '0.0.0.0:9895' },
  };
  // Without services there is nothing to drain, so apt must wait until the command below has returned.
  await controller.write(
    '/etc/apt/apt.conf.d/99wait',
    'APT::Update::Pre-Invoke { "until [ -e /root/go ]; do sleep 0.2; done"; };\n',
  );
  await controller.write('/etc/shoal/agent.yaml', JSON.stringify(config), 0o600);
  await controller.exec('touch /run/reboot-required; systemctl enable --now shoal-agent');
  await allOk(7);
  const boot = bootAgain(controller);
  await cluster.shoal(['system-update', 'a', 'web2', '--yes', '--detach']);
  await controller.exec('touch /root/go', patient);
  await boot;
  await until('the run to end', async () => (await newestRun()).endedAt !== null);
  t.match((await newestRun()).nodes, [{ node: 'web2' }, { node: 'a', status: 'done', message: /rebooted/ }]);
});
