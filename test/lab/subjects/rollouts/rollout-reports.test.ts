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
const specOf = (service: string, backend: object) => {
  const services = { [service]: backend, lb: { blueprint: 'haproxy', nodes: ['edge'], params: { service } } };
  return JSON.stringify({ cluster: 'shoal', services });
};
const apply = (service: string, backend: object) => cluster.apply(specOf(service, backend), 'a test');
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

const release = (number: string) => {
  const backend = { ...shop, params: { ...shop.params, environment: { RELEASE: number } } };
  return cluster.shoal(['apply', '-', '--yes'], {
    input: specOf('shop', backend),
    check: false,
    timeoutMs: 300_000,
  });
};
const pids = () => Promise.all(shop.nodes.map((name) => lab.host(name).mainPid('shoal-app-shop')));

t.test("a load balancer that can't be asked fails a drain", async (t) => {
  await edge.exec('systemctl stop shoal-agent');
  t.match(await node('drain web1 --wait --timeout 5s'), {
    code: 6,
    stderr: /web1 isn't drained after 5s: lb on edge is offline/,
  });
  t.same(await answers(), ['web1', 'web2']);
  await node('undrain web1');
});

t.test('a release stops no instance that it may use', async (t) => {
  const before = await pids();
  const { code, stdout, stderr } = await release('2');
  t.comment(stdout + stderr);
  t.not(code, 0);
  t.match(stdout + stderr, /left running, because lb on edge may still use it.*Start or repair/s);
  t.same([await pids(), await answers()], [before, ['web1', 'web2']]);
});

t.test('once its host is down, it delays neither a release nor a drain', async (t) => {
  await edge.powerCut();
  t.match(await release('3'), { code: 0 });
  t.match(await node('drain web1 --wait'), { code: 0, stdout: /web1 is drained/ });
});
