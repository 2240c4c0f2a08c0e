import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { createServer as createTlsServer } from 'node:tls';
import { promisify } from 'node:util';
import { CertificateAuthority, type ProxySettings } from '@shoal/common';
import { findProgram, installed, needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { startRegistry } from '../changes/images/registry.test.support.js';
import { startPebble } from '../edge/acme/pebble.test.support.js';
import { startOidcProvider } from '../people/sso/oidc-provider.test.support.js';
import { publicUrl } from '../people/sso.test.support.js';
import { startSeaweed } from '../recovery/backup/seaweedfs.test.support.js';
import { send } from './outgoing/send.js';
import type { Trial } from './proxied-requests.test.support.js';

/*
 * Everything runs in a network that has only a loopback interface and no name server. The controller knows the other
 * systems by names that only tinyproxy can resolve.
 */

const skip = needs(
  'network-namespace',
  'iproute2',
  'tinyproxy',
  'pebble',
  'seaweedfs',
  'curl',
  'docker-registry',
  'packaged-node',
);
const names = ['sso', 'acme', 's3', 'web', 'registry', 'proxy'].map((name) => `${name}.example`);
const login = { user: 'shoal', password: 'proxy-password' };

/** Runs the Node.js of the packages in this folder, with only these variables. Returns the JSON that it prints. */
async function run(args: string[], env: NodeJS.ProcessEnv) {
  const node = join(installed<{ path: string }>('packaged-node').path, 'bin/node');
  const options = { cwd: import.meta.dirname, env: { PATH: process.env['PATH'], ...env } };
  return JSON.parse((await promisify(execFile)(node, args, options)).stdout);
}

async function startTinyproxy(folder: string, s3Host: string): Promise<void> {
  writeFileSync(
    join(folder, 'hosts'),
    names.map((name) => `${name === 's3.example' ? s3Host : '127.0.0.1'} ${name}\n`).join(''),
  );
  writeFileSync(
    join(folder, 'proxy.conf'),
    `Listen 127.0.0.1\nPort 3128\nBasicAuth ${login.user} ${login.password}\n`,
  );
  const script = 'mount --bind hosts /etc/hosts && exec setpriv --pdeathsig=KILL tinyproxy -d -c proxy.conf';
  const child = spawn('unshare', ['--mount', 'sh', '-c', script], { cwd: folder, stdio: 'ignore' });
  t.teardown(() => void child.kill('SIGKILL'));
  const knock = async () => {
    const socket = connect(3128, '127.0.0.1');
    await once(socket, 'connect');
    return socket.destroy();
  };
  await until('tinyproxy to listen', knock, { retryErrors: true });
}

async function startSystems() {
  const ca = await CertificateAuthority.create({ clusterName: 'company', now: Date.now() });
  const { certificatePem: cert, keyPem: key } = await ca.issueServer({
    hosts: [...names, '127.0.0.1'],
    days: 1,
  });
  t.teardown(() => undefined);
  const folder = t.testdir({
    ca: ca.certificatePem,
    cert,
    key,
    secret: 'client-secret',
    password: login.password,
  });
  const at = (name: string) => join(folder, name);
  const tls = { caFile: at('ca'), certificateFile: at('cert'), keyFile: at('key') };
  const seaweed = await startSeaweed(t, tls);
  const pebble = await startPebble(t, { host: '127.0.0.1', tls });
  const provider = await startOidcProvider(t, { tls: { cert, key }, publicUrl, hostname: 'sso.example' });
  provider.people.set('ann', { preferred_username: 'ann' });
  const source = await startRegistry(t);
  await source.push('web:1');
  const registry = await startRegistry(t, {
    imagesOf: source,
    tls: { certificate: at('cert'), key: at('key') },
  });
  // Stands for the receivers of alerts and metrics, a DNS hook, and Cloudflare.
  const web = createServer({ cert, key }, async (request, response) => {
    const body = await text(request);
    if (request.url === '/present') {
      const { fqdn: host, value } = JSON.parse(body);
      await pebble.dns('set-txt', { host, value });
    }
    response.end(request.url?.includes('/zones/') ? '{"success":true,"result":{"value":"medium"}}' : '');
  }).listen(443, '127.0.0.1');
  t.teardown(() => web.close().closeAllConnections());
  await startTinyproxy(folder, seaweed.host);
  const url = 'https://web.example';
  const config: Trial['config'] = {
    http: { listen: '127.0.0.1:0', publicUrl },
    sso: {
      issuer: provider.issuer,
      clientId: 'shoal',
      clientSecretFile: at('secret'),
      defaultRole: 'viewer',
    },
    acme: { dnsProviders: [{ name: 'zone', url, resolvers: [pebble.dnsServer] }] },
    backup: { s3: { ...(await seaweed.bucket('backups')), url: 'https://s3.example:8443/backups' } },
    alerts: { receivers: [{ webhook: url }, { alertmanager: url }] },
    export: [{ name: 'otel', otlp: url, send: ['metrics'], interval: '1s' }],
    underAttack: {
      providers: [{ name: 'zone', cloudflareZone: 'a'.repeat(32), api: url, tokenFile: at('secret') }],
    },
  };
  const image = `${registry.host.replace('127.0.0.1', 'registry.example')}/web:1`;
  return { at, cert, key, trial: { config, image, acmeDirectory: 'https://acme.example:14000/dir' } };
}

async function testBehindProxy(): Promise<void> {
  execFileSync(findProgram('ip') ?? 'ip', ['link', 'set', 'lo', 'up']);
  const { at, cert, key, trial } = await startSystems();
  const proxy = { url: 'http://127.0.0.1:3128', user: login.user, passwordFile: at('password') };
  const variable = `http://${login.user}:${login.password}@127.0.0.1:3128`;
  const all = ['sso', 'acme', 's3', 'webhook', 'alertmanager', 'cloudflare', 'export', 'registry'];
  const cases: [string, ProxySettings | undefined, NodeJS.ProcessEnv, string[]][] = [
    [
      'the setting reaches everything, whatever the variables say',
      proxy,
      { NODE_USE_ENV_PROXY: '1', no_proxy: '*' },
      all,
    ],
    ['without setting and variables, there is no way out', undefined, {}, []],
    ['https_proxy alone reaches only registries', undefined, { https_proxy: variable }, ['registry']],
    [
      'with NODE_USE_ENV_PROXY, it reaches all except single sign-on',
      undefined,
      { NODE_USE_ENV_PROXY: '1', HTTPS_PROXY: variable },
      all.slice(1),
    ],
  ];
  for (const [index, [title, setting, env, expected]] of cases.entries()) {
    await t.test(title, async (t) => {
      const config = { ...trial.config, blueprints: [], ...(setting && { proxy: setting }) };
      const argument = JSON.stringify({
        ...trial,
        config,
        directory: at(`controller-${index}`),
      } satisfies Trial);
      const outcomes = await run(['proxied-requests.test.support.js', argument], {
        ...env,
        NODE_EXTRA_CA_CERTS: at('ca'),
      });
      t.strictSame(
        all.filter((kind) => outcomes[kind] === 'works'),
        expected,
        { outcomes },
      );
    });
  }

  await t.test("the variables are read as Node.js's own clients read them", async (t) => {
    const hosts = ['a.example', 'b.a.example', 'ba.example', 'a.example:8443', '127.0.0.5:81', '[::1]:81'];
    const urls = hosts.flatMap((host) => [`http://${host}/`, `https://${host}/`]);
    const own = 'http://127.0.0.1:3129';
    const exceptions = [
      '*',
      'A.example',
      '.a.example',
      '*.a.example',
      'x, a.example:8443',
      'x a.example',
      '127.0.0.1-127.0.0.9',
      '127.0.0.0/8',
      '::1',
      '[::1]:81,127.0.0.5',
    ];
    for (const env of [
      { http_proxy: own },
      { HTTPS_PROXY: own },
      { https_proxy: '', HTTPS_PROXY: own },
      ...exceptions.map((NO_PROXY) => ({ HTTP_PROXY: own, https_proxy: own, NO_PROXY })),
    ]) {
      const { node, shoal } = await run(['outgoing/node-clients.test.support.js', '3129', ...urls], {
        NODE_USE_ENV_PROXY: '1',
        ...env,
      });
      t.strictSame(
        shoal,
        node,
        `${JSON.stringify(env)}: ${node.fetch.length} and ${node.https.length} by proxy`,
      );
    }
  });

  await t.test("a proxy's refusals are explained, it can use TLS, and no request is lost", async (t) => {
    const trust = { ca: readFileSync(at('ca'), 'utf8') };
    const ask = (url: string, changes: Partial<ProxySettings> = {}) =>
      send(url, { proxy: { ...proxy, ...changes }, variables: 'never', trust });
    await t.rejects(ask('https://web.example/path', { passwordFile: at('secret') }), {
      message:
        /^the proxy 127.0.0.1:3128 answered 40[17] for web.example; check proxy.user and proxy.passwordFile$/,
    });
    await t.rejects(ask('https://unknown.example'), {
      message: /answered 5\d\d for unknown.example; check that it/,
    });
    await t.rejects(ask('https://web.example', { url: 'http://127.0.0.1:3130' }), {
      message: /ECONNREFUSED.*\(through the proxy 127.0.0.1:3130\)$/,
    });
    await t.rejects(send('https://web.example', { proxy, variables: 'never' }), { message: /certificate/ });
    t.match(String((await ask('http://s3.example:8333/backups')).body), '<Code>AccessDenied', 'plain HTTP');
    const front = createTlsServer({ cert, key }, (socket) =>
      pipeline(socket, connect(3128, '127.0.0.1'), socket, () => undefined),
    );
    await once(front.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => void front.close());
    const url = `https://127.0.0.1:${(front.address() as AddressInfo).port}`;
    await t.rejects(ask('https://web.example', { url }), { message: /certificate.*through the proxy/ });
    // Each request is a race between the TLS handshake and Node.js.
    const repeat = `import { send } from './outgoing/send.js';
      const [url, proxy] = JSON.parse(process.argv[1]);
      const seen = new Set();
      for (let sent = 0; sent < 40; sent += 1) seen.add(await send(url, { proxy }).then(({ status }) => status, String));
      console.log(JSON.stringify([...seen]));`;
    for (const [target, by, status] of [
      ['https://web.example', proxy.url, 200],
      ['https://web.example', url, 200],
      ['http://s3.example:8333/backups', url, 403],
    ] as const) {
      const args = ['--input-type=module', '-e', repeat, JSON.stringify([target, { ...proxy, url: by }])];
      t.strictSame(await run(args, { SSL_CERT_FILE: at('ca') }), [status], `${target} by ${by}`);
    }
  });
}

if (process.argv.includes('--isolated')) await testBehindProxy();
else {
  const flags = ['--net', ...(process.getuid?.() === 0 ? [] : ['--map-root-user'])];
  t.spawn(
    'unshare',
    [...flags, process.execPath, import.meta.filename, '--isolated'],
    { skip, timeout: 600_000 },
    'behind tinyproxy',
  );
}
