import { noticeText, type RolloutView, type StatusView, type TrafficView } from '@shoal/common';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startTraffic, type Traffic } from '../../cluster/traffic.js';

// Three chains behind one load balancer: shop → stock, cart → inner → prices, and front → gateway → quotes.

/** What each application does with a request. `ask()` returns the answer of the service that it calls. */
const programs = {
  backend: 'response.end(process.env.BODY);',
  gateway: 'response.end(JSON.stringify(await ask()));',
  shop: 'try { response.end((await ask()).left.toFixed()); } catch { response.writeHead(500).end(); }',
  cart: 'response.end((await ask()).prices.join());',
  front: "if ((await ask()).state === 'done') response.end('done');",
};

function app(name: string, program: string, port: number, nodes: string[], environment: object) {
  const server = `const ask = async () => (await fetch('http://' + process.env.CALLED + '/')).json();
require('node:http').createServer(async (request, response) => { ${program} }).listen(process.env.PORT);`;
  const command = ['/usr/lib/shoal/node', `/run/shoal-app/${name}/server.js`];
  const params = { package: 'curl', command, files: { 'server.js': server }, environment, port };
  return { [name]: { blueprint: 'app', nodes, params } };
}

const call = (address: string) => ({ CALLED: { address, via: 'proxy' } });
const both = ['web1', 'web2'];
const callers = { shop: 8011, cart: 8012, front: 8013 };
const paths = Object.entries(callers).map(([service, port]) => ({ path: `/${service}`, service, port }));
const services = {
  stock: { blueprint: 'nginx', nodes: both, params: { listenPort: 8001, body: '{"left": 3}' } },
  ...app('shop', programs.shop, callers.shop, ['web1'], call('stock')),
  ...app('prices', programs.backend, 8002, both, { BODY: '{"prices": [1, 2]}' }),
  inner: {
    blueprint: 'haproxy',
    nodes: ['web2'],
    params: { listenPort: 8080, service: 'prices', backendPort: 8002 },
  },
  ...app('cart', programs.cart, callers.cart, ['web1'], { CALLED: { address: 'inner' } }),
  ...app('quotes', programs.backend, 8003, both, { BODY: '{"state": "done"}' }),
  ...app('gateway', programs.gateway, 8004, ['web2'], call('quotes')),
  ...app('front', programs.front, callers.front, ['web1'], call('gateway')),
  edge: {
    blueprint: 'haproxy',
    nodes: ['web1'],
    params: { service: 'shop', backendPort: callers.shop, paths },
  },
};

const cluster = await createCluster({ nodes: both });
t.teardown(async () => {
  if (!t.passing()) t.comment(await cluster.journals());
  await cluster.destroy();
});
const patiently = { check: false, timeoutMs: 400_000 };
const urls = paths.map(({ path }) => `http://${cluster.nodes[0]?.address}${path}`);

/** Returns the exit code and the output. */
async function release(service: string, parameter: string, body: string): Promise<string> {
  const value = `${parameter}=${JSON.stringify(body)}`;
  const { code, stdout, stderr } = await cluster.shoal(['service', 'set', service, value], patiently);
  t.comment(`${stdout}${stderr}`);
  return `${code}: ${stdout}${stderr}`;
}

const clients: Traffic[] = [];
t.teardown(() => Promise.all(clients.map((one) => one.stop())));

t.test('the chains run, and get requests', { bail: true }, async () => {
  await cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'first', { timeoutMs: 400_000 });
  // Each client waits for its answer, so one would hardly send a request while some hang.
  clients.push(...[1, 2, 3, 4].map(() => startTraffic(cluster.lab, urls, 400)));
  const requests = async () =>
    (await cluster.ask<TrafficView>('traffic', '--service', 'edge')).groups[0]?.total.requests ?? 0;
  await cluster.lab.waitFor(async () => (await requests()) >= 600, {
    what: 'traffic',
    timeoutMs: 120_000,
    intervalMs: 3000,
  });
});

t.test('a good release is verified without a load balancer', async (t) => {
  t.match(await release('quotes', 'environment.BODY', '{"state": "done", "more": 1}'), /^0:/);
  const { nodes } = await cluster.ask<RolloutView>('rollout', 'show', '--service', 'quotes');
  const evidence = nodes.flatMap((node) => node.evidence ?? []);
  t.match(evidence[0], { service: 'quotes', verified: true, text: /gateway on web2: \d+ requests/ });
  t.strictSame(
    evidence.flatMap(({ warning }) => warning ?? []),
    [],
  );
});

t.test('releases that answer 200 but break a caller are undone, and named as the cause', async (t) => {
  const faults = [
    ['stock', 'body', '{"remaining": 3}', 'shop: \\d+ of \\d+ requests.* failed'],
    // Between a crash and its restart, the caller is unhealthy.
    [
      'prices',
      'environment.BODY',
      '{"prices": {"a": 1}}',
      'cart: on web1, it (has crashed|is unhealthy.*auto-restart)',
    ],
    [
      'quotes',
      'environment.BODY',
      '{"state": "finished"}',
      'front: \\d+ of \\d+ requests for GET .*/front hung',
    ],
  ] as const;
  const refuse = async ([service, parameter, body, words]: (typeof faults)[number]) => {
    const text = await release(service, parameter, body);
    t.match(
      text,
      new RegExp(
        `^7:.*Its changes were undone.*the new version of ${service} broke its caller ${words}`,
        's',
      ),
    );
  };
  await Promise.all(faults.map(refuse));
  const { causes = [], notices } = await cluster.ask<StatusView>('status');
  t.comment([...causes, ...notices].map(noticeText).join('\n'));
  t.strictSame(
    causes.map(({ parts }) => parts?.what.replace(/\d+/, 'N')).sort(),
    faults.map(([service]) => `Revision N of ${service} failed and was rolled back`).sort(),
    'the releases are the only causes',
  );
  for (const alert of notices.filter(({ code }) => code === 'errors-high'))
    t.match(alert, { isExplained: true, text: /Likely cause: revision \d+ of (stock|prices|quotes),/ });
  for (const url of urls)
    await cluster.lab.waitFor(
      async () => (await cluster.lab.fetch(url).catch(() => undefined))?.status === 200,
      { what: url },
    );
  t.pass('the callers work again');
});
