import type { StatusView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { noticeAppears, noticeEnds } from '../../cluster/notices.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';
import { useSmallDisk } from '../../machine/small-disk.js';

const commands = procedure('Check an installation', {}, 'guides/doctor.md');
let cluster: Cluster;
let controller: Host;
let first: Host;
let second: Host;

const doctor = (host: Host, before = '') =>
  host.exec(`${before}\n${commands('shoal doctor')}`, { check: false });
const healthy = (host: Host) =>
  cluster.lab.waitFor(() => host.exec('shoal doctor --strict'), {
    what: `no findings on ${host.name}`,
    timeoutMs: 150_000,
    intervalMs: 2000,
  });
const nft = (input: string) => cluster.lab.fabric.exec(['nft', '-f', '-'], { input });

/** Hosts share the machine's clock, so this variable shifts the one that a process reads. */
const dayAhead = 'NODE_OPTIONS=--require=/opt/day-ahead.cjs';

t.before(async () => {
  cluster = await createCluster({ nodes: ['node1', 'node2'] });
  controller = cluster.controller;
  [first, second] = cluster.nodes as [Host, Host];
  for (const host of [controller, first]) {
    await host.write('/opt/day-ahead.cjs', 'const { now } = Date; Date.now = () => now() + 86_400_000;');
  }
});

t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster?.journals());
  await cluster?.destroy();
});

t.test('a healthy cluster has no problems', async (t) => {
  await healthy(first);
  const { code, stdout } = await doctor(controller);
  t.equal(code, 0);
  t.notMatch(stdout, /warning +(udp|clock|port|address|certificate|version)/);
  const asUser = await first.exec('runuser -u nobody -- shoal doctor', { check: false });
  t.match(asUser, { code: 7, stdout: /Run it as root/ });
});

t.test('support bundles contain the journals, and no secrets', async (t) => {
  const value = 'planted-secret-value';
  await cluster.shoal(['secret', 'set', 'word'], { input: value });
  await cluster.addBlueprint('leak', {
    'blueprint.yaml': `
name: leak
version: 1.0.0
description: prints its secret and fails
parameters: { word: { type: string, description: A secret } }
steps:
  - { id: file, type: file, path: /opt/word, content: "{{ params.word }}", mode: "0600" }
  - { id: print, type: exec, command: [sh, -c, "cat /opt/word; exit 1"] }
  - { id: run, type: service }
process: { unit: leak.service, command: [sleep, infinity] }
`,
  });
  await healthy(first);
  const spec =
    'cluster: shoal\nservices: { leak: { blueprint: leak, nodes: [node1], params: { word: { secret: word } } } }';
  t.match(await cluster.apply(spec, 'leak', { check: false }), { code: 7 });
  const identity = JSON.parse(await first.read('/var/lib/shoal/agent/identity.json'));
  const onController = await controller.exec(`cd /var/lib/shoal/controller; cat secrets.key metrics-token
    journalctl -u shoal-controller -o cat | grep -oP 'first-run.token=\\K[\\w-]+'`);
  const token = (await first.exec("grep -o 'shoal1.*' /etc/shoal/agent.yaml")).stdout.trim();
  const secrets: string[] = [
    value,
    token,
    identity.keyPem.split('\n')[2],
    ...identity.gossipKeys,
    ...onController.stdout.trim().split('\n'),
  ];
  for (const host of [controller, first]) {
    await host.exec(`cd /root; ${commands('--bundle')}`, { check: false });
    const bundle = await host.read('/root/shoal-support.json');
    t.match(bundle, /"msg": "(agent|controller) started"/);
    t.same(
      secrets.filter((secret) => bundle.includes(secret)),
      [],
    );
    t.comment(`${host.name}: ${bundle.length} bytes, searched for ${secrets.length} secrets`);
  }
});

t.test(
  "blocked UDP and a controller's clock that is a day ahead are reported until they are fixed",
  async (t) => {
    const { notices } = await cluster.ask<StatusView>('status');
    t.same(
      notices.filter(({ code }) => code === 'udp-blocked' || code === 'clock-wrong'),
      [],
    );
    await nft(`table bridge firewall { chain forward {
    type filter hook forward priority 1; ip daddr ${second.address} udp dport 9896 drop; }; }`);
    await controller.exec(`systemctl set-environment ${dayAhead} && systemctl restart shoal-controller`);
    t.comment(
      await noticeAppears(cluster, /controller's clock is 24 h ahead of the clocks of 2 nodes.*timedatectl/),
    );
    t.comment(await noticeAppears(cluster, /UDP is blocked between node2 and controller, node1.*Allow UDP/));
    const metrics =
      'curl -s -H "authorization: Bearer $(cat /var/lib/shoal/controller/metrics-token)" 127.0.0.1:9897/metrics';
    const page = (await controller.exec(metrics)).stdout;
    t.match(page, /shoal_clock_offset_seconds\{host="node1"\} -86[34]\d\d/);
    t.match(page, /shoal_udp_blocked_members\{host="\w+"\} [12]/);
    t.match((await doctor(controller)).stdout, /warning +clock +The controller's clock/);
    await cluster.lab.waitFor(
      async () => /warning +udp +UDP is blocked/.test((await doctor(second)).stdout),
      { what: 'node2 to report UDP itself', intervalMs: 2000 },
    );

    await nft('delete table bridge firewall');
    await controller.exec('systemctl unset-environment NODE_OPTIONS && systemctl restart shoal-controller');
    await healthy(second);
    await noticeEnds(cluster, /UDP is blocked|ahead of the clocks/);
  },
);

t.test('a stopped agent: a wrong clock, a full disk, a taken port, an open token, a firewall', async (t) => {
  await (await useSmallDisk(first, 'agent')).fill();
  await first.exec(`set -e; systemctl stop shoal-agent; chmod 644 /etc/shoal/agent.yaml
    systemd-run /usr/lib/shoal/node -e "dgram.createSocket('udp4').bind(9896)"`);
  await cluster.lab.waitFor(() => first.exec('ss -uln | grep -q :9896'), { what: 'the port to be taken' });
  const { code, stdout } = await doctor(first, `export ${dayAhead}`);
  t.equal(code, 7);
  t.match(stdout, /agent isn't running.*\n.*systemctl restart shoal-agent/);
  t.match(stdout, /problem +disk .*\n.*Free some space/);
  t.match(stdout, /9896 \(UDP\) is already in use\n.*ss -tulpn/);
  t.match(stdout, /chmod o= \/etc\/shoal\/agent.yaml/);
  t.match(stdout, /clock is 24 h ahead of the controller's\n.*timedatectl/);
  await cluster.lab.cut(first, controller);
  t.match((await doctor(first)).stdout, /firewalls allow TCP port 9898/);
  await first.exec("shoal agent reset && sed -i 's/controller:9898/typo.invalid/' /etc/shoal/agent.yaml");
  t.match((await doctor(first)).stdout, /isn't enrolled yet.*Correct the name typo.invalid/s);
});

t.test('it waits for a controller that systemd has just started', async (t) => {
  const { stdout } = await doctor(controller, 'systemctl restart shoal-controller');
  t.match(stdout, /The controller is running.*All agents are version/s);
  t.notMatch(stdout, /problem +(process|port|connection)/);
});

t.test('a stopped controller whose store belongs to root', async (t) => {
  await controller.exec(
    'systemctl stop shoal-controller && chown root /var/lib/shoal/controller/store/data.mdb',
  );
  const { code, stdout } = await doctor(controller);
  t.equal(code, 7);
  t.match(stdout, /controller isn't running.*another user: store\/data.mdb/s);
  t.match((await doctor(second)).stdout, /Check that the controller runs on /);
  await controller.exec(`${/chown -R.*/.exec(stdout)?.[0]} && systemctl start shoal-controller`);
  await t.resolves(healthy(second), 'the remedy works');
});
