import { setTimeout as delay } from 'node:timers/promises';
import t, { type Test } from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// Requests that are open when an instance has to stop, behind HAProxy on one of its nodes and nginx on the other.

t.setTimeout(1_200_000);
const cluster = await createCluster({ nodes: ['one', 'two'] });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const { controller, nodes, lab } = cluster;

/** It never closes idle connections, and ends at once on SIGTERM. */
const program = String.raw`
function answer(request, response) {
  const { url } = request.resume();
  if (url === '/events') return setInterval(() => response.write('data: x\n\n'), 500);
  if (url === '/download') return response.end(Buffer.alloc(16e7));
  if (url === '/begun') response.flushHeaders();
  request.on('end', () => setTimeout(() => response.end('ok'), /slow|begun|grpc/.test(url) ? 20000 : 0));
}
require('http').createServer({ keepAliveTimeout: 0 }, answer).listen(process.env.PORT);
require('http2').createServer(answer).listen(Number(process.env.PORT) + 10);`;

/** curl's options by path. Each takes about 20 seconds. */
const requests = {
  slow: '-d order',
  begun: '-d order',
  upload: '-T /tmp/upload --limit-rate 40k',
  download: '--limit-rate 8m',
  grpc: '-d call -H content-type:application/grpc',
};
await controller.exec('head -c 800k /dev/zero > /tmp/upload');

async function shoal(command: string, input = ''): Promise<string> {
  const { stdout, stderr } = await cluster.shoal(command.split(' '), { input, timeoutMs: 400_000 });
  t.comment(
    `$ shoal ${command}\n${(stderr + stdout).match(/^.*(drain|hold |surge |Waiting|succeeded in).*\n/gm)?.join('') ?? ''}`,
  );
  return `${stderr}${stdout}`.replace(/\s+/g, ' ');
}

function release(
  version: string,
  on = ['one', 'two'],
  more: object = {},
  nodeDeadline = '5m',
): Promise<string> {
  const command = ['/usr/lib/shoal/node', '/run/shoal-app/shop/main.js', version];
  const shop = { package: 'base-files', command, files: { 'main.js': program }, port: 8080, ...more };
  // A second copy stands in for only one port.
  const paths = on.length > 1 ? [{ path: '/grpc', service: 'shop', port: 8090 }] : [];
  const params = { service: 'shop', paths };
  const services = {
    shop: { blueprint: 'app', nodes: on, params: shop },
    haproxy: { blueprint: 'haproxy', nodes: ['one'], params },
    nginx: { blueprint: 'nginx-lb', nodes: ['two'], params },
  };
  const rollout = { gate: { observe: '0s' }, watch: '0s', nodeDeadline };
  return shoal('apply - --yes', JSON.stringify({ cluster: 'shoal', rollout, services }));
}

/** Sends two requests to each load balancer, so that each instance gets one. Resolves with the errors. */
async function send(path: string, options = ''): Promise<string> {
  const urls = nodes.map(({ address }) => `http://${address}/${path}`).join(' ');
  const script = `for url in ${urls} ${urls}; do (curl -fso /dev/null ${options} $url || echo $url: $?) & done; wait`;
  return (await controller.exec(script, { timeoutMs: 400_000 })).stdout;
}

/** Keeps sending these requests during the work, and expects an answer to each. */
async function answersAll(
  t: Test,
  paths: readonly (keyof typeof requests)[],
  work: () => Promise<string>,
): Promise<string> {
  const sent: Promise<string>[] = [];
  const round = () => sent.push(...paths.map((path) => send(path, requests[path])));
  round();
  const timer = setInterval(round, 4000);
  const output = await work().finally(() => clearInterval(timer));
  t.equal((await Promise.all(sent)).join(''), '', `${4 * sent.length} requests are answered`);
  t.notMatch(output, /may cut|drain is not verified/);
  return output;
}

await release('1');

t.test('a release waits for slow POSTs, also beyond the deadline of a node', async (t) => {
  const output = await answersAll(t, ['slow'], () => release('2', undefined, {}, '20s'));
  t.match(output, /waiting for \d+ open requests \(up to 1m\)/);
});

t.test('streams are cut after their grace period, and idle connections are ignored', async (t) => {
  const streams = send('events', '-H accept:text/event-stream');
  await send('');
  const output = await release('3', undefined, { streamGrace: '3s' });
  t.match(output, /waiting for \d streams? \(up to 3s\)/);
  const cut = [...output.matchAll(/may cut (\d) stream/g)].map(([, count]) => Number(count));
  t.equal(
    cut.reduce((sum, count) => sum + count, 0),
    4,
  );
  t.equal((await streams).trim().split('\n').length, 4);
});

// One kind at a time, so that none is protected by the wait for another.
for (const path of ['begun', 'upload', 'download', 'grpc'] as const)
  t.test(`after "drain --wait", a restart cuts nothing: ${path}`, async (t) => {
    const errors = send(path, requests[path]);
    await delay(1000);
    t.match(await shoal('node drain two --service shop --wait'), /Waiting: shop has .* is drained/);
    await lab.host('two').exec('systemctl restart shoal-app-shop');
    t.equal(await errors, '');
    await shoal('node undrain two --wait');
  });

t.test('an instance that is removed answers first', async (t) => {
  await answersAll(t, ['slow'], () => release('3', ['one'], { streamGrace: '3s' }));
});

t.test('so does the only instance, while new requests are held', async (t) => {
  t.match(await answersAll(t, ['slow'], () => release('4', ['one'])), /hold.* open requests \(up to 30s\)/);
});

t.test('so does a second copy', async (t) => {
  await answersAll(t, ['slow'], () => release('5', ['one'], { surgePort: 8081 }));
});
