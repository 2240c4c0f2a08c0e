import {
  builtinBlueprintsDir,
  compileManifest,
  loadBlueprints,
  type Params,
  type Spec,
  withImplied,
} from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { member } from '../../testing/harness.test.support.js';
import { balancers, fewer, programs, serving, setMembers } from '../balancers.test.support.js';
import { application, Edge } from './edge.test.support.js';

// What Keycloak's adminNetworks imply, on both load balancers. The application in its place accepts every path.

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const closed = [
  ...['/admin', '/admin/', '/admin/realms?x=1', '/admin/staff/console/', '/realms/master'],
  ...[
    '/realms/master/protocol/openid-connect/token',
    '/.well-known/oauth-authorization-server/realms/master',
  ],
];
const open = [
  ...['/realms/staff/protocol/openid-connect/auth?redirect_uri=/admin/../x', '/realms/staff/account/'],
  ...[
    '/realms/master-2',
    '/realms/admin',
    '/realms/a%20b',
    '/resources/x/admin/keycloak.v2/a.js',
    '/administer',
  ],
  '/.well-known/oauth-authorization-server/realms/staff',
];
const spellings = [
  ...[
    '//admin',
    '/%61dmin',
    '/%2561dmin',
    '/Admin',
    '/admin;x/realms',
    '/;x/admin',
    '/./admin',
    '/admin%2frealms',
  ],
  ...['/resources/../admin', '/resources/%2e%2e/admin', '/resources/..;/admin', '/realms/staff/../master'],
  ...['/realms/master;x', '/realms;x/master', '/realms/%6daster', '/realms//master', '/realms/;x/master'],
  '/.well-known/oauth-authorization-server;x/realms/master',
];

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer]) }, async (t) => {
    const [address, own] = [`127.115.${2 + index}.1`, `127.115.${2 + index}.9`];
    const arrived = await application(t, 'keycloak', [address, 18400]);
    await application(t, 'shop', [address, 18401]);
    const keycloak = serving('one', address, 'id:h');
    const edge = await Edge.start(t, balancer, own, [keycloak]);
    const proxy = '127.115.9.9';
    let revision = 0;

    async function apply(site: Params, more: Params = {}): Promise<void> {
      revision += 1;
      const params = {
        ...{ listenOn: 'node', listenPort: 8080, trustedProxies: [proxy], ...fewer[balancer] },
        backends: {
          id: { service: 'id', port: 18400 },
          shop: { servers: [{ address: `${address}:18401` }] },
        },
        sites: [
          { hosts: ['id.example'], ...site },
          { hosts: [`revision-${revision}.example`], backend: 'shop' },
        ],
      };
      const services = {
        lb: { blueprint: balancer, nodes: ['lb'], params },
        id: { blueprint: 'keycloak', nodes: ['one'], params: { publicUrl: 'https://id.example', ...more } },
      };
      const spec = withImplied({ cluster: 'test', services } as Spec, blueprints);
      const node = { name: 'lb', site: 'here' };
      const manifest = compileManifest({ spec, blueprints, clusterId: 'test', node, revision });
      const quick = { interval: '100ms', healthyFor: '100ms' };
      const { failedHash, failure } = await edge.host.converge({
        ...manifest,
        services: manifest.services.map((one) => ({
          ...one,
          health: one.health && { ...one.health, ...quick },
        })),
      });
      if (failedHash !== '') throw new Error(`${failure?.message}\n${failure?.output}`);
      await edge.answers(200, `http://revision-${revision}.example/admin`);
    }

    /** A client on loopback connects itself; any other comes through the trusted proxy. */
    const from = (client: string, headers = {}) =>
      client.startsWith('127.')
        ? { localAddress: client, headers }
        : { localAddress: proxy, headers: { 'x-forwarded-for': client, ...headers } };
    async function statuses(client: string, paths: readonly string[], headers = {}): Promise<number[]> {
      const found = [];
      for (const path of paths)
        found.push((await edge.ask(`http://id.example${path}`, from(client, headers))).status);
      return found;
    }
    const all = (paths: readonly string[], status: number) => paths.map(() => status);

    await t.test('without a list, only private addresses administer, and everyone logs in', async (t) => {
      await apply({ backend: 'id' });
      for (const client of ['198.51.100.7', '2001:db8::7', '10.0.0.7, 198.51.100.7']) {
        t.same(await statuses(client, closed), all(closed, 403), client);
        t.same(await statuses(client, open), all(open, 200), client);
      }
      for (const client of ['10.0.0.7', '172.31.0.7', '192.168.0.7', 'fd00::7', '127.115.8.1'])
        t.same(await statuses(client, closed), all(closed, 200), client);
    });

    await t.test('no other spelling reaches it', async (t) => {
      arrived.length = 0;
      t.same(await statuses('198.51.100.7', spellings), all(spellings, 400));
      t.same(arrived, []);
    });

    await t.test('a list replaces the default, and a client has no say in its address', async (t) => {
      await apply({ backend: 'id' }, { adminNetworks: ['198.51.100.0/24', '2001:db8::/32'] });
      for (const client of ['198.51.100.7', '2001:db8::7'])
        t.same(await statuses(client, closed), all(closed, 200));
      t.same(await statuses('10.0.0.7', closed), all(closed, 403));
      t.same(await statuses('127.115.8.1', ['/admin'], { 'x-forwarded-for': '198.51.100.7' }), [403]);
    });

    await t.test('the nodes are admitted, also one that joins later', async (t) => {
      await apply({ backend: 'id' }, { adminNetworks: ['nodes'] });
      t.same(
        [await statuses(address, ['/admin']), await statuses('127.115.8.2', ['/admin'])],
        [[200], [403]],
      );
      await setMembers(edge.host, [keycloak, member('two', '127.115.8.2')], own);
      await t.resolves(edge.answers(200, 'http://id.example/admin', from('127.115.8.2')));
    });

    await t.test("the virtual host's own routes and rules stay in force", async (t) => {
      const routes = [
        { path: '/admin/shop', backend: 'shop' },
        { path: '/auth', backend: 'id', rewrite: '/' },
        { path: '/console', backend: 'id', rewrite: '/admin/master/console' },
        { path: '/realms', backend: 'id', public: true },
        { headers: { 'x-canary': 'yes' }, split: { id: 100, shop: 0 } },
      ];
      const site = { backend: 'id', allow: ['10.1.0.0/16', '198.51.100.0/24'], deny: ['10.1.0.9'], routes };
      await apply(site);
      const paths = ['/admin', '/auth/admin', '/auth/realms/master', '/console', '/realms/master'];
      const others = ['/admin/shop', '/auth/realms/staff', '/realms/staff'];
      for (const headers of [{}, { 'x-canary': 'yes' }]) {
        t.same(await statuses('198.51.100.7', paths, headers), all(paths, 403));
        t.same(await statuses('198.51.100.7', others, headers), all(others, 200));
        t.same(await statuses('10.1.0.7', paths, headers), all(paths, 200));
      }
      t.same(
        await statuses('10.2.0.7', paths),
        [403, 403, 403, 403, 200],
        'allow applies, except to a public route',
      );
      t.same(await statuses('10.1.0.9', paths), all(paths, 403), 'deny applies');
      t.match(await edge.received('http://id.example/auth/admin/realms?a=1', from('10.1.0.7')), {
        by: 'keycloak',
        url: /^\/admin\/realms\?a=1$/,
      });
      await apply({ backend: 'id', passwords: { ann: 'secret' } });
      t.same(
        [await statuses('10.1.0.7', ['/admin']), await statuses('198.51.100.7', ['/admin'])],
        [[401], [403]],
      );
    });
  });
}
