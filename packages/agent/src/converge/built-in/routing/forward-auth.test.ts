import { createServer, type IncomingMessage } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { connect } from 'node:tls';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { callGrpc, grpcBackend } from '../../testing/http2.test.support.js';
import { balancers, programs, serving } from '../balancers.test.support.js';
import { application, certificateFile, Edge, exchange, listen } from './edge.test.support.js';

// What both load balancers ask a checker, and what they make of its answers. The lab has the real oauth2-proxy.

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer], 'openssl') }, async (t) => {
    const address = `127.51.${24 + index}.1`;
    const arrived = await application(t, 'app', [address, 18400]);
    const questions: IncomingMessage[] = [];
    // Answers with the status and headers that the header Answer has as JSON.
    const checker = createServer((request, response) => {
      questions.push(request);
      if (request.url === '/silent') return;
      if (request.url?.startsWith('/oauth2/') && !request.url.startsWith('/oauth2/auth'))
        return response.writeHead(302, { location: '/provider' }).end();
      const [status, headers] = JSON.parse(String(request.headers['answer'] ?? '[401]'));
      return status === 0 ? request.socket.destroy() : response.writeHead(status, headers).end('its page');
    });
    await listen(t, checker, address, 18401);
    const edge = await Edge.start(t, balancer, `127.51.${24 + index}.9`, [serving('one', address, 'web:h')]);
    const backends = {
      app: { service: 'web', port: 18400 },
      checker: { service: 'web', port: 18401 },
      down: { servers: [{ address: `${address}:18402` }] },
      absent: { service: 'absent', port: 18403 },
    };
    const tlsCertificate = certificateFile(t, 'a.example');
    const apply = (rules: Params, ...routes: Params[]) =>
      edge.apply({
        backends,
        tlsCertificate,
        sites: [{ hosts: ['a.example'], backend: 'app', ...rules, routes }],
      });
    const answering = (status: number, headers = {}, own = {}) => ({
      headers: { answer: JSON.stringify([status, headers]), ...own },
    });

    await t.test('the checker sees the request without its body, and names the user', async (t) => {
      const forwardAuth = {
        backend: 'checker',
        path: '/verify?a=%20',
        copyHeaders: ['Remote-User', 'Remote-Role'],
      };
      await apply({ forwardAuth }, { path: '/app', backend: 'app', rewrite: '/' });
      const own = { cookie: 'a=1', 'remote-role': 'admin', remote_user: 'root', 'x-forwarded-uri': '/own' };
      const options = {
        method: 'POST',
        body: 'data',
        ...answering(200, { 'remote-user': 'ann', other: 'x' }, own),
      };
      const { url, method, body, headers } = await edge.received('https://a.example/app/a%2Fb?c', options);
      t.same([url, method, body], ['/a%2Fb?c', 'POST', 'data']);
      t.same(
        Object.entries(headers).filter(([name]) => /remote|other/.test(name)),
        [['remote-user', 'ann']],
      );
      t.has(questions.at(-1), { method: 'GET', url: '/verify?a=%20' });
      t.has(questions.at(-1)?.headers, {
        cookie: 'a=1',
        'x-forwarded-method': 'POST',
        'x-forwarded-uri': '/app/a%2Fb?c',
        'x-forwarded-host': 'a.example',
        'x-forwarded-proto': 'https',
        'x-forwarded-for': '127.0.0.1',
      });
      t.equal(questions.at(-1)?.headers['content-length'], undefined);
    });

    await t.test("no route passes on a client's own header that a checker vouches for", async (t) => {
      const checked = (...copyHeaders: string[]) => ({
        backend: 'app',
        forwardAuth: { backend: 'checker', copyHeaders },
      });
      await edge.apply({
        backends,
        tlsCertificate,
        service: 'web',
        port: 18400,
        sites: [
          {
            hosts: ['a.example'],
            backend: 'app',
            routes: [
              { path: '/private', ...checked('Remote-User', 'Authorization', 'X-Request-ID') },
              { path: '/other', ...checked('Remote-Role') },
              { path: '/ruled', backend: 'app', compress: true },
              { path: '/rewritten', backend: 'app', rewrite: '/v2' },
              { path: '/set', backend: 'app', requestHeaders: { 'Remote-User': 'guest' } },
            ],
          },
          { hosts: ['b.example'], backend: 'app' },
        ],
      });
      const own = { 'remote-user': 'root', remote_user: 'root', authorization: 'Bearer own' };
      const received = async (url: string) =>
        (await edge.received(url, answering(200, { 'remote-user': 'ann' }, own))).headers;
      const users = async (url: string) =>
        Object.entries(await received(url)).flatMap(([name, value]) =>
          /^remote.user$/.test(name) ? value : [],
        );
      for (const place of [
        'a.example/',
        'a.example/other',
        'a.example/ruled',
        'a.example/rewritten',
        'b.example/',
        'c.example/',
      ])
        t.same(await users(`https://${place}`), [], place);
      t.same(await users('https://a.example/set'), ['guest']);
      t.same(await users('https://a.example/private'), ['ann']);
      t.equal(questions.at(-1)?.headers['remote-user'], 'root', 'the checker may decide by it');
      t.match(await received('https://a.example/'), { authorization: 'Bearer own', 'x-request-id': /./ });
    });

    await t.test('a refusal reaches the client, and a failure refuses', async (t) => {
      await apply(
        { forwardAuth: { backend: 'checker' } },
        { path: '/down', backend: 'app', forwardAuth: { backend: 'down' } },
        { path: '/absent', backend: 'app', forwardAuth: { backend: 'absent' } },
      );
      arrived.length = 0;
      const ask = (status: number, headers = {}, own = {}) =>
        edge.ask('https://a.example/', answering(status, headers, own));
      t.has(await ask(401, { 'www-authenticate': 'Bearer a, b' }), {
        status: 401,
        headers: { 'www-authenticate': 'Bearer a, b' },
      });
      t.has(await ask(303, { location: 'https://id.example/?to=%2F', 'set-cookie': 's=1; Path=/' }), {
        status: 302,
        headers: { location: 'https://id.example/?to=%2F', 'set-cookie': ['s=1; Path=/'] },
      });
      t.equal((await ask(403)).status, 403);
      t.equal((await ask(403, {}, { upgrade: 'other', connection: 'upgrade' })).status, 403);
      t.equal((await ask(403, {}, { accept: 'text/event-stream' })).status, 403);
      t.equal((await ask(403, {}, { 'content-type': 'application/grpc' })).status, 403);
      for (const path of ['/down', '/absent'])
        t.equal((await edge.ask(`https://a.example${path}`, answering(200))).status, 503, path);
      for (const status of [302, 404, 500, 0]) t.equal((await ask(status)).status, 503, `after ${status}`);
      t.same(arrived, []);
    });

    await t.test('a login starts for pages, and only 202 passes', async (t) => {
      const admins = { backend: 'checker', groups: ['admins', "a&b's team"] };
      await apply(
        { login: { backend: 'checker' } },
        { path: '/admin', backend: 'app', rewrite: '/', login: admins },
        { path: '/open', backend: 'app', public: true },
      );
      arrived.length = 0;
      t.has(await edge.ask('https://a.example/admin/a%2Fb?c&d'), {
        status: 302,
        headers: { location: '/provider' },
      });
      const groups = new URL(questions.at(-2)?.url ?? '', 'http://x').searchParams.get('allowed_groups');
      t.equal(groups, "admins,/admins,a&b's team,/a&b's team");
      t.has(questions.at(-1), {
        url: '/oauth2/start',
        headers: { 'x-auth-request-redirect': '/admin/a%2Fb?c&d' },
      });
      await edge.ask('https://a.example/oauth2/callback?code=%2F');
      t.equal(questions.at(-1)?.url, '/oauth2/callback?code=%2F');
      for (const options of [
        { method: 'POST' },
        { headers: { accept: 'application/json' } },
        { headers: { 'sec-fetch-mode': 'cors' } },
      ])
        t.equal((await edge.ask('https://a.example/', options)).status, 401, JSON.stringify(options));
      t.equal((await edge.ask('https://a.example/', answering(403))).status, 403);
      t.equal(
        (await edge.ask('https://a.example/', answering(200))).status,
        503,
        'an application that takes any path',
      );
      t.same(arrived, []);

      const cookies = [0, 1].map(
        (part) => `_oauth2_proxy_${part}=${'x'.repeat(3000)}|${part}=; Path=/; HttpOnly; Secure`,
      );
      const session = { 'x-auth-request-user': '17', 'x-auth-request-groups': 'a,b', 'set-cookie': cookies };
      const own = { 'x-forwarded-email': 'root@a.example' };
      const reply = await edge.ask('https://a.example/', answering(202, session, own));
      t.same(
        reply.headers['set-cookie']?.map((one) => one.split(';')[0]),
        cookies.map((one) => one.split(';')[0]),
      );
      t.has(arrived.at(-1)?.headers, { 'x-forwarded-user': '17', 'x-forwarded-groups': 'a,b' });
      t.equal(arrived.at(-1)?.headers['x-forwarded-email'], undefined);
      await edge.ask(
        'https://a.example/',
        answering(202, { ...session, 'x-auth-request-preferred-username': 'ann' }),
      );
      t.equal(arrived.at(-1)?.headers['x-forwarded-user'], 'ann');
      t.equal((await edge.ask('https://a.example/open')).status, 200);
    });

    await t.test('WebSockets, gRPC and splits are checked, and then served', async (t) => {
      await grpcBackend(t, address, 18404);
      const forwardAuth = { backend: 'app', path: '/asked' };
      const rules = { forwardAuth, requestHeaders: { 'X-Tenant': 'blue' }, responseHeaders: { 'X-A': 'b' } };
      const routes: Params[] = [
        { path: '/chat', backend: 'app', rewrite: '/ws' },
        { path: '/rpc', backend: 'rpc', rewrite: '/' },
      ];
      await edge.apply({
        backends: { ...backends, rpc: { servers: [{ address: `${address}:18404` }] } },
        tlsCertificate,
        tlsRedirect: false,
        sites: [{ hosts: [edge.address], split: { app: 100, checker: 0 }, ...rules, routes }],
      });
      await edge.answers(200, `http://${edge.address}/`);
      arrived.length = 0;
      const upgrade = `GET /chat/%2F HTTP/1.1\r\nHost: ${edge.address}\r\nConnection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n`;
      t.match(await exchange(edge.connect(8080), upgrade, /F\n$/), /^HTTP\/1.1 101 .*app \/ws\/%2F\n$/s);
      t.has(await callGrpc(`https://${edge.address}:8443`, '/rpc/shop.Cart/Get'), {
        status: 200,
        grpcStatus: '0',
      });
      t.has(await edge.received(`http://${edge.address}/page`), { headers: { 'x-tenant': 'blue' } });
      t.same(
        arrived.map(({ url, headers }) => headers['x-forwarded-uri'] ?? url),
        ['/chat/%2F', '/rpc/shop.Cart/Get', '/page', '/page'],
      );
    });

    // HAProxy 2.6 crashes on an answer that nobody reads.
    if (balancer === 'haproxy')
      await t.test('clients can leave just before the checker answers', async (t) => {
        await apply({ forwardAuth: { backend: 'checker', path: '/silent' } });
        const leaving = connect({ host: edge.address, port: 8443, rejectUnauthorized: false });
        leaving.write('GET / HTTP/1.1\r\nHost: a.example\r\n\r\n');
        await until('the question', () => questions.at(-1)?.url === '/silent');
        leaving.destroy();
        await pause(300);
        questions.at(-1)?.socket.end('HTTP/1.1 204 No Content\r\n\r\n');
        // The crash would come after at most two seconds.
        await pause(3000);
        t.notMatch(edge.host.output.join(), /spinning/);
      });

    await t.test('requests are checked during reloads', async (t) => {
      const rules = (version: number) => ({ forwardAuth: { backend: 'checker', path: `/${version}` } });
      await apply(rules(0));
      await edge.answers(200, 'https://a.example/', answering(204));
      const statuses = new Set<number>();
      let isDone = false;
      const clients = Array.from({ length: 2 }, async () => {
        while (!isDone) statuses.add((await edge.ask('https://a.example/', answering(204))).status);
      });
      for (const version of [1, 2, 3]) await apply(rules(version));
      isDone = true;
      await Promise.all(clients);
      t.same([...statuses], [200]);
    });
  });
}
