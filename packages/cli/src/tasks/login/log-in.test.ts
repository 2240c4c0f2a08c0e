import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { CertificateAuthority } from '@shoal/common';
import t, { type Test } from 'tap';
import { type ConsoleServer, consoleUrl, post } from './console-client.js';
import { contextName } from './log-in.js';
import { parseFingerprint, trustConsole } from './trust.js';

const newCa = () => CertificateAuthority.create({ clusterName: 'harbor', now: Date.now() });
const start = (server: ConsoleServer) => post<{ code: string }>(server, 'start', {}, 'code');

async function listen(t: Test, server: Server, scheme: string): Promise<URL> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => void server.close());
  return new URL(`${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

t.test('addresses and fingerprints are accepted as people paste them', async (t) => {
  t.same(
    ['ctl', 'ctl:8443', '[::1]', 'HTTPS://Ctl/nodes?a=1'].map((text) => consoleUrl(text).href),
    ['https://ctl:9897/', 'https://ctl:8443/', 'https://[::1]:9897/', 'https://ctl/'],
  );
  for (const text of ['', 'ftp://ctl', 'a b']) t.throws(() => consoleUrl(text), { code: 'invalid_input' });
  t.equal(parseFingerprint(`SHA256${':AB'.repeat(32)}`), 'ab'.repeat(32));
  t.throws(() => parseFingerprint('abcd'), { code: 'invalid_input' });
});

t.test('clusters with the same name get different contexts', async (t) => {
  const known = [{ name: 'shoal', clusterId: 'aaaaaaaa' }];
  const other = { clusterName: 'shoal', clusterId: 'bbbbbbbb' };
  t.equal(contextName(known, { ...other, clusterId: 'aaaaaaaa' }, undefined), 'shoal');
  t.equal(contextName(known, other, undefined), 'shoal-bbbbbb');
  t.throws(() => contextName(known, other, 'shoal'), { code: 'already_exists', reason: 'context-taken' });
});

t.test(
  "a console is trusted by fingerprint or by the system's CAs, and gets no request before",
  async (t) => {
    const [ca, other] = [await newCa(), await newCa()];
    const { certificatePem: cert, keyPem: key } = await ca.issueServer({ hosts: ['127.0.0.1'], days: 1 });
    let requests = 0;
    const server = createTlsServer({ cert, key }, (_request, response) => {
      requests += 1;
      response.end('{"code":"A"}');
    });
    const url = await listen(t, server, 'https');
    await t.rejects(trustConsole(url, other.fingerprint), {
      code: 'permission_denied',
      reason: 'server-other-ca',
    });
    await t.rejects(trustConsole(url, undefined), {
      code: 'permission_denied',
      reason: 'console-not-trusted',
      message: ca.fingerprint,
    });
    t.equal(requests, 0);
    const pinned = await trustConsole(url, ca.fingerprint);
    t.same(await start(pinned), { code: 'A' });
    process.env['SSL_CERT_FILE'] = join(t.testdir({ ca: ca.certificatePem }), 'ca');
    t.same(await start(await trustConsole(url, undefined)), { code: 'A' });
    const replaced = await other.issueServer({ hosts: ['127.0.0.1'], days: 1 });
    server.setSecureContext({ cert: replaced.certificatePem, key: replaced.keyPem });
    await t.rejects(start(pinned), /certificate/, 'each request is verified');
    t.equal(requests, 2);
  },
);

t.test('other servers and broken proxies are explained', async (t) => {
  const cases: readonly [RequestListener, string][] = [
    [(_, response) => response.end('<html>'.repeat(100_000)), 'console-not-found'],
    [(_, response) => response.writeHead(302, { location: '/' }).end(), 'console-not-found'],
    [(_, response) => response.writeHead(404).end('{"error":{"code":"not_found"}}'), 'console-not-found'],
    [(_, response) => response.writeHead(502).end('null'), 'server-unreachable'],
    [(request) => request.socket.destroy(), 'server-unreachable'],
  ];
  for (const [answer, reason] of cases)
    await t.rejects(start({ url: await listen(t, createServer(answer), 'http'), tls: {} }), {
      name: 'ShoalError',
      reason,
    });
});
