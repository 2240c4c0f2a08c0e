import t from 'tap';
import { parse } from 'yaml';
import { createCluster } from '../../cluster/cluster.js';
import { krakendVersions, makeKrakendPackages } from '../../cluster/krakend.js';
import { applyRecipe, askNode, initRecipe, keepsServing } from './recipe-steps.js';

// Two gateways and a site join a load balancer in short form, all on one bare host.

t.setTimeout(900_000);
const { binds } = makeKrakendPackages();
const cluster = await createCluster({ nodes: ['node'], binds });
const { controller, lab } = cluster;
const node = lab.host('node');
t.teardown(async () => {
  if (!t.passing()) console.error(await cluster.journals());
  await cluster.destroy();
});

const echo = `http.createServer(async (request, response) => {
  const { method, url, headers } = request;
  response.end(JSON.stringify({ method, url, headers, body: (await request.toArray()).join('') }));
}).listen(8000)`;
await controller.exec(['systemd-run', '/usr/lib/shoal/node', '-e', echo]);
const backend = `backend=http://${controller.address}:8000`;
const users = [backend, 'path=/users/{id}', 'methods=GET,PUT'];
const load = { targets: [`http://${node.address}`], requestsPerSecond: 20 };
const patiently = { check: false, timeoutMs: 300_000 };
const slow = { bail: true, timeout: 600_000 };
const certificates = async () =>
  (await cluster.ask<{ name: string }[]>('certificate', 'ls')).map(({ name }) => name);

t.test('with ownUnit, nginx shares its host with nginx-lb', slow, async (t) => {
  const services = {
    web: { blueprint: 'nginx', nodes: 'all', params: { listenPort: 8080, ownUnit: true, body: 'first' } },
    edge: { blueprint: 'nginx-lb', nodes: 'all', params: { service: 'web' } },
  };
  await cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'a test');
  t.equal(await askNode(cluster, node, 'http://any.example/'), 'first');
});

t.test('the dry run names the missing package and its source', slow, async (t) => {
  const file = await initRecipe(cluster, 'api-gateway', 'api', ...users);
  const { stdout } = await cluster.shoal(['plan', file, '--on-nodes'], patiently);
  t.match(stdout, /refused: package "krakend" 2.13 or later isn't in .*repo\.krakend\.io.*shoal package add/);
  t.match(await cluster.shoal(['apply', file], patiently), { code: 7 });
  t.same(await certificates(), ['api']);
});

t.test('the second attempt passes on path, query, headers and body', slow, async (t) => {
  await cluster.shoal(['package', 'add', `${Object.keys(binds)[0]}/krakend_${krakendVersions[1]}_amd64.deb`]);
  await keepsServing(t, cluster, load, () => applyRecipe(cluster, 'api-gateway', 'api', ...users));
  t.same(await certificates(), ['api']);
  const options = ['-X', 'PUT', '--json', '{}', '-H', 'Authorization: Bearer test', '-H', 'X-User: root'];
  const seen = JSON.parse(await askNode(cluster, node, 'https://api.example/users/7?page=2', ...options));
  const headers = {
    authorization: 'Bearer test',
    'content-type': 'application/json',
    'x-forwarded-proto': 'https',
  };
  t.has(seen, { method: 'PUT', url: '/users/7?page=2', body: '{}', headers });
  t.equal(seen.headers['x-user'], undefined);
});

t.test('another gateway and a site run beside them, also after a reload and a reboot', slow, async (t) => {
  await keepsServing(t, cluster, load, async () => {
    await applyRecipe(cluster, 'api-gateway', 'orders', backend, 'path=/orders');
    await applyRecipe(cluster, 'https-site', 'blog');
    t.match(await cluster.shoal(['service', 'set', 'web', 'clientMaxBodySize=3m'], patiently), { code: 0 });
  });
  await node.powerCut();
  await node.boot();
  t.match(await askNode(cluster, node, 'https://api.example/users/1'), '"/users/1"');
  t.match(await askNode(cluster, node, 'https://orders.example/orders'), '"/orders"');
  t.equal(await askNode(cluster, node, 'https://blog.example/'), 'blog is running.');
  t.equal(await askNode(cluster, node, 'http://any.example/'), 'first');
});

t.test('removing those leaves the others running', slow, async (t) => {
  const { services, ...rest } = parse((await cluster.shoal(['revision', 'show'])).stdout);
  const { web, api, edge } = services;
  edge.params = {
    service: 'web',
    backends: { api: edge.params.backends.api },
    sites: edge.params.sites.slice(0, 1),
  };
  await keepsServing(t, cluster, load, () =>
    cluster.apply(JSON.stringify({ ...rest, services: { web, api, edge } }), 'a test'),
  );
  const { stdout } = await node.exec(
    'systemctl is-active krakend shoal-krakend-orders nginx shoal-nginx-blog',
    patiently,
  );
  t.equal(stdout, 'active\ninactive\nactive\ninactive\n');
});

t.test("an own unit outlives the package's, and a service can move between them", slow, async (t) => {
  const pid = await node.mainPid('shoal-nginx-web');
  const activeWith = async (ownUnit: boolean) => {
    const params = { listenPort: 8080, ownUnit, body: 'first' };
    // Its port would stay closed without the load balancer.
    const web = { blueprint: 'nginx', nodes: 'all', reachableFrom: 'all', params };
    await cluster.apply(JSON.stringify({ cluster: 'shoal', services: { web } }), 'a test');
    t.equal(await askNode(cluster, node, 'http://any.example:8080/'), 'first');
    return (await node.exec('systemctl is-active nginx shoal-nginx-web', patiently)).stdout;
  };
  t.equal(await activeWith(true), 'inactive\nactive\n');
  t.equal(await node.mainPid('shoal-nginx-web'), pid);
  t.equal(await activeWith(false), 'active\ninactive\n');
  t.equal(await activeWith(true), 'inactive\nactive\n');
});
