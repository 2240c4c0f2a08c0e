import { readFileSync, rmSync } from 'node:fs';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { callGrpc, certificateFor, grpcBackend } from '../../testing/http2.test.support.js';
import { balancers, programs, serving, setMembers } from '../balancers.test.support.js';
import { application, certificateFile, Edge, exchange } from './edge.test.support.js';

// The same sites on both load balancers, with the real programs.

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer], 'openssl') }, async (t) => {
    const network = `127.51.${index}`;
    const [one, two, outside] = [`${network}.1`, `${network}.2`, `${network}.3`];
    await application(t, 'one', [one, 18400]);
    await application(t, 'two', [two, 18400]);
    const toCanary = await application(t, 'canary', [one, 18401]);
    await application(t, 'outside', [outside, 18402]);
    const members = [serving('one', one, 'web:h,next:h'), serving('two', two, 'web:h')];
    const edge = await Edge.start(t, balancer, `${network}.9`, members);
    const backends = {
      web: { service: 'web', port: 18400 },
      'web-next': { service: 'next', port: 18401 },
      old: { servers: [{ address: `${outside}:18402` }] },
      nobody: { service: 'absent', port: 18403 },
    };
    const by = async (url: string, headers: Record<string, string> = {}) =>
      (await edge.received(url, { headers })).by;

    await t.test('the host name selects the site', async (t) => {
      const sites = [
        { hosts: ['*.eu.shop.example', 'Exact.example'], backend: 'web-next' },
        { hosts: ['*.shop.example', `${'x'.repeat(63)}.${'y'.repeat(63)}.example`], backend: 'old' },
        { hosts: ['own.eu.shop.example'], backend: 'nobody' },
      ];
      await edge.apply({ backends, sites });
      t.equal(await by('http://exact.example/'), 'canary');
      t.equal(
        await by('http://EXACT.example.:8080/'),
        'canary',
        'case, a final dot and the port are ignored',
      );
      t.equal(await by('http://a.b.shop.example/'), 'outside');
      t.equal(await by('http://a.eu.shop.example/'), 'canary', 'the longer wildcard wins');
      t.equal(await by('http://a.b.c.eu.shop.example/'), 'canary');
      t.equal(await by('http://eu.shop.example/'), 'outside', "a wildcard doesn't match its own domain");
      for (const host of ['a.myshop.example', 'a.exact.example', 'example'])
        t.match(await edge.ask(`http://${host}/`), { status: 404 }, host);
      t.match(await edge.ask('http://own.eu.shop.example/'), {
        status: 503,
        headers: { 'retry-after': '5' },
      });
      t.match(await edge.ask('http://shop.example/'), { status: 404, body: 'no site has this host name\n' });
      t.match(await edge.ask('http://shop.example/.shoal/health'), { status: 200, body: 'ok\n' });

      const paths = [{ path: '/old', service: 'next', port: 18401, rewrite: '/new' }];
      await edge.apply({ backends, sites, service: 'web', port: 18400, paths });
      t.match(await by('http://shop.example/'), /one|two/, 'service gets what belongs to no site');
      t.match(await edge.received('http://shop.example/old'), { by: 'canary', url: '/new' });
      t.match(await edge.received('http://a.shop.example/old'), { by: 'outside', url: '/old' });
    });

    await t.test('the first route that matches is used', async (t) => {
      const routes: Params[] = [
        { path: '/', exact: true, redirect: '/identity' },
        {
          path: '/api',
          headers: { 'X-Canary': 'a.b c', 'X-Team': '-1' },
          backend: 'web-next',
          rewrite: '/v2',
        },
        { path: '/api/v1.0', backend: 'old', rewrite: '/' },
        { path: '/api', backend: 'old' },
        { headers: { 'X-All': '1' }, backend: 'web-next' },
        { path: '/moved', redirect: 'https://new.example/a%20b#top', redirectStatus: 301 },
        { path: '/docs/', exact: true, backend: 'old' },
      ];
      const sites = [
        { hosts: ['shop.example'], backend: 'web', routes },
        {
          hosts: ['www.shop.example'],
          redirect: 'https://shop.example',
          keepPath: true,
          redirectStatus: 308,
        },
        { hosts: ['part.example'], routes: [{ path: '/only', backend: 'old' }] },
      ];
      await edge.apply({ backends, sites });
      const redirect = async (url: string) => {
        const { status, headers } = await edge.ask(url);
        return `${status} ${headers.location}`;
      };
      t.equal(await redirect('http://shop.example/?a=1'), '302 /identity');
      t.equal(await redirect('http://shop.example/moved/x'), '301 https://new.example/a%20b#top');
      t.equal(await redirect('http://www.shop.example/a%2Fb?c=%0d'), '308 https://shop.example/a%2Fb?c=%0d');
      const both = { 'x-canary': 'a.b c', 'x-team': '-1' };
      t.match(
        await edge.received('http://shop.example/api/x?y=1', { method: 'POST', body: 'data', headers: both }),
        { by: 'canary', method: 'POST', url: '/v2/x?y=1', body: 'data' },
      );
      t.equal(await by('http://shop.example/api/v1.0', both), 'canary');
      t.equal(
        await by('http://shop.example/api', { 'x-canary': 'a.b c' }),
        'outside',
        'all headers must match',
      );
      t.equal(await by('http://shop.example/api', { ...both, 'x-canary': 'aXb c' }), 'outside');
      t.equal(await by('http://shop.example/api', { ...both, 'x-canary': 'A.B C' }), 'outside');
      t.equal(await by('http://shop.example/api', { 'x-all': '1' }), 'outside');
      t.equal(await by('http://shop.example/other', { 'x-all': '1' }), 'canary');
      t.match(await by('http://shop.example/apiary', both), /one|two/);
      t.equal((await edge.received('http://shop.example/api/v1.0/a%20b?c')).url, '/a%20b?c');
      t.equal((await edge.received('http://shop.example/api/v1x0')).url, '/api/v1x0');
      t.equal(
        (await edge.received('http://shop.example/api/a%2Fb//c')).url,
        '/api/a%2Fb//c',
        'as it was sent',
      );
      t.equal(await by('http://shop.example/docs/'), 'outside');
      t.match(await by('http://shop.example/docs/x'), /one|two/);
      t.match(await edge.ask('http://part.example/'), { status: 404, body: 'no route matches\n' });
    });

    await t.test('a split keeps each visitor on one version', async (t) => {
      const sitesWith = (share: number) => [
        {
          hosts: ['split.example'],
          split: { 'web-next': share, old: 100 - share },
          routes: [
            { path: '/assets', split: { old: 100 - share, 'web-next': share }, compress: true },
            { path: '/api', split: { 'web-next': 50, old: 50 }, splitBy: 'request' },
            { path: '/old', backend: 'old' },
          ],
        },
      ];
      const visit = async (path: string, cookie?: string) => {
        const { body, headers } = await edge.ask(`http://split.example${path}`, {
          headers: cookie === undefined ? {} : { cookie },
        });
        return { by: JSON.parse(body).by, cookie: headers['set-cookie']?.join().split(';')[0] };
      };
      await edge.apply({ backends, sites: sitesWith(50) });
      const visitors = await Promise.all(
        Array.from({ length: 30 }, (_, n) => visit(n % 2 ? '/' : '/assets')),
      );
      t.same(new Set(visitors.map(({ by }) => by)), new Set(['canary', 'outside']));
      for (const path of ['/', '/assets/app.js'])
        t.same(
          await Promise.all(visitors.map(({ cookie }) => visit(path, cookie))),
          visitors.map(({ by }) => ({ by, cookie: undefined })),
          path,
        );
      for (const path of ['/api', '/old']) t.equal((await visit(path)).cookie, undefined, path);

      await edge.apply({ backends, sites: sitesWith(80) });
      const early = visitors.filter(({ by }) => by === 'canary');
      const later = await Promise.all(early.map(({ cookie }) => visit('/', cookie)));
      t.same(new Set(later.map(({ by }) => by)), new Set(['canary']), 'a larger share keeps its visitors');
    });

    await t.test('traffic is divided by shares and weights', async (t) => {
      const sites = [
        { hosts: ['split.example'], split: { 'web-next': 20, nobody: 0, old: 80 } },
        { hosts: ['client.example'], split: { 'web-next': 50, old: 50 }, splitBy: 'ip' },
        { hosts: ['nodes.example'], backend: 'web' },
        { hosts: ['servers.example'], backend: 'both' },
      ];
      const both = { servers: [{ address: `${outside}:18402`, weight: 4 }, { address: `${one}:18401` }] };
      const web = { ...backends.web, weights: { two: 3 } };
      await edge.apply({ backends: { ...backends, web, both }, sites, trustedProxies: ['127.0.0.1'] });
      const { canary = 0 } = await edge.shares('http://split.example/', 400);
      t.ok(canary > 35 && canary < 130, `${canary} of 400 for a share of 20 %`);
      const sides = new Set<string>();
      for (let client = 1; client <= 12; client++) {
        const headers = { 'x-forwarded-for': `192.0.2.${client}` };
        sides.add(Object.keys(await edge.shares('http://client.example/', 5, { headers })).join());
      }
      t.same([...sides].sort(), ['canary', 'outside'], 'each client stays on one side');
      t.same(await edge.shares('http://servers.example/', 20), { outside: 16, canary: 4 });
      t.same(await edge.shares('http://nodes.example/', 20), { one: 5, two: 15 });

      await setMembers(edge.host, members.slice(0, 1), edge.address);
      await setMembers(edge.host, members.slice(1), edge.address);
      await setMembers(edge.host, members, edge.address);
      const { two: heavy = 0 } = await edge.shares('http://nodes.example/', 40);
      t.ok(Math.abs(heavy - 30) <= 2, `nodes keep their weights when they leave and return: ${heavy} of 40`);
    });

    await t.test('each backend has its own stickiness', async (t) => {
      const sticky = {
        'by-cookie': { ...backends.web, sticky: 'cookie' },
        'by-address': { ...backends.web, sticky: 'ip' },
        free: backends.web,
      };
      const routes = Object.keys(sticky).map((backend) => ({ path: `/${backend}`, backend }));
      await edge.apply({ backends: sticky, sites: [{ hosts: ['id.example'], routes }] });
      for (let client = 0; client < 4; client++) {
        const first = await edge.ask('http://id.example/by-cookie');
        const [cookie = ''] = first.headers['set-cookie']?.[0]?.split(';') ?? [];
        t.match(cookie, /^shoal_by_cookie=./);
        t.same(await edge.shares('http://id.example/by-cookie', 4, { headers: { cookie } }), {
          [JSON.parse(first.body).by]: 4,
        });
      }
      t.same(Object.values(await edge.shares('http://id.example/by-address', 6)), [6]);
      t.same(await edge.shares('http://id.example/free', 6), { one: 3, two: 3 });
      t.notOk((await edge.ask('http://id.example/free')).headers['set-cookie']);
    });

    await t.test('each site has its own certificate, for WebSockets and gRPC too', async (t) => {
      await grpcBackend(t, outside, 18404);
      const rpc = { servers: [{ address: `${outside}:18404` }] };
      const chat = { path: '/chat', backend: 'old', rewrite: '/ws' };
      const sites = [
        { hosts: ['a.example'], tls: certificateFile(t, 'a.example'), backend: 'old' },
        { hosts: ['*.b.example'], tls: certificateFile(t, 'b.example'), tlsRedirect: false, backend: 'old' },
        { hosts: ['plain.example'], backend: 'web', routes: [chat] },
        { hosts: [edge.address], backend: 'rpc' },
      ];
      await edge.apply({ backends: { ...backends, rpc }, sites });
      t.equal(await certificateFor(edge.address, 'a.example'), 'a.example');
      t.equal(await certificateFor(edge.address, 'x.b.example'), 'b.example');
      t.equal(await certificateFor(edge.address, 'other.example'), 'a.example', 'the first is the default');
      t.match(await edge.received('https://a.example/'), { headers: { 'x-forwarded-proto': 'https' } });
      t.match(await edge.ask('http://a.example/x?y'), {
        status: 308,
        headers: { location: 'https://a.example:8443/x?y' },
      });
      t.match(await edge.ask('http://a.example/.shoal/health'), { status: 200 });
      t.equal(await by('http://x.b.example/'), 'outside');
      t.match(await by('http://plain.example/'), /one|two/, 'no redirect without a certificate');
      t.match(await edge.ask('https://other.example/'), { status: 404 });
      const upgrade =
        'GET /chat/1 HTTP/1.1\r\nHost: plain.example\r\nConnection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n';
      t.match(await exchange(edge.connect(8080), upgrade, /\/1\n$/), /^HTTP\/1.1 101 .*outside \/ws\/1\n$/s);
      t.match(await callGrpc(`https://${edge.address}:8443`, '/shop.Cart/Get'), {
        status: 200,
        grpcStatus: '0',
      });

      await edge.apply({
        backends: { ...backends, rpc },
        sites,
        tlsCertificate: certificateFile(t, 'all.example'),
      });
      t.equal(await certificateFor(edge.address, 'plain.example'), 'all.example');
      t.equal(await certificateFor(edge.address, 'x.b.example'), 'b.example');
      t.match(await edge.ask('http://plain.example/'), { status: 308 });
    });

    await t.test('a backend with TLS is verified', async (t) => {
      const [own, client] = [certificateFile(t, 'api.example'), certificateFile(t, 'client')];
      const [pem, ca] = [readFileSync(own), readFileSync(client)];
      await application(t, 'secure', [outside, 18443], { cert: pem, key: pem, ca, requestCert: true });
      const servers = [{ address: `${outside}:18443` }];
      const tls = { serverName: 'api.example', ca: own, clientCertificate: client };
      const secure = {
        good: { servers, tls, hostHeader: 'api.example' },
        name: { servers, tls: { ...tls, serverName: 'other.example' } },
        issuer: { servers, tls: { ...tls, ca: client } },
      };
      const sites = Object.keys(secure).map((backend) => ({ hosts: [`${backend}.example`], backend }));
      await edge.apply({ backends: secure, sites, tries: 1 });
      t.match(await edge.received('http://good.example/'), {
        by: 'secure',
        headers: { host: /^api\.example$/, 'x-forwarded-host': 'good.example', 'x-real-ip': '127.0.0.1' },
      });
      t.match(String((await edge.ask('http://name.example/')).status), /50[23]/);
      t.match(String((await edge.ask('http://issuer.example/')).status), /50[23]/);

      rmSync(own);
      await edge.apply({ backends, sites: [{ hosts: ['good.example'], backend: 'old' }], tries: 2 });
      t.equal(
        await by('http://good.example/'),
        'outside',
        'a change can replace a backend whose files are gone',
      );
    });

    await t.test("the license's limit counts the requests of all sites", async (t) => {
      edge.host.lease = { tier: 'free', limits: { requestsPerSecond: 1 } };
      t.teardown(() => {
        edge.host.lease = { tier: 'enterprise', limits: {} };
      });
      await edge.apply({ backends, sites: [{ hosts: ['a.example'], backend: 'old' }] });
      const replies = await Promise.all(Array.from({ length: 30 }, () => edge.ask('http://a.example/')));
      t.match(
        replies.find(({ status }) => status !== 200),
        { status: 429, body: /by the license's tier free/ },
      );
    });

    if (balancer !== 'nginx-lb') return;
    await t.test('a mirror gets copies of the chosen methods', async (t) => {
      const mirrored = {
        ...backends,
        reads: { ...backends.old, mirror: { backend: 'web-next' } },
        writes: { ...backends.old, mirror: { backend: 'web-next', methods: ['POST'] } },
        some: { ...backends.old, mirror: { backend: 'web-next', percent: 25 } },
        lost: { ...backends.old, mirror: { backend: 'nobody' } },
      };
      const routes = ['reads', 'writes', 'some', 'lost'].map((backend) => ({ path: `/${backend}`, backend }));
      const rewritten = { path: '/reads/old', backend: 'reads', rewrite: '/new' };
      await edge.apply({
        backends: mirrored,
        sites: [{ hosts: ['m.example'], routes: [rewritten, ...routes] }],
      });
      toCanary.length = 0;
      const post = { method: 'POST', body: 'data' };
      for (const [path, options] of [
        ['/reads', post],
        ['/lost'],
        ['/reads?a%0d'],
        ['/reads/old/x?y'],
        ['/writes', post],
      ] as const)
        t.equal((await edge.received(`http://m.example${path}`, options)).by, 'outside');
      await until('the copies', () => toCanary.length >= 3);
      t.same(toCanary.map(({ method, url, body }) => `${method} ${url} ${body}`).sort(), [
        'GET /new/x?y ',
        'GET /reads?a%0d ',
        'POST /writes data',
      ]);
      toCanary.length = 0;
      await edge.shares('http://m.example/some', 200);
      t.ok(toCanary.length > 15 && toCanary.length < 90, `${toCanary.length} of 200 for 25 %`);
    });
  });
}
