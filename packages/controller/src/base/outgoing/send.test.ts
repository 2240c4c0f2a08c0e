import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { CertificateAuthority } from '@shoal/common';
import t, { type Test } from 'tap';
import { OutgoingError } from './outgoing-error.js';
import { type Outgoing, send } from './send.js';

const ask = (url: string, request: Partial<Outgoing> = {}) =>
  send(url, { proxy: undefined, variables: 'never', ...request });
/** The body of the answer, or the kind of failure with its message. */
const outcome = (url: string, request?: Partial<Outgoing>) =>
  ask(url, request).then(
    ({ body }) => String(body),
    ({ failure, message }: OutgoingError) => `${failure}: ${message}`,
  );
const greet: RequestListener = (_request, response) => response.end('hello');

async function serve(t: Test, listener: RequestListener, tls?: ServerOptions) {
  const server = tls ? createTlsServer(tls, listener) : createServer(listener);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  return { server, url: `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function authority(clusterName: string, host = '127.0.0.1') {
  const ca = await CertificateAuthority.create({ clusterName, now: Date.now() });
  const { certificatePem: cert, keyPem: key } = await ca.issueServer({ hosts: [host], days: 1 });
  return { ca: ca.certificatePem, cert, key };
}

t.test("ca replaces the host's authorities, and extraCa adds to them", async (t) => {
  const [company, other] = [await authority('company'), await authority('other')];
  const { url } = await serve(t, greet, company);
  const trusting = (trust: NonNullable<Outgoing['trust']>) => outcome(url, { trust, keepAlive: true });
  t.equal(await trusting({ insecure: true }), 'hello');
  t.equal(await trusting({ ca: company.ca }), 'hello');
  t.equal(await trusting({ extraCa: company.ca }), 'hello');
  t.match(await trusting({}), /^untrusted/, "open connections of others aren't used");
  const { env } = process;
  t.teardown(() => void Object.assign(process, { env }));
  for (const name of ['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS']) {
    process.env = { [name]: join(t.testdir({ ca: company.ca }), 'ca') };
    t.equal(await trusting({}), 'hello', name);
    t.equal(await trusting({ extraCa: other.ca }), 'hello');
    t.match(await trusting({ ca: other.ca }), /^untrusted/);
  }
});

t.test('a wrong name and a server without TLS are explained', async (t) => {
  const wrong = await authority('company', 'other.example');
  t.match(
    await outcome((await serve(t, greet, wrong)).url, { trust: { ca: wrong.ca } }),
    /^connection: .*altnames/,
  );
  t.equal(await outcome((await serve(t, greet)).url.replace('http', 'https')), "not-tls: it doesn't use TLS");
});

t.test('a client certificate is only sent with its own requests', async (t) => {
  const company = await authority('company');
  const listener: RequestListener = ({ socket }, response) =>
    response.end(String((socket as TLSSocket).getPeerX509Certificate() !== undefined));
  const { url } = await serve(t, listener, { ...company, requestCert: true, rejectUnauthorized: false });
  t.equal(await outcome(url, { trust: company, keepAlive: true }), 'true');
  t.equal(await outcome(url, { trust: { ca: company.ca }, keepAlive: true }), 'false');
});

t.test('a long answer is an error, or is cut', async (t) => {
  const { url } = await serve(t, ({ url = '' }, response) => response.end('x'.repeat(Number(url.slice(1)))));
  t.equal((await ask(`${url}/1048576`)).body.length, 1_048_576);
  t.equal(await outcome(`${url}/1048577`), 'too-large: the answer is larger than 1 MiB');
  const endless = await serve(t, (_request, response) => response.write('abcdef'));
  t.equal(await outcome(endless.url, { maxBytes: 3, mayCut: true }), 'abc');
  t.equal(await outcome(endless.url, { maxBytes: 0, mayCut: true }), '');
});

t.test('the time limit and the signal cover the headers, the body and the proxy', async (t) => {
  const silent = await serve(t, ({ url }, response) => url === '/body' && response.write('x'));
  silent.server.on('connect', (_request, socket) => t.teardown(() => socket.destroy()));
  const cases: [string, Partial<Outgoing>][] = [
    [silent.url, {}],
    [`${silent.url}/body`, {}],
    ['https://server.invalid', { proxy: { url: silent.url } }],
  ];
  for (const [url, request] of cases) {
    t.equal(await outcome(url, { ...request, timeoutMs: 50 }), 'timeout: no answer within 0.05 s');
    await t.rejects(ask(url, { ...request, signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' });
  }
});

t.test('an answer that breaks off is an error', async (t) => {
  const { url } = await serve(t, (_request, response) => response.write('x', () => response.destroy()));
  t.match(await outcome(url), /^connection: /);
});

t.test("a large body is sent once the server agrees, and its refusal isn't lost", async (t) => {
  const { server, url } = await serve(t, async (request, response) =>
    response.end(`${(await buffer(request)).length}`),
  );
  const upload = { method: 'PUT', body: Buffer.alloc(20_000_000), isTransfer: true };
  t.equal(await outcome(url, upload), '20000000');
  server.on('checkContinue', (_request, response) => response.writeHead(403).end('refused'));
  t.equal(await outcome(url, upload), 'refused');
});

t.test('redirects are followed only if asked for, and the login stays at its origin', async (t) => {
  const listener: RequestListener = ({ url = '', headers }, response) => {
    const location = url === '/loop' ? url : new URLSearchParams(url.slice(1)).get('to');
    response
      .writeHead(location ? 307 : 200, location ? { location } : {})
      .end(headers.authorization ?? 'nobody');
  };
  const [{ url }, other] = [await serve(t, listener), await serve(t, listener)];
  const following = { redirects: 2, headers: { authorization: 'Bearer token' } };
  t.equal((await ask(`${url}/?to=/`)).status, 307);
  t.equal(await outcome(`${url}/?to=/`, following), 'Bearer token');
  t.equal(await outcome(`${url}/?to=${other.url}`, following), 'nobody');
  t.equal(await outcome(`${url}/loop`, following), 'redirect: redirects more than 2 times');
  t.equal(await outcome(`${url}/?to=http://[`, following), 'redirect: redirects to an invalid URL');
  const guard = ({ origin }: URL) => {
    if (origin !== url) throw new OutgoingError('guard', 'elsewhere');
    return {};
  };
  t.equal(await outcome(`${url}/?to=${other.url}`, { ...following, guard }), 'guard: elsewhere');
});

t.test('secrets are removed from answers, and errors have no path', async (t) => {
  const { url } = await serve(t, ({ url, headers }, response) =>
    url === '/' ? response.end(`${headers.authorization}, ${headers['x-key']}`) : response.destroy(),
  );
  const headers = { authorization: 'Bearer first-secret', 'x-key': 'second-secret' };
  const { body, redact } = await ask(url, { headers, secrets: [{ name: 'key', value: 'second-secret' }] });
  t.equal(redact(String(body)), 'Bearer [secret login], [secret key]');
  t.equal(await outcome(`${url}/third-secret?key=fourth`, { headers }), 'connection: socket hang up');
});

t.test('the controller has no other HTTP client', async (t) => {
  const sources = join(import.meta.dirname, '../../../src');
  const client =
    /import [^;]*\b(get|request|connect|https?)\b[^;]* from 'node:http[s2]?'|(?<![.\w])fetch\(|globalThis\.fetch|from '(undici|axios)'/;
  const found = readdirSync(sources, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts') && !file.includes('.test.'))
    .filter((file) => client.test(readFileSync(join(sources, file), 'utf8')));
  // These only connect within the cluster: to etcd, and to the leader.
  const internal = /^(base\/etcd|serve\/front)\//;
  t.strictSame(
    found.filter((file) => !internal.test(file)),
    ['base/outgoing/send.ts'],
  );
});
