import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { balancers, programs, serving } from '../balancers.test.support.js';
import { application, certificateFile, Edge, listen } from './edge.test.support.js';

// Proxying changes only what it was asked to, on both load balancers.

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer], 'openssl') }, async (t) => {
    const address = `127.51.${20 + index}.1`;
    await application(t, 'echo', [address, 18400]);
    await application(t, 'api', [address, 18401]);
    // Redirects to what the header Go names, or sends two events with a pause between them.
    const other = createServer(async ({ headers }, response) => {
      if (headers['go']) return response.writeHead(302, { location: String(headers['go']) }).end();
      response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: first\n\n');
      await sleep(1500);
      return response.end('data: second\n\n');
    });
    await listen(t, other, address, 18402);
    const edge = await Edge.start(t, balancer, `127.51.${20 + index}.9`, [serving('one', address, 'web:h')]);
    const backends = {
      echo: { service: 'web', port: 18400 },
      api: { service: 'web', port: 18401 },
      other: { service: 'web', port: 18402 },
      named: { service: 'web', port: 18402, hostHeader: 'inner.example' },
      sticky: { service: 'web', port: 18400, sticky: 'cookie' },
    };
    const apply = (routes: Params[], more: Params = {}) =>
      edge.apply({ backends, sites: [{ hosts: ['a.example'], backend: 'echo', routes }], ...more });

    await t.test('a rewrite replaces the prefix, and leaves the rest as it was sent', async (t) => {
      const routes: Params[] = [
        { path: '/app', backend: 'api', rewrite: '/' },
        { path: '/a/b', backend: 'api', rewrite: '/v2' },
        { path: '/one', exact: true, backend: 'api', rewrite: '/only' },
      ];
      const paths = [{ path: '/old', service: 'web', port: 18401, rewrite: '/' }];
      await apply(routes, { service: 'web', port: 18400, paths });
      for (const [sent, arrived] of [
        ['a.example/app/queues/%2F/q?x=%2f', '/queues/%2F/q?x=%2f'],
        ['a.example/app//x%20y/%41%3f%0d%0a', '//x%20y/%41%3f%0d%0a'],
        ['a.example/app?x', '/?x'],
        ['a.example//%61pp/x', '/x'],
        ['a.example/a//b/c%2Fd', '/v2/c%2Fd'],
        ['a.example/%6fne?x=1', '/only?x=1'],
        ['else.example//%6fld/x', '/x'],
        ['else.example/old/queues/%2F/q', '/queues/%2F/q'],
      ] as const)
        t.has(await edge.received(`http://${sent}`), { by: 'api', url: arrived }, sent);
      const prefix = async (url: string) =>
        (await edge.received(url, { headers: { 'x-forwarded-prefix': '/own' } })).headers[
          'x-forwarded-prefix'
        ];
      t.equal(await prefix('http://a.example/app/x'), '/app');
      t.equal(await prefix('http://else.example/old/x'), '/old');
      t.equal(await prefix('http://a.example/a/b/x'), undefined, 'only a prefix that was removed');
      t.equal(await prefix('http://a.example/x'), undefined);
      t.equal(
        (await edge.ask('http://a.example/a/b/x/..;/..;/secret')).status,
        400,
        'nobody leaves the new prefix',
      );
    });

    await t.test('routes read a path decoded and normalized', async (t) => {
      await apply([
        { path: '/api', backend: 'api' },
        { path: '/doc', exact: true, backend: 'api' },
      ]);
      for (const path of [
        '/%61pi',
        '//api/x',
        '/./api',
        '/x/y/../../api/',
        '/x%2f..%2Fapi',
        '/api/x/..',
        '/d%6fc',
      ])
        t.has(await edge.received(`http://a.example${path}`), { by: 'api', url: path }, path);
      for (const path of ['/API', '/api/..', '/api%3f', '/%2561pi', '/doc/%3F', '/doc/.', '/api/../..a'])
        t.has(await edge.received(`http://a.example${path}`), { by: 'echo', url: path }, path);
      for (const path of ['/..', '/a/../../b', '/100%', '/%zz', '/a%00'])
        t.equal((await edge.ask(`http://a.example${path}`)).status, 400, path);
    });

    await t.test('a route can ask for eight headers', async (t) => {
      const headers = Object.fromEntries([...'abcdefgh'].map((name) => [name, '1']));
      await apply([{ path: '/api', headers, backend: 'api' }]);
      t.equal((await edge.received('http://a.example/api', { headers })).by, 'api');
      t.equal((await edge.received('http://a.example/api', { headers: { ...headers, h: '2' } })).by, 'echo');
    });

    await t.test("a backend's redirect leads to where the client can follow", async (t) => {
      const routes: Params[] = [
        { path: '/app', backend: 'other', rewrite: '/' },
        { path: '/api', backend: 'other', rewrite: '/api/v2' },
        { path: '/both', backend: 'named', rewrite: '/' },
        { path: '/named', backend: 'named' },
        { backend: 'other', rewrite: '/site' },
      ];
      const paths = [{ path: '/old', service: 'web', port: 18402, rewrite: '/' }];
      await apply(routes, { service: 'web', port: 18400, paths });
      for (const [url, go, expected = go] of [
        ['a.example/app/x', '/login?to=%2F#top', '/app/login?to=%2F#top'],
        ['a.example/app/x', '/', '/app/'],
        ['a.example/app/x', '/application', '/app/application'],
        ['a.example:81/app/x', 'http://A.example:81/login', 'http://A.example:81/app/login'],
        ['a.example/app/x', '/app/login'],
        ['a.example/app/x', 'http://a.example/app?x'],
        ['a.example/app/x', 'http://a.example:9000/login'],
        ['a.example/app/x', 'https://id.example/login'],
        ['a.example/app/x', '//id.example/login'],
        ['a.example/app/x', 'next'],
        ['a.example/app/x', '?page=2'],
        ['a.example/api/x', '/api/v2/y', '/api/y'],
        ['a.example/api/x', '/elsewhere'],
        ['a.example/x', '/site', '/'],
        ['a.example/x', '/site//id.example', '/id.example'],
        ['a.example/named', 'http://inner.example/login', 'http://a.example/login'],
        ['a.example/named', 'http://inner.example.org/login'],
        ['a.example/named', '/login'],
        ['a.example/both', 'https://inner.example/login', 'http://a.example/both/login'],
        ['else.example/old', '/login', '/old/login'],
      ] as const)
        t.equal(
          (await edge.ask(`http://${url}`, { headers: { go } })).headers.location,
          expected,
          `${url}: ${go}`,
        );
    });

    await t.test('a stream and a route with its own timeout can be silent for longer', async (t) => {
      const routes: Params[] = [
        { path: '/chat', backend: 'other', stream: true },
        { path: '/slow', backend: 'other', readTimeout: '1m' },
        { path: '/plain', backend: 'other' },
      ];
      await apply(routes, { readTimeout: '500ms' });
      const events = async (path: string, accept = '*/*') => {
        const sent = `POST ${path} HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\nAccept: ${accept}\r\nContent-Length: 2\r\n\r\n{}`;
        return (await edge.exchange(sent)).match(/first|second/g) ?? [];
      };
      const [chat, slow, asked, plain] = await Promise.all([
        events('/chat'),
        events('/slow'),
        events('/plain', 'text/event-stream'),
        events('/plain'),
      ]);
      for (const received of [chat, slow, asked]) t.same(received, ['first', 'second']);
      t.notOk((plain as string[]).includes('second'));
    });

    await t.test(
      "a client's request id is replaced, and Forwarded only passes from a trusted proxy",
      async (t) => {
        const headers = { 'x-request-id': 'own', forwarded: 'for=192.0.2.1', 'x-forwarded-prefix': '/outer' };
        const routes = [{ path: '/app', backend: 'api', rewrite: '/' }];
        await apply(routes);
        const direct = (await edge.received('http://a.example/', { headers })).headers;
        t.match(direct['x-request-id'], /^[0-9a-f-]{32,36}$/);
        t.equal(direct.forwarded, undefined);
        await apply(routes, { trustedProxies: ['127.0.0.5'] });
        t.equal((await edge.received('http://a.example/', { headers })).headers.forwarded, undefined);
        t.has((await edge.received('http://a.example/app', { headers, localAddress: '127.0.0.5' })).headers, {
          forwarded: 'for=192.0.2.1',
          'x-forwarded-prefix': '/outer/app',
        });
      },
    );

    await t.test('sticky cookies are Secure on HTTPS', async (t) => {
      const tls = { tlsCertificate: certificateFile(t, 'a.example'), tlsRedirect: false };
      await apply([{ path: '/s', backend: 'sticky' }], {
        ...tls,
        service: 'web',
        port: 18400,
        sticky: 'cookie',
      });
      for (const url of ['a.example/s', 'else.example/']) {
        t.match((await edge.ask(`https://${url}`)).headers['set-cookie'], [/^shoal_.*; Secure$/]);
        t.match((await edge.ask(`http://${url}`)).headers['set-cookie'], [/^shoal_.*SameSite=Lax$/]);
      }
    });
  });
}
