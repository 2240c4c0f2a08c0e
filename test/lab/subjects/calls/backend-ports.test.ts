import type { LeftoverView, StatusView } from '@shoal/common';
import t from 'tap';
import { parse } from 'yaml';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';

// A recipe's site with a password, the firewall of its backend, and what a purge does with a user that owns files.

t.setTimeout(900_000);
const cluster = await createCluster({ nodes: ['web', 'lb1', 'lb2'] });
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const [web, lb1, lb2] = [lab.host('web'), lab.host('lb1'), lab.host('lb2')];
const until = (what: string, holds: () => Promise<boolean>) =>
  lab.waitFor(holds, { what, timeoutMs: 60_000 });

/** The status, or 000 without a connection. */
async function statusAt(from: Host, url: string, ...options: string[]): Promise<string> {
  const curl = ['curl', '-sk', '-m', '3', '-o', '/dev/null', '-w', '%{http_code}', ...options, url];
  return (await from.exec(curl, { check: false })).stdout;
}
const backendFrom = (host: Host) => statusAt(host, `http://${web.address}:8081/admin/`);

await web.write('/srv/shop/index.html', 'shop');
await web.write('/srv/shop/admin/index.html', 'private');
await cluster.shoal(['secret', 'set', 'ops'], { input: 'only-for-this-test' });
await cluster.shoal(['init', 'https-site', 'host=shop.example', 'root=/srv/shop', '-o', '/root/site.yaml']);
const spec = parse((await controller.exec('cat /root/site.yaml')).stdout);
const { site, 'site-lb': balancer } = spec.services;
const apply = () => cluster.apply(JSON.stringify(spec), 'a test');

t.test("a recipe's password holds at every address", { bail: true }, async (t) => {
  site.nodes = ['web'];
  balancer.nodes = ['lb1'];
  balancer.params.tlsRedirect = false;
  balancer.params.sites[0].routes = [
    { path: '/admin', backend: 'site', passwords: { ops: { secret: 'ops' } } },
  ];
  t.notMatch((await apply()).stderr, 'warning');
  const byName = (path: string, ...options: string[]) =>
    statusAt(
      controller,
      `https://shop.example${path}`,
      '--resolve',
      `shop.example:443:${lb1.address}`,
      ...options,
    );
  await until('the site', async () => (await byName('/')) === '200');
  t.equal(await byName('/admin/'), '401');
  t.equal(await byName('/admin/', '-u', 'ops:only-for-this-test'), '200');
  for (const scheme of ['http', 'https'])
    t.equal(await statusAt(controller, `${scheme}://${lb1.address}/admin/`), '404');
  t.same(
    await Promise.all([controller, lb2, lb1, web].map(backendFrom)),
    ['000', '000', '200', '200'],
    "the backend's own port",
  );
  t.same((await cluster.ask<StatusView>('status')).warnings, []);
});

t.test('the rules outlast a reboot without the controller, and a restart of nftables', async (t) => {
  await controller.exec('systemctl stop shoal-controller');
  await lab.isolate(lb1);
  await web.powerCut();
  await web.boot();
  await until('the backend', async () => (await backendFrom(web)) === '200');
  t.equal(await backendFrom(lb2), '000');
  await lab.heal();
  await until('the load balancer to reach it', async () => (await backendFrom(lb1)) === '200');
  await controller.exec('systemctl start shoal-controller');
  for (const verb of ['start', 'reload', 'restart', 'stop']) {
    await web.exec(`systemctl ${verb} nftables`);
    t.equal(await backendFrom(lb2), '000', `after a ${verb}`);
  }
  await web.exec('nft flush ruleset');
  t.equal(await backendFrom(lb2), '200');
  await until(
    'all nodes',
    async () => (await cluster.ask<StatusView>('status')).nodes['offline'] === undefined,
  );
  await cluster.shoal(['drift', 'repair', 'web'], { timeoutMs: 120_000 });
  t.equal(await backendFrom(lb2), '000', 'a repair restores deleted rules');
});

t.test(
  'load balancers are added and removed without a failed request or a restart of the backend',
  async (t) => {
    const pid = await web.mainPid('nginx');
    const failuresAt = async ({ address }: Host, nodes: string[]) => {
      const load = startLabLoad(lab, {
        targets: [`http://${address}`],
        requestsPerSecond: 50,
        mix: [{ host: 'shop.example', path: '/' }],
      });
      balancer.nodes = nodes;
      await apply().finally(() => load.stop());
      const report = await load.stop();
      t.comment(describeLoad(report));
      return report.standardFailures;
    };
    t.equal(await failuresAt(lb1, ['lb1', 'lb2']), 0);
    t.equal(await statusAt(controller, `http://${lb2.address}/`, '-H', 'Host: shop.example'), '200');
    t.equal(await failuresAt(lb2, ['lb2']), 0);
    await until('the former load balancer to be refused', async () => (await backendFrom(lb1)) === '000');
    t.equal(await web.mainPid('nginx'), pid);
  },
);

t.test('the port opens without the setting, and stays so if a change with it fails', async (t) => {
  delete site.reachableFrom;
  await apply();
  t.equal(await backendFrom(controller), '200');
  const broken = { ...site, reachableFrom: 'balancers', params: { ...site.params, root: '/srv/missing' } };
  const failing = { ...spec, services: { ...spec.services, site: broken } };
  t.equal((await cluster.apply(JSON.stringify(failing), 'a test', { check: false })).code, 7);
  t.equal(await backendFrom(controller), '200', 'the port is open, and has the former root');
});

t.test('a purge keeps the user that owns files in a writable path', async (t) => {
  await web.exec('install -d -m 1777 /srv/uploads');
  const app = (command: string[], writablePaths = ['/srv/uploads']) => ({
    blueprint: 'app',
    nodes: ['web'],
    params: { tasksOnly: true, writablePaths },
    tasks: { work: { command } },
  });
  const withApps = (apps: object) =>
    cluster.apply(JSON.stringify({ ...spec, services: { ...spec.services, ...apps } }), 'a test');
  await withApps({
    shop: app(['sh', '-c', 'umask 077; echo marker > /srv/uploads/invoice']),
    idle: app(['true']),
  });
  await cluster.shoal(['task', 'run', 'shop', 'work']);
  await withApps({});
  const purge = async (name: string) => {
    const { nodes } = await cluster.ask<{ nodes: { leftovers: LeftoverView[] }[] }>(
      'service',
      'purge',
      name,
      '--yes',
    );
    return Object.fromEntries(
      nodes.flatMap(({ leftovers }) => leftovers).map((one) => [one.name, one.kept ?? 'deleted']),
    );
  };
  t.match(await purge('shop'), {
    'app-shop': 'it owns files in /srv/uploads',
    '/srv/uploads': /didn't create it/,
    '/var/lib/shoal-app/shop': 'deleted',
  });
  t.match(await purge('idle'), { 'app-idle': 'deleted' }, 'a user without such files goes');
  await withApps({ wiki: app(['cat', '/srv/uploads/invoice'], []) });
  t.match(await cluster.shoal(['task', 'run', 'wiki', 'work'], { check: false }), {
    code: 7,
    stdout: /Permission denied/,
  });
});
