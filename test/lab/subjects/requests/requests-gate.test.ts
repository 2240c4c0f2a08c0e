import type { StatusView, TrafficView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { noticeAppears, noticeEnds } from '../../cluster/notices.js';

// Releases that only fail some requests, with curl over HTTP/2. Each load balancer has its own shop on both hosts.

const server = `const { RELEASE, PORT } = process.env;
let searches = 0;
require('node:http').createServer((request, response) => {
  const answer = (ms) => setTimeout(() => response.end('shop'), ms);
  const [, route] = request.url.split('/');
  request.resume().on('end', () => {
    if (request.method === 'POST' && RELEASE === 'drops') return request.socket.destroy();
    if (route === 'search' && RELEASE === 'hangs' && ++searches % 6 === 0) return;
    if (route === 'events') return response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\\n\\n');
    if (route === 'poll') return Math.random() < 0.5 && answer(0);
    answer(route === 'report' ? 2000 : 0);
  });
}).listen(PORT);
`;

/** In a fixed order, each kind of request would always reach the same node. */
const clients = `ask() {
  sleep 0.$((RANDOM % 10))
  curl -sk --http2 --resolve shop.example:443:127.0.0.1 -w '%{stderr}%{http_version} %{http_code}\\n' \\
    -m "$1" "https://shop.example$2" "\${@:3}" >/dev/null 2>>/run/answers
}
while sleep 1; do
  ask 4 '/search/[1-8]' &
  ask 9 '/orders/[1-3]' -d item=1 &
  ask "$(cat /run/patience)" /report &
  if ((RANDOM % 2)); then ask 4 /poll & else ask 8 /events -H 'Accept: text/event-stream' & fi
done
`;

const balancers = ['haproxy', 'nginx-lb'] as const;
const nodes = ['web1', 'web2'];
const cluster = await createCluster({ nodes });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});

/** `releases`: by load balancer. Returns the exit code and the output. */
async function apply(releases: Readonly<Record<string, string>>): Promise<string> {
  const services = balancers.flatMap((balancer, index) => {
    const [service, port] = [`shop${index + 1}`, 8081 + index];
    const shop = {
      package: 'curl',
      command: ['/usr/lib/shoal/node', `/run/shoal-app/${service}/server.js`],
      files: { 'server.js': server },
      environment: { RELEASE: releases[balancer] ?? 'first' },
      port,
    };
    const params = {
      backends: { shop: { service, port } },
      sites: [{ hosts: ['shop.example'], backend: 'shop', tls: { certificate: 'shop' } }],
    };
    return [
      [service, { blueprint: 'app', nodes, params: shop }],
      [balancer, { blueprint: balancer, nodes: [nodes[index]], params }],
    ];
  });
  const create = { certificates: { shop: { hosts: ['shop.example'] } } };
  const spec = JSON.stringify({ cluster: 'shoal', create, services: Object.fromEntries(services) });
  const { code, stdout, stderr } = await cluster.apply(spec, 'release', { check: false, timeoutMs: 400_000 });
  t.comment(
    stdout
      .split('\n')
      .filter((line) => line.includes(' requests '))
      .join('\n'),
  );
  return `${code}: ${stdout}${stderr}`;
}

async function routeOf(service: string, route: string) {
  const { groups } = await cluster.ask<TrafficView>('traffic', '--service', service, '--by', 'route');
  return groups.find(({ name }) => name === route)?.total;
}

async function moreTraffic(): Promise<void> {
  const searches = async () => (await routeOf('nginx-lb', '/search/{id}'))?.requests ?? 0;
  const enough = (await searches()) + 300;
  await cluster.lab.waitFor(async () => (await searches()) >= enough, {
    what: 'traffic',
    timeoutMs: 180_000,
    intervalMs: 5000,
  });
}

t.test('clients reach both shops over HTTP/2', { bail: true }, async (t) => {
  t.match(await apply({}), /^0:/);
  for (const host of cluster.nodes) {
    await host.write('/root/clients.sh', clients);
    await host.exec('echo 9 > /run/patience; systemd-run --unit clients bash /root/clients.sh');
  }
  await moreTraffic();
  for (const host of cluster.nodes) t.match(await host.read('/run/answers'), /^2 200$/m);
});

const good = { haproxy: 'good', 'nginx-lb': 'good' };

t.test(
  'impatient clients, long polls and event streams neither undo a release nor raise an alert',
  async (t) => {
    for (const host of cluster.nodes) await host.exec('echo 1.5 > /run/patience');
    t.match(await apply(good), /^0:/);
    await moreTraffic();
    const { notices } = await cluster.ask<StatusView>('status');
    t.strictSame(
      notices.filter(({ code }) => /-high$|^change-/.test(code)),
      [],
    );
    for (const balancer of balancers) {
      const [events, reports] = [await routeOf(balancer, '/events'), await routeOf(balancer, '/report')];
      t.equal(events?.p95, null, 'streams are counted, without a latency');
      t.ok((reports?.statuses?.['4xx'] ?? 0) > 20, 'clients left');
      t.equal(reports?.errors, 0);
      t.equal((await routeOf(balancer, '/poll'))?.errors, 0);
    }
  },
);

const faults = [
  ['drops', 'requests failed'],
  ['hangs', 'requests for GET shop.example/search/\\{id\\} hung'],
] as const;
for (const [release, words] of faults) {
  for (const balancer of balancers) {
    t.test(
      `behind ${balancer}, a release that ${release} requests fails the gate and raises an alert`,
      async (t) => {
        const alert = new RegExp(`Service ${balancer}: .* of requests.* fail`);
        await noticeEnds(cluster, alert);
        const [text, notice] = await Promise.all([
          apply({ ...good, [balancer]: release }),
          noticeAppears(cluster, alert).catch(() => 'no alert'),
        ]);
        t.comment(notice);
        t.match(text, new RegExp(`^7:.*${balancer} on web. saw: .*${words}`, 's'));
        t.match(notice, alert);
      },
    );
  }
}
