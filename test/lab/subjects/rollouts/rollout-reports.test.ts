import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// What `apply`, `drain` and `undrain` report is compared with what clients get right afterwards.

t.setTimeout(600_000);
const cluster = await createCluster({ nodes: ['edge', 'web1', 'web2'] });
const { lab, controller } = cluster;
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const edge = lab.host('edge');

/** Like many applications, it has no access log. */
const shop = {
  blueprint: 'app',
  nodes: ['web1', 'web2'],
  params: { package: 'python3', command: ['python3', '-m', 'http.server', '-d', '/srv', '8080'], port: 8080 },
};
const web = { blueprint: 'nginx', nodes: ['web1'], params: { body: 'web1' } };
const apply = (service: string, backend: object) => {
  const services = { [service]: backend, lb: { blueprint: 'haproxy', nodes: ['edge'], params: { service } } };
  return cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'a test');
};
const node = (line: string) => cluster.shoal(['node', ...line.split(' ')], { check: false });

/** The different answers to a few requests. */
async function answers(): Promise<string[]> {
  const { stdout } = await controller.exec([
    'curl',
    '-sS',
    '-w',
    '\\n',
    ...Array(10).fill(`http://${edge.address}/`),
  ]);
  return [...new Set(stdout.split('\n').filter(Boolean))].sort();
}

/** Runs a command with the mounts that the agent on `edge` sees. */
async function asAgent(command: string): Promise<void> {
  await edge.exec(['nsenter', '-m', '-t', String(await edge.mainPid('shoal-agent')), 'sh', '-ec', command]);
}

t.test('after a first apply, the load balancer uses its backend at once', async (t) => {
  const { stdout } = await apply('web', web);
  t.same(await answers(), ['web1']);
  t.notMatch(stdout, 'not verified that it gets requests');
});

t.test('so it does with all nodes of a new service', async (t) => {
  for (const name of shop.nodes) await lab.host(name).write('/srv/index.html', name, 0o644);
  await apply('shop', shop);
  t.same(await answers(), ['web1', 'web2']);
});

t.test("a drain isn't confirmed while the load balancer's disk is read-only", async (t) => {
  await asAgent('for path in /var/lib/shoal/agent /etc/haproxy; do mount -o bind,ro $path $path; done');
  t.match(await node('drain web1 --wait --timeout 5s'), {
    code: 6,
    stderr: /web1 isn't drained after 5s: lb on edge/,
  });
  t.same(await answers(), ['web1', 'web2']);
  const isReported = async () =>
    /disk of node edge .* is read-only/.test((await cluster.shoal(['status'])).stdout);
  await lab.waitFor(isReported, { what: 'a notice about the disk', timeoutMs: 40_000 });
  await asAgent('umount -l /var/lib/shoal/agent /etc/haproxy');
  t.match(await node('drain web1 --wait --timeout 40s'), {
    code: 0,
    stdout: /web1 is drained and gets no requests/,
  });
  t.same(await answers(), ['web2']);
});

t.test('an undrain waits for the load balancer', async (t) => {
  t.match(await node('undrain web1 --wait --timeout 30s'), { code: 0, stdout: /web1 is back in use/ });
  t.same(await answers(), ['web1', 'web2']);
});

t.test("a load balancer that can't be asked is named", async (t) => {
  await edge.exec('systemctl stop shoal-agent');
  t.match(await node('drain web1 --wait --timeout 30s'), {
    code: 0,
    stdout: /not verified: lb on edge is offline/,
  });
  t.same(await answers(), ['web1', 'web2']);
});
