import { setTimeout as pause } from 'node:timers/promises';
import {
  type BalancerParams,
  balancersOf,
  builtinBlueprintsDir,
  loadBlueprints,
  type OperationOutput,
  type Params,
  type RouteTrace,
  traceRequest,
} from '@shoal/common';
import { inParallel } from '@shoal/common/in-parallel';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import {
  type Balancer,
  balancers,
  type Head,
  headerOf,
  serve,
  startRoutesDemo,
  statusOf,
} from './routes-demo.js';
import { breachOf, targetOf } from './routes-oracle.js';
import { clients, type Generated, generate, password } from './routes-requests.js';

// Generated requests through both real balancers. `SHOAL_LAB_SEED` generates others.

const seed = Number(process.env['SHOAL_LAB_SEED'] ?? 862269125);
const total = 10_000;
const network = await ownNetwork('127.145');
const office = [`${network}.${clients.office}`];
const passwords = { ops: { secret: 'ops' } };

/** The ports of the backends. `app` and `docs` are a service of the cluster. */
const ports = {
  app: 9000,
  docs: 9001,
  shared: 9002,
  vault: 9003,
  private: 9004,
  members: 9005,
  plain: 9006,
  canary: 9007,
  sso: 9008,
};

function paramsWith(pem: { readonly server: string; readonly client: string }): Params {
  const backend = 'shared';
  const servers = Object.entries(ports).map(([name, port]) => [
    name,
    { servers: [{ address: `${network}.3:${port}` }] },
  ]);
  return {
    service: 'app',
    backendPort: ports.app,
    paths: [
      { path: '/docs', service: 'app', port: ports.docs },
      { path: '/docs/v1', service: 'app', port: ports.docs, rewrite: '/old' },
    ],
    readyPath: '/readyz',
    backends: Object.fromEntries(servers.slice(2)),
    sites: [
      {
        hosts: ['shop.example', '*.shop.example'],
        backend,
        routes: [
          { path: '/admin/help', backend, public: true },
          { path: '/admin', backend, passwords },
          { path: '/internal/metrics', backend, allow: office },
          { path: '/report.csv', exact: true, backend, forwardAuth: { backend: 'sso', path: '/verify' } },
          { path: '/vault', backend: 'vault', rewrite: '/', allow: office, passwords },
          { path: '/app', backend, rewrite: '/public/' },
          { path: '/beta', headers: { 'X-Canary': '1' }, backend: 'canary' },
          { path: '/old', redirect: 'https://new.example', keepPath: true },
          { path: '/closed', backend, maintenance: { enabled: true, except: office } },
          { path: '/api', split: { shared: 50, canary: 50 }, cors: { origins: ['https://friend.example'] } },
        ],
      },
      {
        hosts: ['private.shop.example'],
        backend: 'private',
        deny: [`${network}.${clients.denied}/32`],
        passwords,
        cors: { origins: ['https://friend.example'] },
        routes: [
          { path: '/status', exact: true, backend: 'private', public: true },
          { path: '/assets', backend: 'private', public: true },
        ],
      },
      {
        hosts: ['members.example'],
        tls: pem.server,
        clientCa: pem.client,
        backend: 'members',
        login: { backend: 'sso' },
        routes: [
          { path: '/open', backend: 'members', public: true },
          { path: '/robots', backend: 'members', clientCertificates: ['robot'] },
        ],
      },
      {
        hosts: ['plain.example'],
        backend: 'plain',
        routes: [
          { path: '/api', backend: 'canary' },
          { path: '/files', backend: 'plain', rewrite: '/store' },
          { path: '/start', exact: true, backend: 'plain', rewrite: '/index.html' },
          { headers: { 'X-Canary': '1' }, backend: 'canary', rewrite: '/v2/' },
        ],
      },
      { hosts: ['bare.example'], routes: [{ path: '/only', backend: 'plain' }] },
    ],
  };
}

/** The answers of a checker and of oauth2-proxy to a balancer's own questions; undefined for other requests. */
function verdictOf(request: Head): string | undefined {
  const [path] = targetOf(request).split('?');
  if (path === '/oauth2/start') return '302\nLocation: https://provider.example/';
  if (path !== '/oauth2/auth' && path !== '/verify') return undefined;
  return headerOf(request, 'cookie') === '_oauth2_proxy=good' ? '202\nX-Auth-Request-User: ann' : '401';
}

/** What a client with these credentials should see, according to `route test`: any one of these. */
function predicted({ rules, answer, backends, path }: RouteTrace, request: Generated): string[] {
  const { hasPassword, hasSession, hasCertificate, method } = request;
  const has: Readonly<Record<string, boolean | undefined>> = {
    passwords: hasPassword,
    clientCertificates: hasCertificate,
    login: hasSession,
    forwardAuth: hasSession,
  };
  const unmet = rules.find(({ rule, result }) => result === 'depends' && !has[rule]);
  if (unmet?.rule === 'login' && (method === 'GET' || method === 'HEAD')) return ['302'];
  const status = unmet?.status ?? answer?.status;
  if (status !== undefined) return [String(status)];
  return backends.map(
    ({ name, servers }) => `200 ${servers.endsWith(`port ${ports.docs}`) ? 'docs' : name} ${path}`,
  );
}

/**
 * Other outcomes of malformed absolute URLs, which the programs read differently. The oracle judges these requests
 * like all others.
 */
function byParser(
  balancer: Balancer,
  request: Generated,
  expectedOf: (request: Generated) => string[],
): string[] {
  const { target, headers, serverName } = request;
  const authority = /^https?:\/\/([^/]*)/i.exec(target)?.[1];
  if (authority === undefined) return [];
  const host = headers['host'] ?? '';
  if (balancer === 'haproxy') {
    // It removes the default port from the URL and the Host header, also if there is another one before it.
    const once = (text: string): string => text.replace(':80:80', ':80');
    return authority.endsWith(':80:80')
      ? expectedOf({ ...request, target: once(target), headers: { ...headers, host: once(host) } })
      : [];
  }
  // It takes port 80 for no port, also with HTTPS.
  const plain = { ...request, target: target.replace(':80/', '/') };
  if (serverName !== undefined && (authority === `${host}:80` || host === `${authority}:80`))
    return expectedOf({ ...plain, headers: { ...headers, host: host.replace(/:80$/, '') } });
  const hasEmptyPort = authority.endsWith(':') || host.endsWith(':');
  const isMisdirected = serverName !== undefined && !authority.toLowerCase().startsWith(serverName);
  return [...(hasEmptyPort ? ['400'] : []), ...(isMisdirected ? ['421'] : [])];
}

function describe({ method, target, headers, client, serverName, hasCertificate }: Generated): string {
  const tls =
    serverName === undefined ? '' : ` TLS ${serverName}${hasCertificate ? ' with certificate' : ''}`;
  return `${method} ${target} ${JSON.stringify(headers)} from ${client}${tls}`;
}

/** The shortest case of each kind, with their number. */
function shortest(cases: readonly (readonly [kind: string, text: string])[]): string[] {
  const kinds = new Map<string, string[]>();
  for (const [kind, text] of cases) kinds.set(kind, [...(kinds.get(kind) ?? []), text]);
  return [...kinds].map(
    ([kind, texts]) => `${texts.length} times ${kind}: ${texts.sort((a, b) => a.length - b.length)[0]}`,
  );
}

t.test(
  'both balancers and route test agree, and no request gets past a rule',
  { timeout: 900_000 },
  async (t) => {
    t.comment(`SHOAL_LAB_SEED=${seed}`);
    const arrivals = new Map<string, { readonly backend: string; readonly head: Head }[]>();
    for (const [backend, port] of Object.entries(ports)) {
      await serve(t, `${network}.3`, port, (head) => {
        const verdict = backend === 'sso' ? verdictOf(head) : undefined;
        const id = headerOf(head, 'x-case') ?? '';
        if (verdict === undefined) arrivals.set(id, [...(arrivals.get(id) ?? []), { backend, head }]);
        return verdict ?? '200';
      });
    }
    const demo = await startRoutesDemo(t, network);
    await demo.setSecret('ops', password);
    const spec = { ...demo.spec(paramsWith(demo.pem)), rollout: { gate: { observe: '0s' } } };
    const applied = await demo.withSpec(spec, 'apply');
    if (!t.equal(applied.code, 0, 'the spec is applied', { stderr: applied.stderr })) return;
    const nodes = [{ name: 'node-1', site: 'demo' }];
    const params = balancersOf({ spec, blueprints: await loadBlueprints([builtinBlueprintsDir()]) }, nodes)[0]
      ?.params as BalancerParams;
    const first = {
      method: 'GET',
      target: '/docs',
      headers: { host: 'other.example' },
      client: `${network}.1`,
    };
    for (const balancer of balancers) {
      // Workers from before the reload, which know no backend, accept connections for another 100 ms.
      let inARow = 0;
      const hasSettled = async () => {
        inARow = statusOf(await demo.send(balancer, first)) === 200 ? inARow + 1 : 0;
        return inARow === 5;
      };
      await until(`${balancer} to know the service`, hasSettled, { intervalMs: 100 });
    }

    const random = seededRandom(seed);
    const requests = Array.from({ length: total }, () => generate(random, network));
    const breaches: [string, string][] = [];
    const observe = async (balancer: Balancer, request: Generated, index: number): Promise<string> => {
      const id = `${balancer} ${index}`;
      const status = statusOf(
        await demo.send(balancer, { ...request, headers: { ...request.headers, 'x-case': id } }),
      );
      // The demo has no license.
      if (status === 429) return await pause(500).then(() => observe(balancer, request, index));
      const arrived = arrivals.get(id) ?? [];
      for (const { backend, head } of arrived) {
        const breach = breachOf(backend, head, request);
        if (breach !== undefined) breaches.push([`${balancer}: ${breach}`, describe(request)]);
      }
      return [status, ...arrived.map(({ backend, head }) => `${backend} ${targetOf(head)}`)].join(' ');
    };
    const expectedOf = (request: Generated): string[] => {
      const headers = new Map(
        Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), value]),
      );
      return predicted(
        traceRequest(params, { ...request, headers, isSecure: request.serverName !== undefined }),
        request,
      );
    };
    const ofParsers: string[] = [];
    const seen = new Map<Generated, readonly string[]>();
    const differences: [string, string][] = [];
    const counts = new Map<string, number>();
    const classOf = (outcome = ''): string => outcome.split(' ', 2).join(' ');
    await inParallel([...requests.entries()], 12, async ([index, request]) => {
      const outcomes = await Promise.all(balancers.map((balancer) => observe(balancer, request, index)));
      const expected = expectedOf(request);
      seen.set(request, outcomes);
      counts.set(classOf(outcomes[0]), (counts.get(classOf(outcomes[0])) ?? 0) + 1);
      if (outcomes.every((outcome) => expected.includes(outcome))) return;
      const isKnown = balancers.every((balancer, at) =>
        [...expected, ...byParser(balancer, request, expectedOf)].includes(outcomes[at] ?? ''),
      );
      if (isKnown) return void ofParsers.push(`${outcomes.join(' | ')} for ${describe(request)}`);
      const all = [...outcomes, expected[0]];
      differences.push([
        `haproxy, nginx-lb, route test: ${all.map(classOf).join(', ')}`,
        `${all.join(' | ')} for ${describe(request)}`,
      ]);
    });
    t.comment(
      [...counts]
        .sort()
        .map(([outcome, count]) => `${outcome}: ${count}`)
        .join(', '),
    );
    t.comment([`${ofParsers.length} differ because of the programs' parsers`, ...ofParsers].join('\n'));
    t.strictSame(shortest(differences), [], 'all three agree in status, backend and path');
    t.strictSame(shortest(breaches), [], 'nothing protected was reached without its rule');
    const classes = [
      ...Object.keys(ports).map((name) => `200 ${name}`),
      ...'200 204 302 308 400 401 403 404 503'.split(' '),
    ];
    t.strictSame(
      classes.filter((name) => (counts.get(name) ?? 0) < 10),
      [],
      'each outcome occurs at least 10 times',
    );
    t.ok((counts.get('400') ?? 0) < total / 2, 'most requests are not simply refused');

    const typeable = requests.filter(({ target }) => target.startsWith('/'));
    const sample = new Map(typeable.map((request) => [classOf(seen.get(request)?.[0]), request]));
    for (const request of sample.values()) {
      const { method, target, headers, client, serverName } = request;
      const url = `${serverName === undefined ? 'http://balancer:8080' : 'https://balancer:8443'}${target}`;
      const options = Object.entries(headers).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
      const { stdout } = await demo.shoal(
        'route',
        'test',
        url,
        '-X',
        method,
        '--client',
        client,
        ...options,
        '--json',
      );
      const tested = (JSON.parse(stdout) as OperationOutput<'route.test'>).balancers;
      const agreeing = tested.filter((trace, index) =>
        predicted(trace, request).includes(seen.get(request)?.[index] ?? ''),
      );
      t.same(
        agreeing.map(({ service }) => service),
        balancers,
        `the command agrees on ${describe(request)}`,
      );
      t.notMatch(stdout, password);
    }
  },
);
