import type { NodeView } from '@shoal/common';
import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';
import type { Host } from '../../machine/host.js';
import { createOperator, enableSsh, fingerprintOf, trustHosts } from '../../machine/ssh.js';

// `shoal host remove` on a host without services, a load balancer, its backends, and the controller's host.

const spec = `
cluster: shoal
create: { certificates: { inner: { hosts: [shop.internal] } } }
rollout: { gate: { observe: 0s } }
services:
  shop:
    blueprint: nginx
    nodes: [web1, web2]
    params: { port: 8080, body: served }
  spare:
    blueprint: haproxy
    nodes: [web2]
    needs: [shop]
    params:
      listenPort: 8081
      tlsCertificate: { secret: cert }
      tlsKey: { secret: key }
      sites: [{ hosts: [shop.internal], tls: { certificate: inner }, backend: shop }]
      backends: { shop: { service: shop, port: 8080 } }
  edge:
    blueprint: haproxy
    nodes: [lb1]
    needs: [shop]
    params: { service: shop, port: 8080, tlsCertificate: { secret: cert }, tlsKey: { secret: key } }
`;

const patient = { timeoutMs: 300_000 };
let cluster: Cluster;
let before: string[];

/** Every path, the content of settings, and all users, groups, units and packages. Not logs, caches or apt's state. */
async function inventory(host: Host): Promise<string[]> {
  const script = `find / -xdev | grep -Ev '^/var/(log/(apt|journal)|cache/(apt|ldconfig)|lib/apt)/'
    find /run /tmp -iname '*shoal*'
    find /etc /root /home -type f ! -name ld.so.cache -exec md5sum {} +
    getent passwd; getent group; dpkg-query -W
    systemctl list-unit-files --no-legend | tr -s ' '; systemctl list-units --all --no-legend 'shoal*'`;
  return (await host.exec(script, patient)).stdout.split('\n');
}

async function remove(args: string): Promise<string> {
  const { stdout, code } = await cluster.controller.exec(`shoal host remove ${args} 2>&1`, {
    ...patient,
    check: false,
  });
  return `${stdout}exit ${code}`;
}

async function nodeNames(): Promise<string[]> {
  return (await cluster.ask<NodeView[]>('node', 'ls')).map(({ name }) => name);
}

t.before(async () => {
  cluster = await createCluster({ nodes: ['lb1', 'web1', 'web2'], spares: ['bare'] });
  const { lab, controller, nodes } = cluster;
  const bare = lab.host('bare');
  const publicKey = await createOperator(controller);
  await Promise.all([
    enableSsh([controller, bare], { publicKey }),
    enableSsh(nodes, { publicKey, sudoPassword: 'open sesame' }),
  ]);
  await trustHosts(
    controller,
    lab.hosts.filter(({ name }) => name !== 'web2'),
  );
  await controller.exec(
    `set -e; cd /root
    printf 'open sesame\\r\\n' > password; echo wrong > wrong
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lb1 -days 365 -keyout key -out cert
    shoal secret set cert < cert
    shoal secret set key < key`,
    patient,
  );
  await controller.write('/root/hosts', 'bare\nhub ansible_host=controller\nlb1\nweb1\n');
  before = await inventory(bare);
  await cluster.shoal(['host', 'add', 'bare', 'hub', '--file', '/root/hosts', '--user', 'ops'], patient);
  await cluster.apply(spec, 'a shop with HTTPS');
});

t.teardown(() => cluster?.destroy());

t.test('nothing is removed without the right machine, rights and confirmation', async (t) => {
  const { lab, controller } = cluster;
  t.match(await remove('web1 --ssh lb1 --yes'), 'is the node lb1');
  t.match(await remove('web1 --keep-services'), 'add --yes');
  const undecided = await remove('web1 --yes');
  t.comment(undecided);
  t.match(undecided, /web1 still runs services.*--stop-services.*--keep-services/s);
  await lab.host('bare').exec('mv /usr/bin/sudo /usr/bin/sudo.off');
  await lab.host('lb1').exec('mv /etc/sudoers.d/ops /root');
  const refused = await remove('bare lb1 web2 --user ops --sudo-password-file /root/password --yes');
  t.comment(refused);
  t.match(refused, "sudo isn't installed on bare");
  t.match(refused, /sudo failed on lb1: .*sudoers/);
  t.match(refused, `isn't confirmed: ${await fingerprintOf(lab.host('web2'))}`);
  await lab.host('bare').exec('mv /usr/bin/sudo.off /usr/bin/sudo');
  await lab.host('lb1').exec('mv /root/ops /etc/sudoers.d');
  t.match(await remove('ops@web1 --sudo-password-file /root/wrong --yes'), 'refused the password');
  t.equal((await nodeNames()).length, 5);
  t.equal((await controller.exec("find /tmp -name 'shoal-ssh-*' -user root")).stdout, '');
});

t.test('a removed host has the files, users and units that it had before', async (t) => {
  const bare = cluster.lab.host('bare');
  await bare.exec("echo 'ssh-ed25519 AAAA shoal-addition-1f' >> /home/ops/.ssh/authorized_keys");
  const command = procedure('Remove one host', { 'web-4': 'bare' }, 'guides/remove-hosts.md')('host remove');
  const started = performance.now();
  const { stdout } = await cluster.controller.exec(command, patient);
  t.comment(`removed in ${((performance.now() - started) / 1000).toFixed(1)} s`);
  t.equal(stdout, 'bare: removed. Nothing of the agent is left.\n');
  const after = await inventory(bare);
  const [old, now] = [new Set(before), new Set(after)];
  const left = after.filter((entry) => !old.has(entry));
  t.comment(`files, users and units that are left: ${left.join(', ') || 'none'} (${after.length} compared)`);
  t.strictSame(left, []);
  t.strictSame(
    before.filter((entry) => !now.has(entry)),
    [],
  );
  t.match(await remove('bare --yes'), /already removed.*\nexit 0$/);
});

t.test('--stop-services stops and disables them, and deletes their keys', async (t) => {
  const web2 = cluster.lab.host('web2');
  const keys = async () =>
    (
      await web2.exec(
        "grep -rlsE '^-----BEGIN [A-Z ]*PRIVATE KEY' /etc /var/lib /run --exclude-dir=ssh --exclude-dir=private -D skip; true",
      )
    ).stdout;
  t.match(await keys(), /\/etc\/ssl\/shoal\/.*\/services\/spare\/tls.pem/s);
  const output = await remove(`web2 --stop-services --yes --fingerprint ${await fingerprintOf(web2)}`);
  t.comment(output);
  const members = () => cluster.lab.host('lb1').read('/etc/haproxy/shoal-members.cfg');
  await cluster.lab.waitFor(async () => !(await members()).includes(`${web2.address}:`), {
    what: 'web2 to leave the pool',
    timeoutMs: 120_000,
  });
  t.match(output, /stopped nginx.service.*exit 0$/s);
  t.equal(await keys(), '');
  t.equal(
    (await web2.exec('systemctl is-active nginx; systemctl is-enabled nginx; true')).stdout,
    'inactive\ndisabled\n',
  );
});

t.test('services keep serving, also after a restart and a reboot, and a controller stays', async (t) => {
  const { lab, controller } = cluster;
  const [lb1, web1] = [lab.host('lb1'), lab.host('web1')];
  const serves = async () =>
    (await controller.exec('curl -ksS https://lb1/', { check: false })).stdout.includes('served');
  const pids = () => Promise.all([lb1.mainPid('haproxy'), web1.mainPid('nginx')]);
  const settled = async () =>
    (await cluster.ask<NodeView[]>('node', 'ls')).every(({ status }) => status === 'ok');
  await lab.waitFor(settled, { what: 'the nodes to settle', ...patient });
  const running = await pids();
  const output = await remove(
    'web1 lb1 hub --file /root/hosts --user ops --sudo-password-file /root/password --keep-services --yes',
  );
  t.comment(output);
  t.match(output, /hub: removed. Nothing.*\/var\/lib\/shoal\/agent\/services\n.*exit 0$/s);
  t.match(output, /lb1: stopping the agent.*hub: stopping the agent/s);
  t.strictSame(await pids(), running);
  t.ok(await serves());
  await web1.exec('systemctl restart nginx');
  await lb1.exec('systemctl restart haproxy');
  await lab.waitFor(serves, { what: 'the shop after the restart', ...patient });
  await Promise.all([lb1, web1, controller].map((host) => host.powerCut().then(() => host.boot())));
  await lab.waitFor(serves, { what: 'the shop after the reboot', ...patient });
  t.strictSame(await lab.waitFor(nodeNames, { what: 'the controller', ...patient }), []);
  t.match((await cluster.shoal(['secret', 'ls'])).stdout, 'cert');
});
