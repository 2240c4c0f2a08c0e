import { spawnSync } from 'node:child_process';
import { chmodSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Params } from '@shoal/common';
import {
  builtinBlueprintsDir,
  checkSpec,
  failedChecks,
  formatProblems,
  loadBlueprints,
  parseSpec,
  parseYaml,
  ShoalError,
} from '@shoal/common';
import { t } from 'tap';
import { renderManifest } from '../render/render-manifest.js';
import { endpoint, krakendManifest } from './krakend.test.support.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

/** What the blueprint makes of parameters. */
async function rendered(
  params: Params,
  nodes = 3,
  supervisor: 'process' | 'systemd' = 'process',
  limits: Readonly<Record<string, number>> = {},
) {
  const [service] = await renderManifest(
    krakendManifest(1, params),
    {
      node: { name: 'one', site: 'here', address: '10.0.0.1' },
      facts: {},
      members: [],
      lease: { tier: 'free', limits },
    },
    {
      supervisor,
      directoryOf: () => t.testdirName,
      pools: { last: () => undefined, took: () => {}, usesPort: () => {} },
      sizeOf: () => nodes,
      proxiesOn: () => [],
    },
  );
  if (service === undefined) throw new Error('no service');
  const file = service.steps.find(({ id }) => id.endsWith('config'));
  if (file?.type !== 'file') throw new Error('no file');
  return { service, config: JSON.parse(file.content) as Record<string, unknown>, text: file.content };
}

t.test('protection limits the time and the size of headers, unless the configuration does', async (t) => {
  const protection = { mode: 'enforce', maxHeaderSize: '8k' };
  t.match((await rendered({ protection })).config, { read_header_timeout: '10s', max_header_bytes: 8192 });
  const configuration = { read_header_timeout: '1s' };
  t.match((await rendered({ protection, configuration })).config, configuration);
});

t.test('a lease limits each endpoint: the smaller of its own rate and the lease’s', async (t) => {
  const router = 'qos/ratelimit/router';
  const raw = { endpoint: '/raw', method: 'GET', backend: [] };
  const params = {
    endpoints: [
      endpoint,
      { ...endpoint, path: '/small', rateLimit: { maxRate: 90, clientMaxRate: 30 } },
      { ...endpoint, path: '/large', rateLimit: { maxRate: 9000 } },
    ],
    configuration: {
      endpoints: [
        raw,
        { ...raw, extra_config: { [router]: { max_rate: 5, client_max_rate: 1 }, 'x/y': { a: 1 } } },
        { ...raw, extra_config: { [router]: { max_rate: 5000 } } },
      ],
    },
  };
  const { config } = await rendered(params, 3, 'process', { requestsPerSecond: 100 });
  const endpoints = config['endpoints'] as readonly { extra_config: Record<string, unknown> }[];
  t.match(
    endpoints.map(({ extra_config: extra }) => extra[router]),
    [
      { max_rate: 100 },
      { max_rate: 30, capacity: 30, client_max_rate: 10, client_capacity: 10 },
      { max_rate: 100 },
      { max_rate: 100 },
      { max_rate: 5, client_max_rate: 1, client_capacity: 1 },
      { max_rate: 100 },
    ],
  );
  t.strictSame(endpoints[4]?.extra_config['x/y'], { a: 1 });
  const without = (await rendered(params)).config['endpoints'] as typeof endpoints;
  t.strictSame(without[0]?.extra_config, {}, 'no limit in the lease, none is added');
  t.strictSame(without[3], raw);
});

/** The limit of each endpoint on one gateway. `granted`: the lease's requests a second. */
async function routerLimits(params: Params, granted = 0, nodes = 1): Promise<unknown[]> {
  const { config, text } = await rendered(params, nodes, 'process', { requestsPerSecond: granted });
  // Unlike JSON.parse, it refuses a key that is there twice.
  parseYaml(text, 'krakend.json');
  const endpoints = config['endpoints'] as readonly { extra_config: Params }[];
  return endpoints.map(({ extra_config: extra }) => extra['qos/ratelimit/router']);
}

const rawWith = (limit: Params) => ({ endpoint: '/a', extra_config: { 'qos/ratelimit/router': limit } });
const extraWith = (limit: Params) => ({ ...endpoint, extra: { 'qos/ratelimit/router': limit } });

t.test('a lease limits requests a second, whatever period an own limit has', async (t) => {
  const client = { client_max_rate: 600, client_capacity: 600, strategy: 'header', key: 'X-User' };
  const cases: readonly (readonly [own: Params, changed: Params])[] = [
    [
      { ...client, every: '1h' },
      { max_rate: 360_000, capacity: 100 },
    ],
    [
      { ...client, max_rate: 0 },
      { max_rate: 100, capacity: 100 },
    ],
    [{ max_rate: 0 }, { max_rate: 100, capacity: 100 }],
    [
      { max_rate: -1, capacity: 0 },
      { max_rate: 100, capacity: 100 },
    ],
    [
      { max_rate: 5000, capacity: 5000 },
      { max_rate: 100, capacity: 100 },
    ],
    [{ max_rate: 3000, every: '1m' }, {}],
    [{ max_rate: 0.5, capacity: 200 }, {}],
    [{ max_rate: 9000, capacity: 7, every: '1m' }, { max_rate: 6000 }],
    ...Object.entries({
      '1h30m': 540_000,
      '1.5s': 150,
      '2500ms': 250,
      '10ms': 100,
      '5us': 100,
      '1d': 100,
    }).map(([every, rate]) => [{ every }, { max_rate: rate, capacity: 100 }] as const),
  ];
  for (const [own, changed] of cases) {
    const params = {
      rateLimit: { maxRate: 9 },
      endpoints: [extraWith(own)],
      configuration: { endpoints: [rawWith(own)] },
    };
    const capped = { ...own, ...changed };
    t.strictSame(await routerLimits(params, 100), [capped, capped], JSON.stringify(own));
    t.strictSame(await routerLimits(params), [own, own]);
  }
});

t.test('a rate of 0 is no limit, and one with decimals is not rounded', async (t) => {
  const limits = [{ maxRate: 0, clientMaxRate: 0 }, { clientMaxRate: 0.1 }, { maxRate: 2.5 }];
  const params = {
    rateLimit: { maxRate: 9 },
    endpoints: limits.map((rateLimit) => ({ ...endpoint, rateLimit })),
  };
  const slow = { client_max_rate: 0.1, client_capacity: 1, strategy: 'ip' };
  const cap = { max_rate: 100, capacity: 100 };
  t.strictSame(await routerLimits(params), [undefined, slow, { max_rate: 2.5, capacity: 2 }]);
  t.strictSame(await routerLimits(params, 100, 2), [
    cap,
    { ...cap, ...slow, client_max_rate: 0.05 },
    { max_rate: 1.25, capacity: 1 },
  ]);
  const own = { 'qos/ratelimit/proxy': { max_rate: 7, capacity: 7 } };
  const backends = [{ maxRate: 0 }, { maxRate: 0.5 }, { maxRate: 3, extra: own }].map((one) => ({
    urlPattern: '/',
    ...one,
  }));
  const { text } = await rendered({ endpoints: [{ path: '/x', backends }] }, 2);
  const { endpoints } = parseYaml(text, 'krakend.json').value as { endpoints: { backend: Params[] }[] };
  t.strictSame(
    endpoints[0]?.backend.map((backend) => backend['extra_config']),
    [undefined, { 'qos/ratelimit/proxy': { max_rate: 0.25, capacity: 1 } }, own],
  );
});

t.test('a limit by header or path parameter is refused without its key', async (t) => {
  const krakend = blueprints.get('krakend');
  const places = async (more: Params) => {
    const [rateLimit, own] = [
      { clientMaxRate: 5, ...more },
      { client_max_rate: 5, ...more },
    ];
    const endpoints = [endpoint, { ...endpoint, rateLimit }, extraWith(own)];
    const params = {
      signingKey: '',
      trustedProxies: [],
      rateLimit,
      endpoints,
      configuration: { endpoints: [rawWith(own)] },
    };
    return (krakend && (await failedChecks(krakend, params, [])))?.map(({ path }) => path.join('.'));
  };
  const all = ['rateLimit', 'endpoints.1', 'endpoints.2', 'configuration.endpoints.0.extra_config'];
  t.same(await places({ strategy: 'header' }), all);
  t.same(await places({ strategy: 'param', key: '' }), all);
  t.same(await places({ strategy: 'header', key: 'X-User' }), []);
  t.same(await places({ strategy: 'ip' }), []);
  t.same(await places({}), []);
});

t.test('with a schema, the check sees no host in the address of the statistics', async (t) => {
  const { service, text } = await rendered({ schema: '/schema.json', testRoutes: false });
  const cwd = t.testdir({
    'staged.json': text,
    krakend: '#!/bin/sh\ncat "$3"; [ "$4 $5" != "-s /schema.json" ] || exit 7',
  });
  chmodSync(join(cwd, 'krakend'), 0o755);
  const step = service.steps.find(({ id }) => id.endsWith('config'));
  const [shell = '', ...words] =
    (step?.type === 'file' && (await step.validate?.render({ 'own-config': 'staged.json' }))) || [];
  const env = { PATH: `${cwd}:/usr/bin:/bin`, TMPDIR: cwd };
  const { status, stdout } = spawnSync(shell, words, { cwd, env, encoding: 'utf8' });
  t.same([status, stdout], [7, text.replace('"127.0.0.1:8090"', '":8090"')]);
  t.same(readdirSync(cwd), ['krakend', 'staged.json'], 'the copy is removed');
});

t.test('parameters become KrakenD’s configuration', async (t) => {
  const { config, service } = await rendered({
    endpoints: [
      {
        ...endpoint,
        method: 'POST',
        timeout: '800ms',
        inputHeaders: ['X-A'],
        inputQueryStrings: ['q'],
        outputEncoding: 'no-op',
        extra: { 'validation/cel': [] },
      },
      {
        path: '/two/{id}',
        backends: [{ urlPattern: '/{id}' }, { urlPattern: '/x', allow: ['a'], group: 'g' }],
      },
    ],
    hosts: ['http://10.0.0.9'],
  });
  t.strictSame(config, {
    name: 'gateway',
    port: 8080,
    timeout: '2s',
    max_shutdown_wait_time: '15s',
    host: ['http://10.0.0.9'],
    extra_config: {
      'telemetry/logging': {
        level: 'INFO',
        stdout: true,
        syslog: false,
        format: 'custom',
        custom_format: '%{time:2006/01/02 15:04:05.000} KRAKEND %{level}: %{message}',
      },
      'telemetry/metrics': { collection_time: '10s', listen_address: '127.0.0.1:8090' },
      router: {
        remote_ip_headers: ['X-Forwarded-For'],
        forwarded_by_client_ip: false,
        logger_skip_paths: ['/__health'],
      },
    },
    endpoints: [
      {
        endpoint: '/hello',
        method: 'POST',
        timeout: '800ms',
        output_encoding: 'no-op',
        input_headers: ['X-A', 'Content-Type', 'Content-Length'],
        input_query_strings: ['q'],
        extra_config: { 'validation/cel': [] },
        backend: [{ url_pattern: '/b', host: ['http://127.40.7.2:8300'], encoding: 'json' }],
      },
      {
        endpoint: '/two/{id}',
        method: 'GET',
        extra_config: {},
        backend: [
          { url_pattern: '/{id}', encoding: 'json' },
          { url_pattern: '/x', group: 'g', allow: ['a'], encoding: 'json' },
        ],
      },
    ],
    version: 3,
  });
  t.equal(service.health?.url, 'http://127.0.0.1:8080/__health');
  t.strictSame(service.metrics, [{ type: 'krakend', url: 'http://127.0.0.1:8090/__stats' }]);
  const file = service.steps.find(({ id }) => id.endsWith('config'));
  t.match(file, { mode: 0o600, notify: 'restart' });
});

t.test(
  'under systemd it is the package’s unit, started anew with another version of the package',
  async (t) => {
    const { service } = await rendered(
      { version: '2.13.8-1', maxShutdown: 20, environment: { A: '50%' }, endpoints: [endpoint] },
      3,
      'systemd',
    );
    const config = service.steps.find(({ id }) => id === 'config');
    t.match(config, { path: '/etc/krakend/krakend.json', owner: 'krakend', mode: 0o600, notify: 'restart' });
    const dropin = service.steps.find((step) => step.type === 'dropin');
    t.match(dropin, { unit: 'krakend.service', notify: 'restart', content: /^# Package 2\.13\.8-1:/m });
    for (const line of [
      'Restart=always',
      'ProtectSystem=full',
      'TimeoutStopSec=25',
      'LogRateLimitIntervalSec=0',
      'Environment="USAGE_DISABLE=1"',
      'EnvironmentFile=-/.*/environment',
    ]) {
      t.match(dropin, { content: new RegExp(`^${line}$`, 'm') });
    }
    t.match(
      service.steps.find((step) => step.type === 'package'),
      { name: 'krakend', version: '2.13.8-1' },
    );
    const any = await rendered({ endpoints: [endpoint] }, 3, 'systemd');
    t.notOk(any.service.steps.some((step) => step.type === 'package' && step.version !== undefined));
    t.match(service.logs, [{ unit: 'krakend.service', parser: 'krakend' }]);
  },
);

t.test('an own configuration wins, its endpoints and extra_config are added', async (t) => {
  const { config } = await rendered({
    port: 1,
    healthPath: '/up',
    endpoints: [endpoint],
    configuration: {
      port: 8443,
      version: 3,
      cache_ttl: '60s',
      endpoints: [{ endpoint: '/raw' }],
      extra_config: { 'security/cors': { max_age: '1h' }, router: { return_error_msg: true } },
    },
    tls: { certificate: '/etc/a.crt', key: '/etc/a.key' },
  });
  t.match(config, {
    version: 3,
    port: 8443,
    cache_ttl: '60s',
    tls: { keys: [{ public_key: '/etc/a.crt', private_key: '/etc/a.key' }] },
    endpoints: [{ endpoint: '/hello' }, { endpoint: '/raw' }],
    extra_config: {
      'security/cors': { max_age: '1h' },
      router: { return_error_msg: true, health_path: '/up', logger_skip_paths: ['/up'] },
    },
  });
  const trusting = await rendered({ trustedProxies: ['10.1.0.0/16'] });
  t.match(trusting.config, { extra_config: { router: { trusted_proxies: ['10.1.0.0/16'] } } });
  const empty = await rendered({ metricsPort: 0, configuration: { extra_config: {} } });
  t.strictSame(empty.config['endpoints'], []);
  t.notOk(JSON.stringify(empty.config).includes('telemetry/metrics'));
  t.strictSame(empty.service.metrics, [], 'what is off is not asked for');
});

t.test('only listed proxies are trusted, also if the configuration has a list', async (t) => {
  const router = async (own: Params, trustedProxies: string[] = []) => {
    const { config } = await rendered({ trustedProxies, configuration: { extra_config: { router: own } } });
    return (config['extra_config'] as { router: Params }).router;
  };
  t.has(await router({ trusted_proxies: [] }), { forwarded_by_client_ip: false });
  const both = await router({ trusted_proxies: ['10.0.0.7'] }, ['10.1.0.0/16']);
  t.strictSame(
    [both['trusted_proxies'], both['forwarded_by_client_ip']],
    [['10.0.0.7', '10.1.0.0/16'], undefined],
  );
  const krakend = blueprints.get('krakend');
  const configuration = { extra_config: { router: { forwarded_by_client_ip: true } } };
  const failed = (trustedProxies: string[]) =>
    krakend &&
    failedChecks(
      krakend,
      { signingKey: '', rateLimit: {}, endpoints: [], configuration, trustedProxies },
      [],
    );
  t.match(await failed([]), [{ message: /every client could choose its address/ }]);
  t.same(await failed(['10.0.0.7']), []);
});

t.test('health and metrics are read where an own configuration puts them', async (t) => {
  const places = async (configuration: Params, params: Params = {}) => {
    const { service } = await rendered({ ...params, configuration }, 3, 'systemd');
    return [service.health?.url, service.metrics[0]?.url];
  };
  const stats = 'http://127.0.0.1:8090/__stats';
  t.strictSame(await places({ port: 8443, tls: { keys: [] }, listen_ip: '10.0.0.7' }), [
    'https://10.0.0.7:8443/__health',
    stats,
  ]);
  t.strictSame(await places({ listen_ip: '::', tls: { disabled: true } }, { listenOn: 'node' }), [
    'http://127.0.0.1:8080/__health',
    stats,
  ]);
  t.strictSame(await places({ listen_ip: '::1' }), ['http://[::1]:8080/__health', stats]);
  const extra = (health: string, address: string) => ({
    extra_config: {
      router: { health_path: health, logger_skip_paths: ['/quiet'] },
      'telemetry/metrics': { listen_address: address },
    },
  });
  t.strictSame(await places(extra('/up', ':9000')), [
    'http://127.0.0.1:8080/up',
    'http://127.0.0.1:9000/__stats',
  ]);
  t.equal((await places(extra('/up', '10.0.0.1:9000')))[1], 'http://10.0.0.1:9000/__stats');
  const { config, service } = await rendered(
    { configuration: { ...extra('/up', ':9000'), max_shutdown_wait_time: '60s' } },
    3,
    'systemd',
  );
  t.match(config, { extra_config: { router: { logger_skip_paths: ['/quiet', '/up'] } } });
  const dropin = service.steps.find((step) => step.type === 'dropin');
  t.match(dropin, { content: /^TimeoutStopSec=70$/m }, 'no less than the configuration allows');
});

t.test('names that KrakenD no longer knows are refused where they stand', async (t) => {
  const complaint = (configuration: string) => {
    const text = `cluster: c
services:
  gateway:
    blueprint: krakend
    nodes: all
    params:
      configuration:
${configuration.replace(/^/gm, '        ')}
`;
    try {
      const nodes = [{ name: 'one', site: 'here' }];
      checkSpec(parseSpec(text, 'c.yaml'), blueprints, { nodes }, parseYaml(text, 'c.yaml'));
      return '';
    } catch (thrown) {
      return formatProblems(ShoalError.from(thrown));
    }
  };
  const endpoints = (endpoint: string, backend = '') =>
    `endpoints: [{ endpoint: /a, ${endpoint} backend: [{ url_pattern: /a, ${backend} }] }]`;
  t.match(complaint('version: 2'), /^c\.yaml:8:18: .*configuration\.version: expected 3 .*found number 2/m);
  t.match(
    complaint(endpoints('', 'blacklist: [password_hash]')),
    /^c\.yaml:8:\d+: bad key "blacklist" in .*backend\[0\]: expected `deny`/m,
  );
  const limit = (name: string, members = '') => `extra_config: { "${name}": { ${members} } }`;
  for (const [old, configuration] of [
    ['whitelist', endpoints('', 'whitelist: [id]')],
    ['headers_to_pass', endpoints('headers_to_pass: [Authorization],')],
    ['querystring_params', endpoints('querystring_params: [page],')],
    ['maxRate', endpoints(`${limit('qos/ratelimit/router', 'maxRate: 5')},`)],
    ['github.com/devopsfaith/krakend-ratelimit/juju/proxy', ''],
    ['github_com/luraproject/lura/router/gin', limit('github_com/luraproject/lura/router/gin')],
    ['blacklist', 'async_agent: [{ backend: [{ blacklist: [a] }] }]'],
  ] as const) {
    const text = configuration === '' ? endpoints('', limit(old)) : configuration;
    t.match(complaint(text), `bad key "${old}" in `);
  }
  for (const enterprise of [
    endpoints(`${limit('auth/api-keys')},`),
    endpoints('', limit('security/policies')),
    limit('qos/ratelimit/service'),
    endpoints('', 'encoding: yaml'),
    endpoints('').replace('/a,', '/a/*,'),
  ])
    t.match(complaint(enterprise), /Community Edition|KrakenD Enterprise/);
  t.match(complaint('extra_config: { router: { disable_health: true } }'), /disable_health: expected false/);
  t.equal(complaint(`version: 3\n${endpoints('input_headers: [A],', 'deny: [a]')}`), '');
});

t.test('limits are shared out among the gateways, whole and at least 1', async (t) => {
  const limits = async (params: Params, nodes: number) => {
    const { config } = await rendered({ endpoints: [endpoint], ...params }, nodes);
    const [first] = config['endpoints'] as { extra_config: Record<string, object> }[];
    return first?.extra_config['qos/ratelimit/router'];
  };
  const rateLimit = { maxRate: 100, clientMaxRate: 10 };
  const shares = (rate: number, client: number) => ({
    max_rate: rate,
    capacity: rate,
    client_max_rate: client,
    client_capacity: client,
    strategy: 'ip',
  });
  t.strictSame(await limits({ rateLimit }, 1), shares(100, 10));
  t.strictSame(await limits({ rateLimit }, 3), shares(33, 3));
  t.strictSame(await limits({ rateLimit: { maxRate: 2 } }, 3), { max_rate: 1, capacity: 1 });
  t.strictSame(await limits({ rateLimit, gateways: 2 }, 3), shares(50, 5));
  const own = { ...endpoint, rateLimit: { clientMaxRate: 9, strategy: 'header', key: 'X-Key' } };
  t.strictSame(await limits({ rateLimit, endpoints: [own] }, 3), {
    client_max_rate: 3,
    client_capacity: 3,
    key: 'X-Key',
    strategy: 'header',
  });
  t.equal(await limits({}, 3), undefined);
  const backends = [{ urlPattern: '/', hosts: ['http://a'], maxRate: 10, extra: { a: 1 } }];
  const { config } = await rendered({ endpoints: [{ path: '/x', backends }] }, 4);
  t.match(config, {
    endpoints: [
      { backend: [{ extra_config: { 'qos/ratelimit/proxy': { max_rate: 2, capacity: 2 }, a: 1 } }] },
    ],
  });
});

t.test("values that KrakenD's schema refuses don't pass the spec's check", async (t) => {
  const check = (params: Params) => () => {
    const text = JSON.stringify({
      cluster: 'c',
      services: { api: { blueprint: 'krakend', nodes: 'all', params } },
    });
    checkSpec(parseSpec(text, 'c.yaml'), blueprints, { nodes: [] }, parseYaml(text, 'c.yaml'));
  };
  const withEndpoint = (more: Params) => check({ endpoints: [{ ...endpoint, ...more }] });
  t.throws(withEndpoint({ extra: { 'auth/api-keys': {} } }), { message: /KrakenD Enterprise/ });
  t.throws(withEndpoint({ path: '/api/*' }), { message: /KrakenD Enterprise/ });
  t.throws(withEndpoint({ concurrentCalls: 6 }), { message: /concurrentCalls: expected a number <= 5/ });
  t.throws(withEndpoint({ backends: [{ urlPattern: '/', encoding: 'noop' }] }), {
    message: /did you mean "no-op"/,
  });
  for (const path of ['/a?b=1', '/a/*/b', '/__debug', 'a'])
    t.throws(withEndpoint({ path }), { message: /expected a path/ });
  for (const path of ['/', '/_a/{id}']) t.doesNotThrow(withEndpoint({ path, concurrentCalls: 5 }));
  t.throws(check({ tls: { certificate: '/a.pem' } }), { message: /missing key "key"/ });
});
