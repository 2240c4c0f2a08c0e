import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import t, { type Test } from 'tap';
import { probeHealth } from './health.js';

async function serve(t: Test, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  t.teardown(() => void server.close());
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

t.test('each check has a connection of its own, and the status decides', async (t) => {
  const sockets = new Set<unknown>();
  const address = await serve(t, ({ socket, headers, url = '' }, response) => {
    sockets.add(socket);
    t.has(headers, { host: address, connection: 'close' });
    response.writeHead(Number(url.slice(1))).end();
  });
  for (const [status, healthy] of Object.entries({ 200: true, 302: true, 404: false, 503: false })) {
    const url = `http://${address}/${status}`;
    const detail = `GET ${url}: answered ${status}`;
    t.strictSame(await probeHealth({ url, timeoutMs: 30_000 }), { healthy, detail });
  }
  t.equal(sockets.size, 4);
});

t.test('a silent service is unhealthy', async (t) => {
  const url = `http://${await serve(t, () => {})}/`;
  const detail = `GET ${url}: no answer within 50 ms`;
  t.strictSame(await probeHealth({ url, timeoutMs: 50 }), { healthy: false, detail });
});

t.test('a service can give a reason and a warning', async (t) => {
  const url = `http://${await serve(t, (_request, response) => {
    const reason = Buffer.from('no primary in Köln').toString('latin1');
    response.writeHead(503, { 'Shoal-Reason': reason, 'Shoal-Warning': 'x'.repeat(600) }).end();
  })}/`;
  t.strictSame(await probeHealth({ url, timeoutMs: 30_000 }), {
    healthy: false,
    detail: 'no primary in Köln',
    warning: 'x'.repeat(500),
  });
});
