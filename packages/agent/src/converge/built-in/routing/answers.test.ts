import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { balancers, programs, serving } from '../balancers.test.support.js';
import { certificateFile, Edge, listen } from './edge.test.support.js';

// Headers, CORS, compression, body sizes and the maintenance page, on both load balancers.

const odd = `a 'b' "c" $host \\n %[src] {{ x }} #; }`;

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer], 'openssl') }, async (t) => {
    const address = `127.51.${26 + index}.1`;
    const backend = createServer(async (request, response) => {
      await text(request);
      const own = {
        'x-own': 'backend',
        'x-powered-by': 'node',
        'access-control-allow-origin': 'https://old.example',
      };
      response.writeHead(200, {
        ...own,
        'content-type': request.url?.endsWith('.png') ? 'image/png' : 'application/json',
      });
      response.end(JSON.stringify({ headers: request.headers }));
    });
    await listen(t, backend, address, 18400);
    const edge = await Edge.start(t, balancer, `127.51.${26 + index}.9`, [serving('one', address, 'web:h')]);
    const tlsCertificate = certificateFile(t, 'a.example');
    const apply = (rules: Params, ...routes: Params[]) =>
      edge.apply({
        backends: { app: { service: 'web', port: 18400 } },
        tlsCertificate,
        tlsRedirect: false,
        maxBodySize: '2k',
        sites: [
          {
            hosts: ['a.example'],
            backend: 'app',
            ...rules,
            routes: routes.map((route) => ({ backend: 'app', ...route })),
          },
          { hosts: ['plain.example'], backend: 'app' },
        ],
      });

    await t.test("headers are set and removed as text, and a route adds to its virtual host's", async (t) => {
      await apply(
        {
          requestHeaders: { 'X-Odd': odd, 'X-Level': 'site', 'X-Debug': '', 'X-Forwarded-Port': '1' },
          responseHeaders: { 'X-Odd': odd, 'X-Own': 'site', 'X-Powered-By': '' },
          hsts: { days: 2, subdomains: true },
        },
        { path: '/route', requestHeaders: { 'x-level': 'route' }, responseHeaders: { 'x-own': 'route' } },
        { path: '/closed', deny: ['127.0.0.0/8'] },
      );
      const headers = { 'x-debug': '1', 'x-level': 'client' };
      for (const level of ['site', 'route']) {
        const reply = await edge.ask(`https://a.example/${level}`, { headers });
        const received = JSON.parse(reply.body).headers;
        t.has(received, {
          'x-odd': odd,
          'x-level': level,
          'x-forwarded-port': '1',
          'x-forwarded-proto': 'https',
          host: 'a.example',
        });
        t.has(reply.headers, {
          'x-odd': odd,
          'x-own': level,
          'strict-transport-security': 'max-age=172800; includeSubDomains',
        });
        t.same([received['x-debug'], reply.headers['x-powered-by']], [undefined, undefined]);
      }
      t.has(await edge.ask('https://a.example/closed'), { status: 403, headers: { 'x-own': 'site' } });
      t.equal((await edge.ask('http://a.example/')).headers['strict-transport-security'], undefined);
      t.has((await edge.ask('http://plain.example/')).headers, {
        'x-own': 'backend',
        'x-powered-by': 'node',
      });
    });

    await t.test('CORS names allowed origins, and a preflight needs no password', async (t) => {
      const cors = { origins: ['https://app.example'], credentials: true, exposeHeaders: ['X-Own'] };
      await apply(
        { cors },
        { path: '/closed', passwords: { ann: 'first' } },
        { path: '/any', cors: { origins: ['*'], methods: ['GET', 'PUT'], headers: ['X-A', 'X-B'] } },
      );
      const ask = async (path: string, origin: string, method = 'GET') => {
        const asked = { 'access-control-request-method': 'PUT', 'access-control-request-headers': 'x-c,x-d' };
        const { status, headers } = await edge.ask(`http://a.example${path}`, {
          method,
          headers: { origin, ...asked },
        });
        const shown = Object.entries(headers).filter(([name]) => /^access-control|vary/.test(name));
        return {
          status,
          ...Object.fromEntries(
            shown.map(([name, value]) => [name.replace(/access-control-(allow-)?/, ''), value]),
          ),
        };
      };
      const always = { credentials: 'true', 'expose-headers': 'X-Own', vary: 'Origin' };
      const origin = 'https://app.example';
      t.same(await ask('/', origin), { status: 200, origin, ...always });
      t.same(await ask('/', `${origin}.org`), { status: 200, ...always });
      t.same(await ask('/closed', origin), { status: 401, origin, ...always });
      const methods = 'GET, HEAD, POST, PUT, PATCH, DELETE';
      t.same(await ask('/closed', origin, 'OPTIONS'), {
        status: 204,
        origin,
        ...always,
        methods,
        headers: 'x-c,x-d',
        'max-age': '600',
      });
      t.same(await ask('/any', origin, 'OPTIONS'), {
        status: 204,
        origin: '*',
        methods: 'GET, PUT',
        headers: 'X-A, X-B',
        'max-age': '600',
      });
      t.equal((await edge.ask('http://a.example/closed', { method: 'OPTIONS' })).status, 401);
    });

    await t.test('text is compressed where that is on', async (t) => {
      await apply({ compress: true }, { path: '/raw', compress: false });
      const encoding = async (url: string, accepted = 'gzip') =>
        (await edge.ask(`http://${url}`, { headers: { 'accept-encoding': accepted } })).headers[
          'content-encoding'
        ];
      t.equal(await encoding('a.example/'), 'gzip');
      for (const url of ['a.example/raw', 'a.example/x.png', 'plain.example/'])
        t.equal(await encoding(url), undefined, url);
      t.equal(await encoding('a.example/', 'identity'), undefined);
    });

    await t.test('the largest body goes by the path', async (t) => {
      await apply(
        {},
        { headers: { 'X-Canary': '1' } },
        { path: '/upload', maxBodySize: '4k' },
        { path: '/any', maxBodySize: '0' },
        { path: '/small', maxBodySize: '10' },
      );
      const accepted = (url: string, headers = {}) =>
        Promise.all(
          [10, 2048, 4096, 4097].map(
            async (size) =>
              (await edge.ask(`http://${url}`, { method: 'POST', body: 'x'.repeat(size), headers })).status,
          ),
        );
      t.same(await accepted('a.example/'), [200, 200, 413, 413]);
      t.same(await accepted('plain.example/upload'), [200, 200, 413, 413]);
      t.same(await accepted('a.example/upload'), [200, 200, 200, 413]);
      t.same(await accepted('a.example/upload', { 'x-canary': '1' }), [200, 200, 200, 413]);
      t.same(await accepted('a.example/any'), [200, 200, 200, 200]);
      t.same(await accepted('a.example/small'), [200, 413, 413, 413]);
    });

    await t.test('the maintenance page shows its message as text', async (t) => {
      const maintenance = {
        enabled: true,
        message: `<b>Über</b> ${odd}\r\nLine 2`,
        except: ['127.0.1.0/24'],
      };
      await apply(
        { maintenance },
        { path: '/status', maintenance: { enabled: false } },
        { path: '/all', maintenance: { enabled: true } },
      );
      const page = await edge.ask('http://a.example/photo.jpg', { method: 'POST', body: 'data' });
      t.has(page, {
        status: 503,
        headers: {
          'content-type': 'text/html; charset=utf-8',
          'retry-after': '60',
          'shoal-maintenance': 'on',
        },
      });
      t.equal(
        /<p>(.*)<\/p>/.exec(page.body)?.[1],
        '&lt;b&gt;Über&lt;/b&gt; a &#39;b&#39; &#34;c&#34; &#36;host &#92;n %[src] {{ x }} #; }<br />Line 2',
      );
      const from = async (localAddress: string, url: string) =>
        (await edge.ask(`http://${url}`, { localAddress })).status;
      t.equal(await from('127.0.1.1', 'a.example/'), 200);
      t.equal(await from('127.0.1.1', 'a.example/all'), 503);
      for (const url of ['a.example/status', 'a.example/.shoal/health', 'plain.example/'])
        t.equal(await from('127.0.0.1', url), 200, url);
    });
  });
}
