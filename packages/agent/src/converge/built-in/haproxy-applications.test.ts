import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Params } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { readServiceMetrics } from '../../observe/host/service-metrics.js';
import { ask, Backend } from '../testing/backend.test.support.js';
import { member, startHost, type TestHost } from '../testing/harness.test.support.js';
import { callGrpc, certificateFor, grpcBackend } from '../testing/http2.test.support.js';
import { certificate, dataDirectory, fewer, manifest, serving } from './balancers.test.support.js';

// The blueprint haproxy with the real program, before applications as people run them, in clusters of any size.

const skip = needs('haproxy');

async function converged(host: TestHost, revision: number, params: Params): Promise<void> {
  const base: Params = { listenOn: 'node', listenPort: 8080, ...fewer.haproxy };
  const report = await host.converge(manifest('haproxy', revision, { ...base, ...params }));
  if (report.failedHash !== '') throw new Error(`${report.failure?.message}\n${report.failure?.output}`);
}

t.test(
  'clients get the certificate at the path that the spec names now',
  { skip: skip || needs('openssl') },
  async (t) => {
    const address = '127.41.7.9';
    const backend = new Backend('127.41.7.1', 18400);
    await backend.start();
    t.teardown(() => backend.die());
    const directory = t.testdir();
    const made = (name: string): string => {
      const { certificate: text, key } = certificate(t, name);
      const path = join(directory, `${name}.pem`);
      writeFileSync(path, `${text}${key}`);
      return path;
    };
    const members = [member('lb', address), serving('a', '127.41.7.1')];
    const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
    const tls = { tlsPort: 8443, tlsRedirect: true };
    await converged(host, 1, { ...tls, tlsCertificate: made('first.example') });
    t.equal(await certificateFor(address, 'any.example'), 'first.example');
    await converged(host, 2, { ...tls, tlsCertificate: made('second.example') });
    t.equal(await certificateFor(address, 'any.example'), 'second.example');
    const { certificate: text, key } = certificate(t, 'third.example');
    await converged(host, 3, { ...tls, tlsCertificate: text, tlsKey: key });
    t.equal(await certificateFor(address, 'any.example'), 'third.example');
    await converged(host, 4, { ...tls, tlsCertificate: directory });
    t.equal(await certificateFor(address, 'second.example'), 'second.example', 'one for each name');

    const long = `/login?SAMLRequest=${'x'.repeat(6000)}`;
    const redirect = await ask(`http://${address}:8080${long}`);
    t.equal(redirect.headers.location, `https://${address}:8443${long}`);
    const logged = () => host.output.find((line) => line.includes('SAMLRequest'));
    await until('the request in the access log', logged);
    t.match(JSON.parse(logged() ?? '').path, long);
  },
);

t.test('gRPC reaches a node, and its trailers the client', { skip }, async (t) => {
  const address = '127.41.7.10';
  await grpcBackend(t, '127.41.7.2', 18400);
  const members = [member('lb', address), serving('a', '127.41.7.2')];
  const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
  await converged(host, 1, {});
  const reply = await callGrpc(`http://${address}:8080`, '/shop.Cart/Get');
  t.same(reply, { status: 200, host: `${address}:8080`, grpcStatus: '0' });
});

t.test('a body of more than 2 GiB is too large as well', { skip }, async (t) => {
  const address = '127.41.7.11';
  const host = await startHost(t, { dataDir: dataDirectory(t), address, members: [member('lb', address)] });
  await converged(host, 1, {});
  const headers = { 'content-length': String(3 * 1024 ** 3) };
  const { status } = await ask(`http://${address}:8080/`, { method: 'PUT', headers });
  t.equal(status, 413);
});

t.test('a change succeeds while clients hold all connections', { skip }, async (t) => {
  const address = '127.41.7.14';
  const host = await startHost(t, { dataDir: dataDirectory(t), address, members: [member('lb', address)] });
  await converged(host, 1, { maxConnections: 16 });
  const clients = Array.from({ length: 60 }, () => connect(8080, address).on('error', () => {}));
  const leave = () => clients.map((client) => client.destroy());
  t.teardown(leave);
  await Promise.all(clients.slice(0, 16).map((client) => once(client, 'connect')));
  await t.resolves(converged(host, 2, { maxConnections: 16, tries: 2 }));
  leave();
});

t.test('the figures of many sites are read', { skip }, async (t) => {
  const address = '127.41.7.13';
  const members = [1, 2, 3].map((i) => serving(`m${i}`, `127.42.0.${i}`));
  const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
  for (const count of [40, 130]) {
    const names = Array.from({ length: count }, (_, i) => `site-${i}`);
    const backends = Object.fromEntries(names.map((name) => [name, { service: 'gateway', port: 18400 }]));
    const sites = names.map((name) => ({ hosts: [name], backend: name }));
    await converged(host, count, { backends, sites, checkInterval: '60s' });
    const [totals, servers] = await Promise.all(
      host.converger.observed()[0]?.metrics.map((source) => readServiceMetrics(source)) ?? [],
    );
    t.type(totals?.['haproxy_frontend_http_requests_total'], 'number', `${count} sites`);
    t.equal(servers?.['server.127.42.0.1:18400.connections'], 0);
  }
});

t.test('any number of members can be served, and its figures are read', { skip }, async (t) => {
  const address = '127.41.7.12';
  const host = await startHost(t, { dataDir: dataDirectory(t), address, members: [member('lb', address)] });
  for (const [index, count] of [1, 2, 60, 200, 500].entries()) {
    const members = Array.from({ length: count }, (_, i) =>
      serving(`m${i}`, `127.42.${i >> 8}.${(i & 255) + 1}`),
    );
    host.members = [member('lb', address), ...members];
    await converged(host, index + 1, { checkInterval: '60s' });
    const source = host.converger.observed()[0]?.metrics[0];
    t.ok(source);
    if (source === undefined) return;
    const figures = await readServiceMetrics(source);
    t.type(figures?.['haproxy_backend_http_requests_total'], 'number', `${count} members`);
  }
});
