import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer, type ServerHttp2Stream } from 'node:http2';
import { join } from 'node:path';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { ask } from '../../testing/backend.test.support.js';
import { startHost } from '../../testing/harness.test.support.js';
import { oneService } from '../../testing/one-service.test.support.js';
import { dataDirectory, serving } from '../balancers.test.support.js';
import { application, certificateFile, Edge, listen, type Received } from './edge.test.support.js';

// The operator's extraConfig and Shoal's own settings both hold, with the real programs.

const skip = needs('nginx', 'openssl');
const claims = { host: 'shop.example', 'x-forwarded-for': '192.0.2.7', 'x-real-ip': '192.0.2.7' };
const truth = { host: 'shop.example', 'x-forwarded-for': '127.0.0.1', 'x-real-ip': '127.0.0.1' };

for (const [index, blueprint] of ['nginx', 'nginx-lb'].entries()) {
  t.test(blueprint, { skip }, async (t) => {
    const [address, behind] = [`127.57.${index}.1`, `127.57.${index}.2`];
    await application(t, 'app', [behind, 18400]);
    const dataDir = dataDirectory(t);
    const host = await startHost(t, { dataDir, address, members: [serving('app', behind, 'app:h')] });
    const own =
      blueprint === 'nginx' ? { upstreams: [`${behind}:18400`] } : { service: 'app', backendPort: 18400 };
    let revision = 0;
    const apply = async (extraConfig: string, more: Params = {}) => {
      const params = {
        ...own,
        listenOn: 'node',
        listenPort: 8080,
        workerProcesses: '1',
        extraConfig,
        ...more,
      };
      revision += 1;
      const { failure } = await host.converge(oneService('web', blueprint, revision, params));
      if (failure !== null) throw new Error(failure?.message);
    };
    const get = (path: string) => ask(`http://${address}:8080${path}`, { headers: claims });
    const received = async (path: string) => (JSON.parse((await get(path)).body) as Received).headers;

    await t.test("a header is added to Shoal's, or replaces the one with its name", async (t) => {
      await apply(`
        # Don't { proxy_set_header X-Real-IP a;
        proxy_set_header X-Tenant "a;b } #c\\" '";
        proxy_set_header\t  "x-forwarded-PROTO"
          https; set $a \${host}b;
        location /own { proxy_set_header X-Forwarded-For fixed; proxy_pass http://${behind}:18400;
          location ~ "^/own/x{2}" { proxy_set_header X-Inner 'y}'; proxy_pass http://${behind}:18400; }
        } # the end`);
      t.has(await received('/'), { ...truth, 'x-tenant': `a;b } #c" '`, 'x-forwarded-proto': 'https' });
      t.has(await received('/own'), { ...truth, 'x-forwarded-for': 'fixed' });
      t.has(await received('/own/xx'), { ...truth, 'x-inner': 'y}' });
    });

    await t.test('so is a header in an included file', async (t) => {
      writeFileSync(join(dataDir, 'tenant.conf'), 'proxy_set_header X-Tenant blue;');
      await apply(`include ${join(dataDir, 'tenant.conf')};`);
      t.has(await received('/'), { ...truth, 'x-tenant': 'blue' });
    });

    await t.test("another trusted proxy and another log don't replace Shoal's", async (t) => {
      const extra = `set_real_ip_from 192.0.2.99; access_log ${join(dataDir, 'own.log')};`;
      await apply(extra, { trustedProxies: ['127.0.0.1'] });
      t.has(await received('/logged'), { 'x-real-ip': '192.0.2.7' });
      for (const log of ['own.log', 'services/web/access.log'])
        await until(`a line in ${log}`, () => readFileSync(join(dataDir, log), 'utf8').includes('/logged'));
    });

    await t.test("a refusal by the license's limit has the added headers", async (t) => {
      host.lease = { tier: 'free', limits: { requestsPerSecond: 1 } };
      await apply('add_header X-Frame-Options DENY always;');
      const refused = await until('a refusal', async () => {
        const reply = await get('/');
        return reply.status === 429 && reply;
      });
      t.has(refused, { headers: { 'x-frame-options': 'DENY', 'retry-after': '1' } });
    });
  });
}

t.test('sites and paths of nginx-lb', { skip }, async (t) => {
  const behind = '127.57.2.2';
  await application(t, 'app', [behind, 18400]);
  const grpc = createServer().on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.respond({ ':status': 200, 'x-received': JSON.stringify(headers) }, { endStream: true });
  });
  await listen(t, grpc, behind, 18401);
  const edge = await Edge.start(t, 'nginx-lb', '127.57.2.1', [serving('app', behind, 'app:h')]);
  const app = { service: 'app', port: 18400 };
  const backends = {
    app,
    named: { ...app, hostHeader: 'inner.example', sticky: 'cookie' },
    grpc: { service: 'app', port: 18401 },
    nobody: { service: 'absent', port: 1 },
  };
  const routes = Object.keys(backends).map((backend) => ({ path: `/${backend}`, backend }));
  const site = { hosts: ['shop.example'], routes, backend: 'app', tlsRedirect: false };
  const sites = [{ ...site, tls: certificateFile(t, 'shop') }];
  const apply = (extraConfig: string) =>
    edge.apply({ ...app, paths: [{ path: '/path', ...app }], backends, sites, extraConfig });

  await t.test('every backend gets the headers of both, and so does every answer', async (t) => {
    await apply(
      'proxy_set_header X-Tenant blue; grpc_set_header X-Tenant green; add_header X-Frame-Options DENY always;',
    );
    const sent = async (path: string) =>
      (await edge.received(`http://shop.example${path}`, { headers: claims })).headers;
    t.has(await sent('/app'), { ...truth, 'x-tenant': 'blue' });
    t.has(await sent('/named'), { ...truth, 'x-tenant': 'blue', host: 'inner.example' });
    t.match((await edge.ask('http://shop.example/named')).headers, {
      'x-frame-options': 'DENY',
      'set-cookie': [/^shoal_named=/],
    });
    t.has(await edge.ask('http://shop.example/nobody'), {
      status: 503,
      headers: { 'x-frame-options': 'DENY', 'retry-after': '5' },
    });

    const client = connect(`https://${edge.address}:8443`, { rejectUnauthorized: false });
    t.teardown(() => client.destroy());
    const call = { ':path': '/grpc', ':authority': 'shop.example', 'content-type': 'application/grpc' };
    const [answer] = await once(client.request({ ...call, 'x-forwarded-for': '192.0.2.7' }), 'response');
    t.has(JSON.parse(answer['x-received']), { 'x-tenant': 'green', 'x-forwarded-for': '127.0.0.1' });
  });

  await t.test('rules hold against routes and paths', async (t) => {
    const statuses = (...urls: string[]) =>
      Promise.all(urls.map(async (url) => (await edge.ask(`http://${url}`)).status));
    await apply('location ~ /[.]git { deny all; } location ^~ /app/admin { deny all; }');
    t.same(
      await statuses('shop.example/app/.git', 'other/path/.git', 'shop.example/app/admin'),
      [403, 403, 403],
    );
    t.same(await statuses('shop.example/app/a', 'other/path/a'), [200, 200]);
    await apply('allow 192.0.2.0/24; deny all;');
    t.same(await statuses('shop.example/app', 'shop.example/', 'other/path', 'other/'), [403, 403, 403, 403]);
  });
});

t.test(
  'rules of haproxy hold against routes, and its headers stay',
  { skip: needs('haproxy') },
  async (t) => {
    await application(t, 'app', ['127.57.3.2', 18400]);
    const edge = await Edge.start(t, 'haproxy', '127.57.3.1');
    await edge.apply({
      backends: { app: { servers: [{ address: '127.57.3.2:18400' }] } },
      sites: [
        {
          hosts: ['shop.example'],
          routes: [{ path: '/admin', backend: 'app', rewrite: '/' }],
          backend: 'app',
        },
      ],
      extraConfig: 'http-request set-header X-Tenant blue\nhttp-request deny if { path_beg /admin }',
    });
    t.has((await edge.received('http://shop.example/', { headers: claims })).headers, {
      ...truth,
      'x-tenant': 'blue',
    });
    t.equal((await edge.ask('http://shop.example/admin')).status, 403);
  },
);
