import type { TokenView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { createOperator, enableSsh, trustHosts } from '../../machine/ssh.js';

// Adding hosts over real SSH is interrupted.

const cluster = await createCluster({ nodes: [], spares: ['web', 'bare'], license: null });
t.teardown(() => cluster.destroy());
const { lab, controller } = cluster;
const [web, bare] = [lab.host('web'), lab.host('bare')];
await enableSsh(lab.hosts, { publicKey: await createOperator(controller) });
await trustHosts(controller, lab.hosts);
const spec =
  'cluster: shoal\nservices:\n  web: { blueprint: nginx, nodes: all, params: { port: 80, body: hello } }\n';

async function add(words: string): Promise<{ code: number; output: string }> {
  const script = `echo $$ > /root/pid; exec shoal host add --user ops --timeout 3m ${words} > /root/output 2>&1`;
  const { code } = await controller.exec(script, { timeoutMs: 400_000, check: false });
  const output = (await controller.exec('cat /root/output && rm /root/output')).stdout;
  return { code, output };
}

async function shown(pattern: RegExp): Promise<void> {
  await lab.waitFor(async () => pattern.test(await controller.read('/root/output')), {
    what: String(pattern),
    timeoutMs: 180_000,
  });
}

await t.test("a disk that fills up doesn't stop the controller's own host", async (t) => {
  await bare.exec(
    'mkdir /var/cache/shoal-install && mount -t tmpfs -o size=1m tmpfs /var/cache/shoal-install',
  );
  await controller.write('/root/hosts.csv', 'name,address\nbare,bare\nmain,controller\n');
  const { code, output } = await add('--file /root/hosts.csv --parallel 1');
  t.equal(code, 7);
  t.match(output, /^bare: The disk is full: .*\n {2}Free 300 MiB/m);
  t.match(output, /^main +added .* no services are planned/m);
  await lab.waitFor(async () => (await cluster.members())['main'] === 'alive', {
    what: 'main in the gossip',
  });
  t.notMatch(
    (await bare.exec('ls /var/cache/shoal-install && umount /var/cache/shoal-install')).stdout,
    '.part',
  );
  await cluster.shoal(['node', 'rm', 'main', '--keep-gossip-key']);
});

await t.test('a host without package sources and with a noexec /tmp is installed', async (t) => {
  await bare.exec(`set -e
    mkdir /root/sources && mv /etc/apt/sources.list* /root/sources && apt-get update
    mount -t tmpfs -o noexec tmpfs /tmp`);
  await bare.write('/etc/shoal/agent.yaml', '# ours\ncolour: red\n');
  t.match(await add('bare'), {
    code: 7,
    output: /install +done[\s\S]*The agent stops after each start: .*colour/,
  });
  t.match(
    await cluster.ask<TokenView[]>('token', 'ls'),
    [{ state: 'revoked' }],
    'the unused token is revoked',
  );
  await bare.exec('sed -i /colour/d /etc/shoal/agent.yaml');
  const { output } = await add('bare --json');
  const events = output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  t.match(events.at(-1), { type: 'result', host: 'bare', outcome: 'added' });
  t.equal(
    (await bare.exec('cd /etc/shoal; stat -c %a agent.yaml; head -1 agent.yaml')).stdout,
    '600\n# ours\n',
  );
  await bare.exec(
    'systemctl stop shoal-agent && cd /var/lib/shoal/agent && mv identity.json identity.json.left',
  );
  await cluster.shoal(['node', 'rm', 'bare', '--keep-gossip-key']);
});

await t.test('it waits for a locked apt, and ends at Ctrl-C', async (t) => {
  await cluster.apply(spec, 'nginx');
  // Its installation hangs until the host reboots.
  await web.write(
    '/root/slow/DEBIAN/control',
    'Package: slow\nVersion: 1\nArchitecture: all\nMaintainer: lab\nDescription: slow\n',
  );
  await web.write(
    '/root/slow/DEBIAN/postinst',
    '#!/bin/sh\n[ -e /root/began ] || { touch /root/began; sleep 900; }\n',
    0o755,
  );
  await web.exec('dpkg-deb --build /root/slow && systemd-run dpkg --install /root/slow.deb');
  await lab.waitFor(async () => (await web.exec('test -e /root/began')).code === 0, { what: 'dpkg to hang' });
  const adding = add('web');
  await shown(/install +waiting: apt is in use by dpkg \(process \d+\)/);
  await controller.kill(Number(await controller.read('/root/pid')), 'INT');
  t.match(await adding, { code: 6, output: /^web +interrupted .* at step install$/m });
});

await t.test(
  'it continues, through a power cut while dpkg runs and a reboot while nginx is installed',
  async (t) => {
    await web.write(
      '/etc/apt/apt.conf.d/99slow',
      'DPkg::Pre-Invoke { "rm /etc/apt/apt.conf.d/99slow; systemctl reboot; sleep 60"; };\n',
    );
    const adding = add('web');
    await shown(/install +waiting: apt is in use/);
    await web.powerCut();
    await web.boot();
    t.equal(await Promise.race([web.shutsDownToReboot(), adding]), true);
    await web.boot();
    const { code, output } = await adding;
    if (!t.equal(code, 0)) t.comment(output, await cluster.journals());
    t.match(output, /copy +skipped[\s\S]*Setting up slow/);
    // This can come after the installation: ssh connects again by itself if a script finds the connection dead.
    t.match(output, 'connection was lost');
    t.match(await lab.fetch(`http://${web.address}/`), { body: 'hello' });
    t.equal((await web.exec('dpkg --audit; find /var/cache -name "shoal*"')).stdout, '');
  },
);

await t.test('a host that left and was removed joins again, and its failed service is retried', async (t) => {
  t.match(await add('bare'), { code: 7, output: /join +done[\s\S]*Step package of service web failed/ });
  await bare.exec('mv /root/sources/* /etc/apt && apt-get update');
  t.match(await add('bare'), { code: 0, output: /^bare +added .* serves web$/m });
});
