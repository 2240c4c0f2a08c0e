import type { IncomingHttpHeaders } from 'node:http';
import { createServer } from 'node:http';
import type { Manifest, NodeSelector, Params } from '@shoal/common';
import { builtinBlueprintsDir, compileManifest, loadBlueprints } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { t } from 'tap';
import { ask } from '../testing/backend.test.support.js';
import { startHost, type TestCase } from '../testing/harness.test.support.js';
import { certificate, dataDirectory, serving } from './balancers.test.support.js';

// What applications are told of the client, behind one proxy or several, with the real programs.

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const skip = needs('haproxy', 'nginx');

interface Service {
  readonly blueprint: string;
  readonly node: string;
  readonly params: Params;
}

/** An application that answers with the headers it got. */
async function application(t: TestCase, address: string, port: number): Promise<void> {
  const server = createServer((request, response) => response.end(JSON.stringify(request.headers)));
  await new Promise<void>((resolve) => server.listen(port, address, resolve));
  t.teardown(() => server.close());
}

async function headers(url: string, sent: Record<string, string> = {}): Promise<IncomingHttpHeaders> {
  const reply = await ask(url, { headers: { Host: 'shop.example', ...sent } });
  if (reply.status !== 200) throw new Error(`${reply.status} ${reply.body}`);
  return JSON.parse(reply.body) as IncomingHttpHeaders;
}

/** The manifest of one node of a cluster with these services. */
function manifestFor(node: string, services: Readonly<Record<string, Service>>): Manifest {
  const all = Object.entries(services).map(([name, { blueprint, node, params }]) => {
    const nodes: NodeSelector = [node];
    return [name, { blueprint, nodes, params: { listenOn: 'node', ...params } }] as const;
  });
  const manifest = compileManifest({
    spec: { cluster: 'test', services: Object.fromEntries(all) },
    blueprints,
    clusterId: 'test',
    node: { name: node, site: 'here' },
    revision: 1,
  });
  const quick = { interval: '100ms', healthyFor: '100ms' };
  return {
    ...manifest,
    services: manifest.services.map((one) => ({ ...one, health: one.health && { ...one.health, ...quick } })),
  };
}

const small: Readonly<Record<string, Params>> = {
  haproxy: { threads: 1, maxConnections: 100 },
  'nginx-lb': { workerProcesses: '1' },
  nginx: { workerProcesses: '1' },
};

/** Starts each service on the node of its name, at the address that `addresses` says. */
async function cluster(
  t: TestCase,
  addresses: Readonly<Record<string, string>>,
  services: Readonly<Record<string, Service>>,
): Promise<void> {
  const members = Object.entries(addresses).map(([name, address]) => {
    const own = Object.entries(services).filter(([, { node }]) => node === name);
    return serving(name, address, ['app:h', ...own.map(([service]) => `${service}:h`)].join(','));
  });
  for (const [name, address] of Object.entries(addresses)) {
    const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
    const report = await host.converge(manifestFor(name, services));
    if (report.failedHash !== '') throw new Error(JSON.stringify(report.failure));
  }
}

const claims = {
  'X-Forwarded-For': '192.0.2.7',
  'X-Forwarded-Proto': 'https',
  'X-Forwarded-Host': 'other.example',
  'X-Forwarded-Port': '444',
  'X-Real-IP': '192.0.2.7',
};

const identity = {
  'x-forwarded-user': 'root',
  'x-forwarded-email': 'root@shop.example',
  'x-forwarded-groups': 'admins',
  'x-original-url': '/admin',
  'x-rewrite-url': '/admin',
};
/** Some servers read an underscore as a hyphen. */
const misspelled = { X_Forwarded_User: 'root', 'X-Forwarded_For': '192.0.2.7', X_Real_IP: '192.0.2.7' };

/** Those of the headers that reach the application. */
async function passed(url: string, sent: Record<string, string>): Promise<IncomingHttpHeaders> {
  const names = Object.keys(sent).map((name) => name.toLowerCase());
  const received = Object.entries(await headers(url, sent));
  return Object.fromEntries(received.filter(([name]) => names.includes(name)));
}

for (const [index, blueprint] of ['haproxy', 'nginx-lb', 'nginx'].entries()) {
  const own = `127.43.${index}.2`;
  const params =
    blueprint === 'nginx'
      ? { port: 8080, upstreams: ['127.43.2.2:8301'] }
      : { service: 'app', port: 8301, listenPort: 8080 };

  t.test(`${blueprint} replaces what a client says of itself`, { skip }, async (t) => {
    await application(t, own, 8301);
    await cluster(
      t,
      { one: own },
      { lb: { blueprint, node: 'one', params: { ...small[blueprint], ...params } } },
    );
    const truth = {
      'x-forwarded-for': '127.0.0.1',
      'x-real-ip': '127.0.0.1',
      'x-forwarded-proto': 'http',
      'x-forwarded-host': 'shop.example',
      'x-forwarded-port': '80',
    };
    t.match(await headers(`http://${own}:8080/`), truth);
    t.match(await headers(`http://${own}:8080/`, claims), truth);
    t.match(await headers(`http://${own}:8080/`, { Host: 'shop.example:8080' }), {
      'x-forwarded-port': '8080',
    });
    t.strictSame(await passed(`http://${own}:8080/`, { ...identity, ...misspelled }), {});
  });

  t.test(`${blueprint} keeps what a trusted proxy says`, { skip }, async (t) => {
    await application(t, own, 8301);
    const trustedProxies = ['127.0.0.0/16', '10.1.0.0/16', 'fd00::/8'];
    await cluster(
      t,
      { one: own },
      { lb: { blueprint, node: 'one', params: { ...small[blueprint], ...params, trustedProxies } } },
    );
    const url = `http://${own}:8080/`;
    t.match(
      await headers(url, { ...claims, 'X-Forwarded-For': '192.0.2.66, 192.0.2.7, 10.1.0.4, fd00::1' }),
      {
        'x-forwarded-for': '192.0.2.66, 192.0.2.7, 10.1.0.4, fd00::1, 127.0.0.1',
        'x-real-ip': '192.0.2.7',
        'x-forwarded-proto': 'https',
        'x-forwarded-host': 'other.example',
        'x-forwarded-port': '444',
      },
    );
    t.match(
      await headers(url, { 'X-Forwarded-Proto': 'https' }),
      { 'x-forwarded-for': '127.0.0.1', 'x-forwarded-proto': 'https', 'x-forwarded-port': '443' },
      'a proxy that says only the scheme',
    );
    t.strictSame(await passed(url, identity), {}, "a CDN passes on its clients' headers");
  });

  t.test(
    `with trustUserHeaders, ${blueprint} lets only trusted proxies name the user`,
    { skip },
    async (t) => {
      await application(t, own, 8301);
      const trust = { trustedProxies: ['127.0.0.9'], trustUserHeaders: true };
      await cluster(
        t,
        { one: own },
        { lb: { blueprint, node: 'one', params: { ...small[blueprint], ...params, ...trust } } },
      );
      const url = `http://${own}:8080/`;
      t.has(JSON.parse((await ask(url, { headers: identity, localAddress: '127.0.0.9' })).body), identity);
      t.strictSame(await passed(url, { ...identity, 'X-Forwarded-For': '127.0.0.9' }), {
        'x-forwarded-for': '127.0.0.1',
      });
    },
  );
}

t.test(
  'an application behind a chain of proxies is told of the client',
  { skip: skip || needs('openssl') },
  async (t) => {
    const tls = certificate(t);
    await application(t, '127.43.4.3', 8301);
    const params = { tlsCertificate: tls.certificate, tlsKey: tls.key, tlsPort: 8443, listenPort: 8081 };
    await cluster(
      t,
      { outer: '127.43.4.1', inner: '127.43.4.2', last: '127.43.4.3' },
      {
        edge: {
          blueprint: 'haproxy',
          node: 'outer',
          params: { ...small['haproxy'], ...params, service: 'mid', port: 8081 },
        },
        mid: {
          blueprint: 'nginx-lb',
          node: 'inner',
          params: { ...small['nginx-lb'], service: 'web', port: 8110, listenPort: 8081 },
        },
        web: {
          blueprint: 'nginx',
          node: 'last',
          params: { ...small['nginx'], port: 8110, upstreams: ['127.43.4.3:8301'] },
        },
      },
    );
    t.match(await headers('https://127.43.4.1:8443/', claims), {
      'x-forwarded-for': '127.0.0.1, 127.43.4.1, 127.43.4.2',
      'x-real-ip': '127.0.0.1',
      'x-forwarded-proto': 'https',
      'x-forwarded-host': 'shop.example',
      'x-forwarded-port': '443',
    });
  },
);

for (const [index, blueprint] of ['haproxy', 'nginx-lb'].entries()) {
  t.test(`the user of a password passes ${blueprint} and nginx of the cluster`, { skip }, async (t) => {
    const [outer, inner, last] = [1, 2, 3].map((host) => `127.43.${5 + index}.${host}`) as [
      string,
      string,
      string,
    ];
    await application(t, last, 8301);
    const edge = {
      listenPort: 8081,
      backends: { mid: { service: 'mid', port: 8081 } },
      sites: [{ hosts: ['shop.example'], backend: 'mid', passwords: { ann: 'first' } }],
    };
    const mid = { service: 'web', port: 8110, listenPort: 8081 };
    const web = { port: 8110, upstreams: [`${last}:8301`] };
    await cluster(
      t,
      { outer, inner, last },
      {
        edge: { blueprint: 'nginx-lb', node: 'outer', params: { ...small['nginx-lb'], ...edge } },
        mid: { blueprint, node: 'inner', params: { ...small[blueprint], ...mid } },
        web: { blueprint: 'nginx', node: 'last', params: { ...small['nginx'], ...web } },
      },
    );
    const authorization = `Basic ${btoa('ann:first')}`;
    t.strictSame(await passed(`http://${outer}:8081/`, { ...identity, authorization }), {
      'x-forwarded-user': 'ann',
    });
    t.strictSame(await passed(`http://${inner}:8081/`, identity), {});
    t.strictSame(await passed(`http://${last}:8110/`, identity), {});
  });
}
