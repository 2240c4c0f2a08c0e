import type { StatusView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { describeLoad, startLabLoad } from '../../cluster/load.js';
import type { Host } from '../../machine/host.js';
import { buildImage } from '../containers/containers-images.js';
import { ensureContainersLayers } from '../containers/containers-layer.js';
import { startRegistry } from '../containers/containers-registry.js';

// What a caller's proxy does on its host: for containers, during the caller's own changes, and without the agent.

t.setTimeout(1_200_000);
const layers = { box: (await ensureContainersLayers()).installed };
const cluster = await createCluster({ nodes: ['box', 'a', 'b'], layers, containers: true });
const { lab } = cluster;
const [box, b] = [lab.host('box'), lab.host('b')];
const shell = async (host: Host, command: string | string[]) =>
  (await host.exec(command, { check: false, timeoutMs: 120_000 })).stdout.trim();
t.teardown(async () => {
  if (!t.passing()) t.comment(await shell(box, 'journalctl -n 200 -o cat -u "shoal-*"'));
  await cluster.destroy();
});
const until = <T>(what: string, find: () => Promise<T>) =>
  lab.waitFor(find, { what, timeoutMs: 90_000, intervalMs: 1000 });

const { username, password, ca, push } = await startRegistry(box);
await cluster.shoal(['secret', 'set', 'registry'], { input: password });
const { name: image } = await push(await buildImage({ version: '1' }), 'web:1');
const call = (address: string, options = {}) => ({ address, via: 'proxy', ...options });
const application = (nodes: string[], port: number, program: string, environment = {}) => ({
  blueprint: 'app',
  nodes,
  params: { package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program], port, environment },
});
const server = `http.createServer((_, response) => response.end(os.hostname())).listen(8001);
net.createServer((socket) => socket.on('error', () => {}).resume()).listen(8003)`;
const api = (VERSION: string, ...nodes: string[]) => application(nodes, 8001, server, { VERSION });
const relay = `http.createServer(async ({ method }, response) => {
  const next = await fetch('http://' + process.env.NEXT, { method }).catch(() => undefined);
  response.writeHead(next?.status ?? 500).end(await next?.text());
}).listen(8002)`;
const shop = (NEXT: unknown, program = relay) => application(['box'], 8002, program, { NEXT });
const get = String.raw`(printf 'GET / HTTP/1.0\r\n\r\n'; busybox sleep 2) | busybox nc -w 2 $API_HOST 9893 | busybox grep '200 OK'`;
const services: Record<string, object | undefined> = {
  api: api('1', 'a'),
  secure: {
    blueprint: 'haproxy',
    nodes: ['a'],
    params: { service: 'api', tlsPort: 8443, tlsCertificate: { certificate: 'inner' } },
  },
  shop: shop(call('api')),
  web: {
    blueprint: 'container',
    nodes: ['box'],
    params: {
      ...{
        image,
        registry: { username, password: { secret: 'registry' }, ca },
        network: 'bridge',
        port: 8080,
      },
      ...{ entrypoint: ['/bin/busybox'], command: ['sh', '-c', 'exec /bin/web'] },
      environment: {
        API_HOST: { host: 'api', via: 'proxy' },
        SINK_HOST: { host: 'api', via: 'proxy', port: 8003 },
      },
    },
    tasks: { migrate: { command: ['sh', '-c', get], beforeRollout: true } },
  },
};

async function apply(changes: typeof services, check = true): Promise<string> {
  const spec = {
    cluster: 'shoal',
    rollout: { gate: { observe: '0s' } },
    create: { certificates: { inner: { hosts: ['secure.internal'] } } },
    services: Object.assign(services, changes),
  };
  const { stdout, stderr } = await cluster.apply(JSON.stringify(spec), 'a test', {
    check,
    timeoutMs: 400_000,
  });
  return stdout + stderr;
}

const url = `http://${box.address}:8002`;
const answers = (text: string) => until(text, async () => (await lab.fetch(url)).body.trim() === text);
const inContainer = (script: string) =>
  shell(box, ['podman', 'exec', 'shoal-web', '/bin/busybox', 'sh', '-c', script]);
const warns = (text: RegExp) =>
  until(`${text}`, async () => {
    const { stdout } = await cluster.shoal(['status', '--json'], { check: false });
    return (JSON.parse(stdout) as StatusView).notices.find((one) => text.test(one.text))?.text;
  });
const units = () => shell(box, 'systemctl list-units --plain --no-legend "shoal-proxy-*" | cut -d " " -f 1');

t.test('it serves a container and its migration, but no neighbor of the host', async (t) => {
  await apply({});
  await answers('a');
  t.match(await inContainer(get), '200 OK');
  const host = await inContainer('echo $API_HOST');
  await b.exec(`ip route add ${host} via ${box.address}`);
  t.match(await shell(b, `curl -vm 5 --noproxy '*' http://${host}:9893 2>&1`), /Connection refused/);
});

t.test('calls wait while the only instance restarts, and follow it to another node', async (t) => {
  const mix = [{ path: '/' }, { path: '/', method: 'POST' } as const];
  const load = startLabLoad(lab, { targets: [url], requestsPerSecond: 20, mix, timeoutMs: 60_000 });
  const output = await apply({ api: api('2', 'a') });
  await apply({ api: api('2', 'a', 'b') });
  await apply({ api: api('2', 'b') });
  const report = await load.stop();
  t.comment(describeLoad(report));
  t.match(output, 'hold requests during the restart');
  t.same(report.failures, []);
  await answers('b');
});

t.test('a rolled back change of the caller leaves its link', async (t) => {
  t.match(await apply({ shop: shop(call('secure'), 'process.exit(1)') }, false), /rolled back/);
  services['shop'] = shop(call('api'));
  await answers('b');
  t.match(await shell(box, 'cat /etc/shoal-proxy/shoal-proxy-shop.calls/pools'), /^\[api\/s][^[]*$/);
});

t.test("it verifies an instance with the cluster's CA", async (t) => {
  const secure = (serverName: string) => call('secure', { port: 8443, tls: { serverName, ca: 'cluster' } });
  await apply({ shop: shop(secure('secure.internal')) });
  await answers('b');
  const pid = await box.mainPid('shoal-app-shop');
  await apply({ shop: shop(secure('other.internal')) });
  t.comment(await warns(/calls to secure fail in the TLS handshake/));
  t.equal((await lab.fetch(url)).status, 503);
  t.equal(await box.mainPid('shoal-app-shop'), pid, 'an option restarts no caller');
  await apply({ shop: shop(call('api')) });
});

t.test('it needs no agent after a reboot or a crash, and its log continues', async (t) => {
  const log = () => shell(box, 'cat /var/log/shoal-proxy-shop.calls/calls.log');
  const before = await log();
  await box.exec('systemctl disable shoal-agent');
  await box.reboot();
  await answers('b');
  await until('the container', () => inContainer(get));
  await box.exec('systemctl kill --signal KILL shoal-proxy-shop.calls');
  await answers('b');
  const after = await log();
  t.ok(after.length > before.length && after.startsWith(before));
  await box.exec('systemctl enable --now shoal-agent');
});

t.test('a TCP session with a lost host is closed, although it has data to send', async (t) => {
  const client = `const socket = net.connect(9893, '${await inContainer('echo $SINK_HOST')}');
socket.on('error', () => {}).on('close', () => process.exit()).resume();
setInterval(() => socket.write(Buffer.of(0)), 100);`;
  const session = shell(box, ['/usr/lib/shoal/node', '-e', client]);
  await until('the session', () => shell(b, 'ss -Htin sport = 8003 | grep -E "bytes_received:[0-9]{2}"'));
  const cutAt = Date.now();
  await b.powerCut();
  await session;
  const ms = Date.now() - cutAt;
  t.ok(ms > 2000 && ms < 15_000, `closed after ${ms} ms`);
  await answers('no instance of api can be reached');
});

t.test('the status shows a stopped proxy, and a service that calls nobody has none', async (t) => {
  await box.exec('systemctl stop shoal-proxy-web.calls');
  t.comment(await warns(/local proxy doesn't answer/));
  await box.exec('systemctl start shoal-proxy-web.calls');
  await apply({ shop: shop('nowhere'), web: undefined });
  t.equal(await units(), '');
  t.equal(await shell(box, 'ls /etc/shoal-proxy; ip route show table local | grep "^local 247"'), '');
});
