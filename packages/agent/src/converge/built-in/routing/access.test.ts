import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import type { TestCase } from '../../testing/harness.test.support.js';
import { balancers, dataDirectory, programs, serving } from '../balancers.test.support.js';
import { application, certificateFile, Edge } from './edge.test.support.js';

// Addresses, passwords and client certificates, on both load balancers.

const basic = (user: string, password: string) => ({
  authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
});

/** A new CA, and a function that makes a client's certificate and key. */
function authority(t: TestCase, name: string) {
  const directory = dataDirectory(t);
  const make = (file: string, subject: string, ...more: string[]) => {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', `${file}.key`];
    const args = ['req', '-x509', ...key, '-out', file, '-subj', subject, ...more];
    execFileSync('openssl', args, { cwd: directory, stdio: 'ignore' });
    const read = (path: string) => readFileSync(join(directory, path), 'utf8');
    return { cert: read(file), key: read(`${file}.key`) };
  };
  return {
    path: join(directory, 'ca'),
    text: make('ca', `/CN=${name}`).cert,
    issue: (subject: string) => make('client', subject, '-CA', 'ca', '-CAkey', 'ca.key'),
  };
}

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer], 'openssl') }, async (t) => {
    const address = `127.51.${22 + index}.1`;
    const arrived = await application(t, 'app', [address, 18400]);
    const edge = await Edge.start(t, balancer, `127.51.${22 + index}.9`, [serving('one', address, 'web:h')]);
    const backends = { app: { service: 'web', port: 18400 } };
    const site = (name: string, rules: Params, ...routes: Params[]): Params => ({
      hosts: [name],
      backend: 'app',
      ...rules,
      routes: routes.map((route) => ({ ...(route['redirect'] ? {} : { backend: 'app' }), ...route })),
    });
    const status = async (url: string, options: Parameters<Edge['ask']>[1] = {}) =>
      (await edge.ask(url, options)).status;

    await t.test('address lists decide by the client, also behind a proxy', async (t) => {
      const many = Array.from({ length: 120 }, (_none, last) => `10.1.0.${last}`);
      const sites = [
        site(
          'a.example',
          { allow: [...many, '127.0.1.0/24', '2001:db8::/32'], deny: ['127.0.1.7'] },
          { path: '/open', public: true },
          { path: '/partner', allow: ['127.0.2.1', '127.0.1.7', '127.0.1.8'], deny: ['127.0.1.8/31'] },
          { path: '/moved', redirect: '/new' },
        ),
      ];
      await edge.apply({ backends, sites, trustedProxies: ['127.0.9.9'] });
      const from = (localAddress: string, headers = {}) =>
        Promise.all(
          ['/', '/open/x', '/partner', '/moved'].map((path) =>
            status(`http://a.example${path}`, { localAddress, headers }),
          ),
        );
      t.same(await from('127.0.1.1'), [200, 200, 403, 302]);
      t.same(await from('127.0.2.1'), [403, 200, 200, 403]);
      t.same(await from('127.0.1.7'), [403, 403, 403, 403], 'deny wins, and holds for each route');
      t.same(await from('127.0.1.8'), [200, 200, 403, 302]);
      t.same(await from('127.0.3.1', { 'x-forwarded-for': '127.0.1.1' }), [403, 200, 403, 403]);
      t.same(await from('127.0.9.9', { 'x-forwarded-for': '10.1.0.119' }), [200, 200, 403, 302]);
      t.same(await from('127.0.9.9', { 'x-forwarded-for': '2001:db8::1' }), [200, 200, 403, 302]);
      t.same(await from('127.0.9.9', { 'x-forwarded-for': '127.0.1.1, 192.0.2.1' }), [403, 200, 403, 403]);
    });

    await t.test('a password names the user, and stays with the load balancer', async (t) => {
      const odd = `ü "'$x\\ #:%[src];`;
      const sites = [
        site(
          'a.example',
          { passwords: { ann: 'first', 'b@c.example': odd } },
          { path: '/ops', passwords: { ops: 'second' } },
          { path: '/open', public: true },
        ),
        site('b.example', {}, { path: '/app', rewrite: '/' }),
      ];
      await edge.apply({ backends, sites });
      t.match(await edge.ask('http://a.example/'), {
        status: 401,
        headers: { 'www-authenticate': /^Basic realm=/ },
      });
      const own = {
        'x-forwarded-user': 'root',
        x_forwarded_user: 'root',
        'x-forwarded-groups': 'admins',
        'x-original-url': '/ops',
      };
      const named = async (url: string, headers = {}) => {
        const received = await edge.received(url, { headers: { ...own, ...headers } });
        return Object.entries(received.headers).filter(([name]) =>
          /user|groups|url|authorization/.test(name),
        );
      };
      t.same(await named('http://a.example/', basic('b@c.example', odd)), [
        ['x-forwarded-user', 'b@c.example'],
      ]);
      t.same(await named('http://a.example/ops', basic('ops', 'second')), [['x-forwarded-user', 'ops']]);
      t.same(await named('http://a.example/open'), []);
      t.same(await named('http://b.example/app'), []);
      const token = basic('ann', 'first').authorization.slice(6);
      t.equal(await status('http://a.example/', { headers: { authorization: `basic  ${token}` } }), 200);
      for (const authorization of [
        basic('ann', 'First').authorization,
        basic('ops', 'second').authorization,
        `Basic ${token.toLowerCase()}`,
        `Bearer ${token}`,
        token,
        'Basic',
      ])
        t.equal(await status('http://a.example/', { headers: { authorization } }), 401, authorization);
      t.equal(await status('http://a.example/ops', { headers: basic('ann', 'first') }), 401);
      // The second header is the key of ann's password in HAProxy's private map.
      const twice = { authorization: ['Basic x', `0_2:${token}`] } as unknown as Record<string, string>;
      t.match(await status('http://a.example/ops', { headers: twice }), /^40[01]$/);

      await edge.apply({ backends, sites: [site('a.example', { passwords: { ann: 'changed' } })] });
      await edge.answers(401, 'http://a.example/', { headers: basic('ann', 'first') });
      t.equal(await status('http://a.example/', { headers: basic('ann', 'changed') }), 200);
    });

    await t.test('wrong passwords count against the limits', async (t) => {
      const protection = { mode: 'enforce', client: { requestsPerSecond: 1, burst: 3 } };
      await edge.apply({ backends, protection, sites: [site('a.example', { passwords: { ann: 'first' } })] });
      const options = { headers: basic('ann', 'guess'), localAddress: '127.0.4.1' };
      const answers = await Promise.all(
        Array.from({ length: 30 }, () => status('http://a.example/', options)),
      );
      t.same([...new Set(answers)].sort(), [401, 429]);
    });

    await t.test('another spelling passes no rule', async (t) => {
      const closed = { allow: ['192.0.2.1'] };
      const sites = [
        site(
          'a.example',
          {},
          { path: '/admin/v1.0', ...closed },
          { path: '/metrics', exact: true, ...closed },
        ),
        site('b.example', closed, { path: '/open', public: true }, { path: '/', exact: true, public: true }),
      ];
      await edge.apply({ backends, sites, service: 'web', port: 18400 });
      arrived.length = 0;
      const spellings = String.raw`/Admin/V1.0 //admin/v1.0 /admin//v1.0/x /%61dmin/v1.0 /%2561dmin/v1.0 /admin%2fv1.0 /admin%252Fv1.0
        /admin\v1.0 /admin;a/v1.0;b/x /admin./v1.0%20 /;a/admin/v1.0 /%20/admin/v1.0 /.../admin/v1.0 /admin/%09;a/v1.0
        /admin/v1.0%3f /x/../admin/v1.0 /x/..;/admin/v1.0 /x\..\admin\v1.0
        /x/%252e%252e/admin/v1.0 /admin/v1.0/../../x /admin/v1.0#x //x/admin/v1.0 /%252fadmin/%252f%255cv1.0 /metrics/ /%2F;/metrics /%3bx%2fmetrics /metrics;a /METRICS`;
      for (const path of spellings.split(/\s+/)) t.equal(await status(`http://a.example${path}`), 400, path);
      for (const path of ['/open/../x', '/open/%2e%2e;/x', '/%6fpen', '/open%2fx', '//open', '//'])
        t.equal(await status(`http://b.example${path}`), 400, path);
      for (const host of ['B.example', 'b.example.', 'b.EXAMPLE.:81', 'b.example:'])
        t.equal(await status(`http://${host}/x`), 403, host);
      for (const host of [
        'b.example..',
        '.b.example',
        'b.example,c.example',
        'b.example:x',
        'c.example:1@b.example',
      ])
        t.equal(await status(`http://${host}/x`), 400, host);
      for (const target of ['http://c.example/x', 'admin', '*x'])
        t.match(
          await edge.exchange(`GET ${target} HTTP/1.0\r\nHost: b.example\r\n\r\n`),
          /^HTTP\S+ 400/,
          target,
        );
      t.same(arrived, []);
      for (const path of [
        '/administrator',
        '/admin/v1x0',
        '/x/admin/v1.0',
        '/a%2Fb//c;d',
        '/.well-known/x',
        '/..a',
        '/?to=/../x',
        '/metrics/x',
      ])
        t.equal((await edge.received(`http://a.example${path}`)).url, path);
      for (const path of ['/', '/?x', '/open/a%2Fb'])
        t.equal(await status(`http://b.example${path}`), 200, path);
    });

    await t.test("a client's certificate counts for its virtual host's CA and names", async (t) => {
      const [staff, partners, stranger] = [
        authority(t, 'staff'),
        authority(t, 'partners'),
        authority(t, 'staff'),
      ];
      const sites = [
        site(
          'a.example',
          { clientCertificates: ['*'] },
          { path: '/ann', clientCertificates: ['Ann B.'] },
          { path: '/open', public: true },
        ),
        site('b.example', {
          clientCertificates: ['*'],
          clientCa: partners.path,
          tls: certificateFile(t, 'b.example'),
        }),
      ];
      const tlsCertificate = certificateFile(t, 'a.example');
      await edge.apply({ backends, sites, clientCa: staff.text, tlsCertificate, tlsRedirect: false });
      const answers = (client: object) =>
        Promise.all(
          ['a.example/', 'a.example/ann', 'a.example/open', 'b.example/'].map((url) =>
            status(`https://${url}`, client),
          ),
        );
      const ann = staff.issue('/O=Shop/CN=Ann B.');
      t.same(await answers({}), [403, 403, 200, 403]);
      t.same(await answers(ann), [200, 200, 200, 403]);
      t.same(await answers(staff.issue('/CN=Bob/O=x,CN=Ann B.')), [200, 403, 200, 403]);
      t.same(await answers(partners.issue('/CN=Ann B.')), [403, 403, 200, 200]);
      t.same((await answers(stranger.issue('/CN=Ann B.'))).slice(0, 2), [403, 403]);
      t.equal((await edge.received('https://a.example/', ann)).headers['x-forwarded-user'], 'Ann B.');
      t.equal(await status('https://b.example/', { ...ann, servername: 'a.example' }), 421);
      t.equal(await status('https://b.example/', { ...ann, servername: '' }), 403);
      t.equal(await status('http://a.example/'), 403);
      const missing = join(dataDirectory(t), 'missing.pem');
      await t.rejects(edge.apply({ backends, sites, clientCa: missing, tlsCertificate }), /missing\.pem/);
    });
  });
}
