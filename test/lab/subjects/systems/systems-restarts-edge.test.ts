import t, { type Test } from 'tap';
import type { Cluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import { noticeAppears, noticeEnds } from '../../cluster/notices.js';
import { ensureCloudLayers } from '../../machine/cloud-layer.js';
import { ensurePreinstalledLayers } from '../../machine/repository-layer.js';
import { casePackages } from './blueprint-cases.js';
import { unitsWithOldCode, updatingCluster } from './unattended-upgrades.js';

// The real unattended-upgrades and needrestart on all hosts at once, under load through a floating address.

t.setTimeout(1_200_000);
const floating = ({ controller }: Cluster): string => controller.address.replace(/\d+$/, '200');
const cluster = await updatingCluster(
  t,
  ['n1', 'n2'],
  await ensurePreinstalledLayers('cloud-edge', await ensureCloudLayers(casePackages), {
    packages: ['nginx', 'haproxy', 'socat', 'keepalived', 'nftables'],
    units: ['nginx', 'haproxy', 'keepalived'],
  }),
  (cluster) => `services:
  web: { blueprint: nginx, nodes: all, params: { listenPort: 8080, body: ok } }
  edge: { blueprint: haproxy, nodes: all, needs: [web], params: { service: web, maxConnections: 400 } }
  address:
    blueprint: keepalived
    nodes: [n1, n2]
    needs: [edge]
    params: { service: edge, addresses: [${floating(cluster)}] }
  single:
    blueprint: app
    nodes: [n1]
    params: { package: python3, command: [python3, -m, http.server, "8090"], port: 8090 }
`,
);
const { lab } = cluster;
const [n1, n2] = [lab.host('n1'), lab.host('n2')];
const managed = /^(nginx|haproxy|keepalived)/;
const target = `http://${floating(cluster)}`;

async function underLoad(t: Test, act: () => Promise<void>): Promise<void> {
  const load = startLabLoad(lab, { targets: [target], requestsPerSecond: 100, timeoutMs: 30_000 });
  try {
    await act();
  } finally {
    const report = await load.stop();
    t.comment(describeLoad(report));
    t.equal(report.strictFailures, 0);
  }
}

t.test('an unattended upgrade of libraries fails no request', async (t) => {
  await n1.exec('systemd-run --unit=unmanaged python3 -m http.server --bind 127.0.0.1 8091');
  await lab.waitFor(() => n1.exec(`curl -fs 127.0.0.1:8091 && curl -fs ${target}`), { what: 'answers' });
  const units = ['unmanaged', 'shoal-agent', 'nginx', 'haproxy', 'keepalived-address', 'shoal-app-single'];
  const pids = () => Promise.all(units.map((unit) => n1.mainPid(unit)));
  const before = await pids();
  const upgrade = await cluster.publishFix('libssl3t64', 'libstdc++6');
  await underLoad(t, async () => {
    const [after] = await Promise.all([upgrade(n1).then(pids), upgrade(n2)]);
    const restarted = units.filter((_, index) => after[index] !== before[index]);
    t.same(restarted, ['unmanaged', 'shoal-agent'], 'the host restarts no service of Shoal');
    const runs = await cluster.untilCurrent(t, managed);
    t.same(
      runs
        .map(
          ({ params, nodes, status }) =>
            `${params['command']} ${params['service']} ${nodes[0]?.node} ${status}`,
        )
        .sort(),
      ['reload edge', 'restart address', 'restart web'].flatMap((what) => [
        `${what} n1 succeeded`,
        `${what} n2 succeeded`,
      ]),
    );
  });
});

t.test("nginx's own packages can't restart it, but it gets their new binary", async (t) => {
  const upgrade = await cluster.publishFix('nginx', 'nginx-common');
  const started = async () => (await n1.exec('systemctl show --property InvocationID nginx')).stdout;
  const [before, pid] = [await started(), await n1.mainPid('nginx')];
  await underLoad(t, async () => {
    await upgrade(n1);
    t.equal(await started(), before);
    t.equal(await n1.read('/run/shoal-restarts/nginx.service'), `${pid}\n`, 'a script has tried');
    await cluster.untilCurrent(t, managed);
  });
});

t.test('a single instance is reported until an operator restarts it', async (t) => {
  const notice = await noticeAppears(cluster, /single needs a restart on n1/);
  t.match(notice, /\.so\.3 was updated.*only one instance.*shoal service restart single/s);
  await n1.write('/etc/apt/apt.conf.d/99reboot', 'Unattended-Upgrade::Automatic-Reboot "yes";\n');
  await n1.write('/etc/dnf/automatic.conf', '[commands]\napply_updates = yes\n');
  await n1.write(
    '/etc/systemd/system/dnf-automatic.timer',
    '[Timer]\nOnCalendar=daily\n[Install]\nWantedBy=timers.target\n',
  );
  await n1.exec('systemctl enable dnf-automatic.timer');
  // The agent lists no restarts for a while after the previous test's upgrade.
  const { stdout } = await lab.waitFor(() => n1.exec("shoal doctor | grep -A 99 'needs a restart'"), {
    what: 'the doctor to list a restart',
    timeoutMs: 60_000,
  });
  t.comment(`${notice}\n${stdout}`);
  t.match(stdout, /single needs a restart.*unattended-upgrades may reboot.*dnf-automatic installs/s);
  await cluster.shoal(['service', 'restart', 'single'], { timeoutMs: 120_000 });
  await noticeEnds(cluster, /needs a re/);
  t.notMatch((await unitsWithOldCode(n1)).join(), 'shoal-');
});

t.test('a package that is removed can stop its service', async (t) => {
  await n2.exec('systemctl stop shoal-agent; dpkg --remove --force-depends nginx', { timeoutMs: 120_000 });
  t.equal(await n2.mainPid('nginx'), 0);
});

t.test('without Shoal, the host restarts its services again', async (t) => {
  const isFree = 'test ! -e /usr/sbin/policy-rc.d -a ! -e /etc/needrestart/conf.d/shoal.conf';
  await n2.exec('dpkg --remove shoal-agent', { timeoutMs: 120_000 });
  await t.resolves(n2.exec(isFree));
});
