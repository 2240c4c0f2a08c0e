import { once } from 'node:events';
import { createServer, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { pipeline } from 'node:stream';
import { promisify } from 'node:util';
import { imageArchitecture } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { parseChallenge } from './challenge.js';
import {
  createPins,
  issueCertificate,
  patient,
  pinned,
  pinServices,
  serve,
  service,
} from './image-pins.test.support.js';
import { avoidLocal, isLocal } from './local-addresses.js';
import { digestOf } from './registry.test.support.js';
import { send } from './registry-http.js';
import { repositoryUrl } from './repository-client.js';

process.env['no_proxy'] = '*';
const skip = needs('openssl');
let tls: ReturnType<typeof issueCertificate>;
let login: { ca: string; username: string; password: string };
if (!skip) {
  tls = issueCertificate(t);
  login = { ca: tls.ca, username: 'ada', password: 'hunter22' };
}
const index = JSON.stringify({ manifests: [{ platform: { os: 'linux', architecture: 'amd64' } }] });
const digest = digestOf(index);

function answer(_request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(200, { 'docker-content-digest': digest }).end(index);
}

function withPassword(listener: RequestListener): RequestListener {
  return (request, response) => {
    if (request.headers.authorization) listener(request, response);
    else response.writeHead(401, { 'www-authenticate': 'Basic realm="x"' }).end();
  };
}

t.test('names and headers are understood', async (t) => {
  const { href } = repositoryUrl({ registry: 'docker.io', repository: 'library/nginx' });
  t.equal(href, 'https://registry-1.docker.io/v2/library/nginx/');
  const challenge = parseChallenge(
    'Basic realm="x", BEARER Realm="https://a/?b=1,2", service=c,error="\\"d\\""',
  );
  t.equal(challenge?.scheme, 'bearer');
  t.strictSame([...(challenge?.parameters ?? [])].flat(), [
    'realm',
    'https://a/?b=1,2',
    'service',
    'c',
    'error',
    '"d"',
  ]);
  t.equal(parseChallenge('Negotiate'), undefined);
  t.strictSame(['x64', 'aarch64', 'armhf', 'ppc64el'].map(imageArchitecture), [
    'amd64',
    'arm64',
    'arm',
    'ppc64le',
  ]);
});

t.test('a manifest is read once, and not at all if its digest is pinned', async (t) => {
  const methods: unknown[] = [];
  const image = `${await serve(t, (request, response) => {
    methods.push(request.method);
    answer(request, response);
  })}/web:1`;
  const pins = createPins();
  const { images } = await pinServices([...service('a', image), ...service('b', image)], { pins });
  t.strictSame(methods.splice(0), ['HEAD', 'GET']);
  await pinned(image, undefined, { pins });
  await pinned(image, undefined, { previous: images });
  t.strictSame(methods, ['HEAD', 'HEAD']);
});

t.test('the digest is computed if HEAD or its header is missing', async (t) => {
  for (const status of [200, 405]) {
    const host = await serve(t, ({ method }, response) =>
      response.writeHead(method === 'HEAD' ? status : 200).end(index),
    );
    t.equal(await pinned(`${host}/web`), digest);
  }
});

t.test('short failures are retried', async (t) => {
  const failures = [503, 0, 200, 429];
  const host = await serve(t, (request, response) => {
    const status = failures.shift() ?? 200;
    if (status === 0) response.destroy();
    else if (status === 200) answer(request, response);
    else response.writeHead(status).end();
  });
  t.equal(await pinned(`${host}/web`), digest);
});

t.test('faulty answers are explained, without their bodies or secrets', { skip }, async (t) => {
  const errors = JSON.stringify({ errors: [{ code: 'UNSUPPORTED', message: 'bad\nhunter22' }] });
  const cases: [RegExp, number, Record<string, string>, string?][] = [
    [/answered 500\. If/, 500, {}, 'private'],
    [/answered 400\. If/, 400, {}, '{"message":"private"}'],
    [/answered 400 \(UNSUPPORTED: bad \[secret password\]\)\./, 400, {}, errors],
    [/answered 429\. Its rate limit is reached/, 429, { 'retry-after': '3600' }],
    [/answer is not the manifest of an image\. If/, 200, {}, '<html>private'],
    [/obsolete format/, 200, {}, '{"schemaVersion":1}'],
    [/doesn't match sha256:/, 200, { 'docker-content-digest': digestOf('other') }, index],
    [/sent more than 4 MiB/, 200, {}, ' '.repeat(5 << 20)],
    [/redirects more than 5 times/, 307, { location: '/again' }],
    [/names no valid token server/, 401, { 'www-authenticate': 'Bearer' }],
  ];
  for (const [message, status, headers, body] of cases) {
    const host = await serve(t, (_request, response) => response.writeHead(status, headers).end(body));
    await t.rejects(pinned(`${host}/web`, { ...login, insecure: true }), message);
  }
});

t.test('the login is sent neither to other hosts nor over plain HTTP', { skip }, async (t) => {
  const seen: unknown[] = [];
  const record: RequestListener = (request, response) => {
    seen.push(request.headers.authorization);
    if (request.url === '/login') response.writeHead(401, { 'www-authenticate': 'Basic realm="x"' }).end();
    else answer(request, response);
  };
  const [other, plain] = [await serve(t, record, tls), await serve(t, record)];
  const pinVia = async (status: number, headers: Record<string, string>) => {
    const listener = withPassword((_request, response) => response.writeHead(status, headers).end());
    return pinned(`${await serve(t, listener, tls)}/web`, login);
  };
  t.equal(await pinVia(307, { location: `https://${other}/` }), digest);
  await t.rejects(pinVia(307, { location: `https://${other}/login` }), /answered 401/);
  await t.rejects(pinVia(307, { location: `http://${plain}/` }), /without HTTPS/);
  const headers = { 'www-authenticate': `Bearer realm="http://${plain}/"` };
  const host = await serve(t, (_request, response) => response.writeHead(401, headers).end(), tls);
  await t.rejects(pinned(`${host}/web`, login), /without HTTPS/);
  t.strictSame(seen, [undefined, undefined, undefined]);
});

t.test(
  'a host that the registry redirects to is asked for a token, without the login',
  { skip },
  async (t) => {
    const asked = new Set<string>();
    const mirror: string = await serve(
      t,
      (request, response) => {
        const { url = '', headers } = request;
        const challenge = `Bearer realm="https://${mirror}/token",scope="repository:mirror/web:pull"`;
        if (url.startsWith('/token')) {
          asked.add(`${decodeURIComponent(url)} ${headers.authorization}`);
          response.end('{"token":"anyone"}');
        } else if (headers.authorization === 'Bearer anyone') answer(request, response);
        else response.writeHead(401, { 'www-authenticate': challenge }).end();
      },
      tls,
    );
    const redirect = withPassword(({ url }, response) =>
      response.writeHead(307, { location: `https://${mirror}${url}` }).end(),
    );
    t.equal(await pinned(`${await serve(t, redirect, tls)}/web`, login), digest);
    t.strictSame([...asked], ['/token?scope=repository:mirror/web:pull undefined']);
  },
);

t.test("variants that podman doesn't pick from an index don't count", async (t) => {
  const pin = async (architecture: string, ...variants: (string | undefined)[]) => {
    const manifests = variants.map((variant) => ({ platform: { os: 'linux', architecture, variant } }));
    const host = await serve(t, (_request, response) => response.end(JSON.stringify({ manifests })));
    return pinned(`${host}/web`, undefined, { nodes: [{ name: 'n1', site: 'a', architecture }] });
  };
  await t.rejects(pin('amd64', 'v2', 'v3'), /no variant for amd64 \(n1\); it has amd64\/v2.* amd64\/v3/);
  await t.rejects(pin('arm64', 'v9'), /it has arm64\/v9/);
  await t.resolves(Promise.all([pin('amd64', 'v2', undefined), pin('arm64', 'v8'), pin('arm', 'v7')]));
});

t.test("a remote registry can't refer to the controller's own host", async (t) => {
  const host = await serve(t, (_request, response) => response.end(String(t.fail('a request'))));
  const signal = new AbortController().signal;
  const connection = { hostname: 'registry.example', access: { insecure: true }, pausesMs: [], signal };
  const request = { method: 'GET', url: new URL(`http://${host}/`), accept: '*/*' } as const;
  await t.rejects(send(request, connection), /a local address of the controller/);
  await t.rejects(promisify(avoidLocal('name').lookup)('localhost', { all: true }), /a local address/);
  t.ok(['localhost', '[::1]', '[::ffff:7f00:1]', 'fe80::1'].every(isLocal));
  t.notOk(['192.0.2.1', '[2001:db8::1]', 'registry.example'].some(isLocal));
});

t.test('pinned names wait only once for a silent registry', async (t) => {
  const asked = new Set<unknown>();
  const host = await serve(t, ({ url }) => asked.add(url));
  const names = Array.from({ length: 12 }, (_, at) => `s${at}`);
  const previous = Object.fromEntries(names.map((name) => [name, { [`${host}/${name}:1`]: { digest } }]));
  const pins = createPins({ retryPolicies: { first: patient, again: { timeoutMs: 300, pausesMs: [] } } });
  const lines = names.flatMap((name) => service(name, `${host}/${name}:1`));
  const { images, warnings } = await pinServices(lines, { pins, previous });
  t.strictSame(images, previous);
  t.equal(warnings.filter((warning) => warning.includes("didn't answer within 0.3 s")).length, 12);
  t.ok(asked.size <= 4);
});

t.test('it uses the proxy of the environment', { skip }, async (t) => {
  const host = await serve(t, answer, tls);
  const targets: unknown[] = [];
  const proxy = createServer().on('connect', ({ url }, socket) => {
    targets.push(url);
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(Number(host.split(':')[1]), '127.0.0.1'), socket, () => undefined);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const { env } = process;
  process.env = { https_proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  t.teardown(() => {
    process.env = env;
    proxy.close();
  });
  t.equal(await pinned(`${host}/web`, { ca: tls.ca }), digest);
  t.strictSame(targets, [host, host]);
});
