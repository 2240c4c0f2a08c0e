import { setTimeout as delay } from 'node:timers/promises';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';
import { startTraffic } from '../../cluster/traffic.js';

// The seconds of a good release on two nodes under 10 requests/s.

t.setTimeout(900_000);

function spec(version: number): string {
  const program = `require('http').createServer((_, response) => response.end('v${version}')).listen(8080)`;
  const params = { package: 'base-files', command: ['/usr/lib/shoal/node', '-e', program], port: 8080 };
  const shop = { blueprint: 'app', nodes: 'all', params };
  const edge = { blueprint: 'haproxy', nodes: ['node1'], params: { service: 'shop' } };
  return JSON.stringify({ cluster: 'shoal', services: { shop, edge } });
}

t.test('good releases fail no request', async (t) => {
  const cluster = await createCluster({ nodes: ['node1', 'node2'] });
  t.teardown(() => cluster.destroy());
  const url = `http://${cluster.lab.host('node1').address}/`;
  await cluster.apply(spec(0), 'first', { timeoutMs: 300_000 });
  const traffic = startTraffic(cluster.lab, [url], 100);
  // The gate needs traffic to compare with.
  await delay(15_000);
  for (const version of [1, 2, 3]) {
    const begun = performance.now();
    const { stderr } = await cluster.apply(spec(version), 'release', { timeoutMs: 300_000 });
    const seconds = ((performance.now() - begun) / 1000).toFixed(1);
    t.comment(`the release took ${seconds} s; ${stderr.match(/drained after \w+/g)?.join(', ')}`);
    t.equal((await cluster.lab.fetch(url)).body, `v${version}`);
  }
  t.same((await traffic.stop())[url]?.failures, []);
});
