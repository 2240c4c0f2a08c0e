import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { ensureRepositoryLayer } from '../../machine/repository-layer.js';

// The units that an application's packages bring must not take a load balancer's port.

const timeout = 600_000;
t.setTimeout(3 * timeout);
const layer = await ensureRepositoryLayer('daemons', ['php', 'apache2', 'fcgiwrap', 'memcached']);
const cluster = await createCluster({ nodes: ['web'], layers: { web: layer } });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { lab } = cluster;
const web = lab.host('web');
const command = ['/usr/lib/shoal/node', '-e', "http.createServer((_, to) => to.end('shop')).listen(8080)"];

/** Returns `EXIT CODE: OUTPUT`. */
async function apply(params: object, balancer?: string): Promise<string> {
  const services = {
    shop: { blueprint: 'app', nodes: 'all', params: { command, port: 8080, ...params } },
    ...(balancer && { edge: { blueprint: balancer, nodes: 'all', params: { service: 'shop' } } }),
  };
  const spec = { cluster: 'shoal', rollout: { gate: { observe: '0s' }, watch: '0s' }, services };
  const options = { check: false, timeoutMs: timeout };
  const { code, stdout, stderr } = await cluster.apply(JSON.stringify(spec), 'test', options);
  return `${code}: ${stdout}${stderr}`;
}

const stateOf = async (unit: string): Promise<string> =>
  (await web.exec(`echo $(systemctl is-enabled ${unit}) $(systemctl is-active ${unit})`)).stdout.trim();

const servesShop = (): Promise<unknown> =>
  lab.waitFor(async () => (await lab.fetch(`http://${web.address}/`)).body === 'shop', {
    what: 'the application at port 80',
    timeoutMs: 120_000,
  });

t.test("an application can ask for a package's service, also after a rollback", { timeout }, async (t) => {
  const failed = await apply({ packages: ['memcached'], command: ['/usr/bin/missing'] });
  t.match(failed, /disabled memcached.service.*package memcached removed/s);
  t.match(await apply({ packages: ['memcached'], packageServices: true }, 'haproxy'), /^0:/);
  t.equal(await stateOf('memcached'), 'enabled active');
});

t.test(
  'an agent that is killed right after the installation still disables the unit',
  { timeout },
  async (t) => {
    const hook = '/etc/apt/apt.conf.d/kill-agent';
    await web.write(
      hook,
      `DPkg::Post-Invoke { "rm ${hook}; systemctl kill -s KILL --kill-who=main shoal-agent"; };`,
    );
    const agent = await web.mainPid('shoal-agent');
    t.match(await apply({ packages: ['nginx'] }, 'haproxy'), /^0:/);
    t.not(await web.mainPid('shoal-agent'), agent);
    t.equal(await stateOf('nginx'), 'disabled inactive');
  },
);

const all = { package: 'fcgiwrap', packages: ['memcached', 'nginx', 'php'] };

t.test('after a reboot, the load balancer still has its port', { timeout }, async (t) => {
  // With Debian's default, which the lab's hosts lack, php brings apache2.
  await web.write('/etc/apt/apt.conf.d/zz-recommends', 'APT::Install-Recommends "true";');
  t.match(await apply(all, 'haproxy'), /^0:.*disabled .*apache2.service/s);
  const expectStates = async (): Promise<void> => {
    await servesShop();
    for (const unit of ['nginx', 'apache2', 'fcgiwrap.socket'])
      t.equal(await stateOf(unit), 'disabled inactive', unit);
    for (const unit of ['memcached', 'phpsessionclean.timer'])
      t.equal(await stateOf(unit), 'enabled active', unit);
  };
  await expectStates();
  await web.reboot();
  await expectStates();
});

t.test('a later service can use the unit', { timeout }, async (t) => {
  await lab.waitFor(async () => (await cluster.node(web)).connected, {
    what: 'the agent',
    timeoutMs: 120_000,
  });
  t.match(await apply(all, 'nginx-lb'), /^0:/);
  await servesShop();
  t.equal(await stateOf('nginx'), 'enabled active');
});

t.test("nginx-lb replaces the package's site that listens on all addresses", { timeout }, async (t) => {
  const fresh = await createCluster({ nodes: ['edge'] });
  t.teardown(() => fresh.destroy());
  const services = {
    shop: { blueprint: 'app', nodes: 'all', params: { packages: ['dash'], command, port: 8080 } },
    edge: { blueprint: 'nginx-lb', nodes: 'all', params: { service: 'shop', listenOn: 'node' } },
  };
  await fresh.apply(JSON.stringify({ cluster: 'shoal', services }), 'test', { timeoutMs: timeout });
  const edge = fresh.lab.host('edge');
  t.equal((await fresh.lab.fetch(`http://${edge.address}/`)).body, 'shop');
  await fresh.lab.waitFor(async () => !(await edge.exec('ss -Hltn')).stdout.includes(' 0.0.0.0:80 '), {
    what: 'the former listener to close',
  });
});
