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

t.test("a check asks with the load balancers' names, and at last without them", async (t) => {
  // The path has the statuses for a.example, for b.example, and for a request without the headers.
  const address = await serve(t, ({ headers, url = '' }, response) => {
    const index = headers['x-forwarded-proto'] === 'https' ? (headers.host === 'a.example' ? 1 : 2) : 3;
    response.writeHead(Number(url.split('/')[index])).end();
  });
  const forwarded = ['a.example', 'b.example'].map((host) => ({ host, 'x-forwarded-proto': 'https' }));
  const check = (path: string, more = {}) =>
    probeHealth({ url: `http://${address}${path}`, timeoutMs: 30_000, forwarded, ...more });
  const refused = /with Host a.example: answered 400$/;
  t.match(await check('/200/400/400'), { healthy: true, warning: undefined });
  t.match(await check('/400/200/400'), { healthy: true, warning: refused });
  t.match(await check('/400/400/200'), { healthy: true, warning: refused });
  t.match(await check('/403/403/200'), { healthy: true, warning: undefined }, 'hidden from clients');
  t.match(await check('/500/302/400'), { healthy: true, warning: /answered 500$/ });
  t.match(await check('/400/400/400'), { healthy: false, detail: refused });
  t.match(await check('/500/500/301'), { healthy: false, detail: /answered 500$/ }, 'it forces HTTPS');
  t.match(await check('/400/200/400', { host: 'c.example' }), {
    healthy: true,
    detail: /c.example/,
    warning: undefined,
  });
});

t.test("a program that doesn't answer in time isn't asked for its address", async (t) => {
  const address = await serve(t, ({ headers }, response) => {
    if (headers.host !== 'a.example') response.end();
  });
  const forwarded = [{ host: 'a.example' }];
  t.match(await probeHealth({ url: `http://${address}/`, timeoutMs: 300, forwarded }), { healthy: false });
});
