import { setTimeout as delay } from 'node:timers/promises';
import t from 'tap';
import { createCluster } from '../../cluster/cluster.js';

// What `lostTimeout` does to a request that a backend has received.

const cluster = await createCluster({ nodes: ['lb'], spares: ['one', 'two'] });
t.teardown(() => cluster.destroy());
const { lab } = cluster;
const [lb, one, two] = [lab.host('lb'), lab.host('one'), lab.host('two')];

/** Answers a GET once the file /run/PATH.done exists, and starts to read a POST after 8 s. */
const server = `
const fs = require('fs');
require('http').createServer(async (request, response) => {
  const delay = require('timers/promises').setTimeout;
  if (!/^.(lost|upload|interrupted)$/.test(request.url)) return response.end();
  fs.writeFileSync('/run' + request.url, '');
  if (request.method === 'POST') await delay(8000);
  else while (!fs.existsSync('/run' + request.url + '.done')) await delay(100);
  request.resume().on('end', () => response.end(require('os').hostname()));
}).listen(8080);`;
for (const host of [one, two]) {
  await host.install('libatomic1');
  await host.copyIn(process.execPath, '/opt/node');
  await host.write('/opt/server.cjs', server);
  await host.exec('chmod +x /opt/node && systemd-run /opt/node /opt/server.cjs');
}

function apply(more: object): Promise<unknown> {
  const backends = { web: { servers: [one, two].map(({ address }) => ({ address: `${address}:8080` })) } };
  const sites = [{ hosts: [lb.address], backend: 'web' }];
  const params = { backends, sites, readTimeout: '10m', maxBodySize: '0', ...more };
  const services = { edge: { blueprint: 'haproxy', nodes: 'all', params } };
  return cluster.apply(JSON.stringify({ cluster: 'shoal', services }), 'a load balancer');
}

/** Sends a request, and cuts off the host that has received it. */
async function loseRequest(path: string) {
  const answer = lab.fetch(`http://${lb.address}/${path}`, { timeoutMs: 60_000 });
  const has = async (host: typeof one) =>
    (await host.exec(`test -e /run/${path}`, { check: false })).code === 0;
  await lab.waitFor(async () => (await has(one)) || (await has(two)), { what: 'the request to arrive' });
  const [lost, other] = (await has(one)) ? [one, two] : [two, one];
  const isAcknowledged = async () => !(await lb.exec('ss -Htno dport 8080')).stdout.includes('timer:(on');
  await lab.waitFor(isAcknowledged, { what: 'its acknowledgment' });
  await lab.isolate(lost);
  for (const host of [one, two]) await host.write(`/run/${path}.done`, '');
  return { answer, lost, other };
}

t.test('a request on a lost host is repeated on another, without waiting for readTimeout', async (t) => {
  await apply({});
  const { answer, other } = await loseRequest('lost');
  const begun = Date.now();
  t.match(await answer, { status: 200, body: other.name });
  t.comment(`answered ${Date.now() - begun} ms after the loss`);
  await lab.heal();
});

t.test("a backend that is slow to read an upload isn't taken for lost", async (t) => {
  const request = { method: 'POST', body: 'x'.repeat(30e6), timeoutMs: 60_000 };
  t.match(await lab.fetch(`http://${lb.address}/upload`, request), { status: 200 });
});

t.test('a request outlasts an interruption that is shorter than lostTimeout', async (t) => {
  await apply({ lostTimeout: '1m' });
  const { answer, lost } = await loseRequest('interrupted');
  await delay(8_000);
  await lab.heal();
  t.match(await answer, { status: 200, body: lost.name });
});
