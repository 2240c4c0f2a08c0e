import t from 'tap';
import { type Cluster, createCluster } from '../../cluster/cluster.js';
import { procedure } from '../../cluster/procedure.js';

// Shoal is removed from a load balancer with a certificate, its backend and the controller's host.

const spec = `
cluster: shoal
rollout: { gate: { observe: 0s } }
services:
  shop:
    blueprint: nginx
    nodes: [web1]
    params: { port: 8080, body: served }
  edge:
    blueprint: haproxy
    nodes: [lb1]
    needs: [shop]
    params: { service: shop, port: 8080, tlsCertificate: { secret: cert }, tlsKey: { secret: key } }
`;

let cluster: Cluster;

t.before(async () => {
  cluster = await createCluster({ nodes: ['lb1', 'web1'] });
  await cluster.controller.exec(`set -e; cd /root
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=lb1 -days 365 -keyout key -out cert
    shoal secret set cert < cert
    shoal secret set key < key`);
  await cluster.apply(spec, 'a shop with HTTPS');
});

t.teardown(() => cluster?.destroy());

t.test('without Shoal, services keep serving, also after a reboot', async (t) => {
  const { lab, controller, nodes } = cluster;
  const page = async () => (await controller.exec('curl -ksS https://lb1/', { check: false })).stdout;
  await lab.waitFor(async () => (await page()).includes('served'), { what: 'the shop' });
  const commands = procedure('Remove everything', {}, 'guides/remove-hosts.md');
  const { stdout } = await lab.host('lb1').exec(commands('shoal-agent'), { timeoutMs: 120_000 });
  t.match(stdout, 'Kept /var/lib/shoal/agent/services');
  await lab.host('web1').exec(commands('shoal-agent'), { timeoutMs: 120_000 });
  await controller.exec(commands('shoal-controller'), { timeoutMs: 120_000 });
  t.match(await page(), 'served');
  for (const node of nodes) {
    await node.powerCut();
    await node.boot();
  }
  await lab.waitFor(async () => (await page()).includes('served'), { what: 'the shop after the reboot' });
});

t.test('nothing else of Shoal is left', async (t) => {
  const left = `find /etc/systemd /var/lib/systemd -name 'shoal-agent*' -o -name 'shoal-controller*'
    find /etc/shoal /usr/lib/shoal /var/lib/shoal ! -type d ! -path '*/agent/services/*' 2> /dev/null; true`;
  for (const host of cluster.lab.hosts) t.equal((await host.exec(left)).stdout, '', host.name);
});
