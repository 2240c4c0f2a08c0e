import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { readControllerConfig } from '../../config.js';
import { callHook } from './dns-hook.js';
import { nameServersOf } from './dns-lookup.js';
import type { DnsHook, DnsProvider } from './settings.js';

const record = { fqdn: '_acme-challenge.shop.example.', value: 'proof' };
const { signal } = new AbortController();

function provider(hook: DnsHook, timeoutMs = 20_000): DnsProvider {
  return { name: 'zone', hook, timeoutMs, propagationTimeoutMs: 1000, resolvers: [] };
}

t.test("the HTTP hook posts what lego's httpreq posts", async (t) => {
  const passwordFile = join(t.testdir({ password: 'hunter2\n' }), 'password');
  const received: unknown[] = [];
  const server = createServer(async (request, response) => {
    received.push([request.method, request.url, request.headers.authorization, await json(request)]);
    response.writeHead(request.url === '/dns/present' ? 200 : 403).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/dns/`;
  const zone = provider({ url, user: 'shoal', passwordFile });
  await callHook(zone, 'present', record, signal);
  await t.rejects(callHook(zone, 'cleanup', record, signal), {
    message: `DNS provider "zone" couldn't remove the record ${record.fqdn}: the server answered 403`,
  });
  const login = `Basic ${btoa('shoal:hunter2')}`;
  t.strictSame(received, [
    ['POST', '/dns/present', login, record],
    ['POST', '/dns/cleanup', login, record],
  ]);
});

t.test('a command that is missing, fails or hangs is named', async (t) => {
  const command = join(t.testdir(), 'hook');
  const present = (timeoutMs?: number) =>
    callHook(provider({ command }, timeoutMs), 'present', record, signal);
  await t.rejects(present(), { reason: 'acme-dns-hook-failed', message: /hook ENOENT$/ });
  await writeFile(command, '#!/bin/sh\necho first >&2\necho "REFUSED $*" >&2\nexit 2\n', { mode: 0o755 });
  await t.rejects(present(), {
    message: `${command} ended with exit code 2: REFUSED present ${record.fqdn} proof`,
  });
  await writeFile(command, '#!/bin/sh\nsleep 100 &\necho $! > "$0.pid"\nwait\n');
  await t.rejects(present(1000), { message: /it didn't finish within 1 s$/ });
  const pid = (await readFile(`${command}.pid`, 'utf8')).trim();
  await until(
    "the hook's child to end",
    async () => (await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')) === '',
  );
});

t.test('by default, the name servers of the nearest zone are asked', async (t) => {
  const from = (table: Record<string, string[]>) => async (name: string) =>
    table[name] ?? Promise.reject(new Error('ENODATA'));
  const resolver = {
    resolveCname: from({}),
    resolveNs: from({ 'shop.example.': ['a.example', 'b.example'], 'example.': ['top.example'] }),
    resolve4: from({ 'a.example': ['127.0.0.2'], 'top.example': ['127.0.0.3'] }),
  };
  t.strictSame(await nameServersOf(record.fqdn, resolver), ['127.0.0.2:53']);
  t.strictSame(await nameServersOf('a.test.', resolver), []);
});

t.test('providers are read from controller.yaml, with defaults', async (t) => {
  const configFile = join(t.testdir(), 'controller.yaml');
  const read = async (providers: string) => {
    await writeFile(configFile, `acme:\n  dnsProviders: [${providers}]\n`);
    return (await readControllerConfig({ configFile })).acme?.dnsProviders;
  };
  const zone = '{ name: zone, command: /bin/hook }';
  t.strictSame(await read(zone), [
    { ...provider({ command: '/bin/hook' }, 60_000), propagationTimeoutMs: 120_000 },
  ]);
  await t.rejects(read(`${zone}, ${zone}`), { message: 'acme.dnsProviders[1].name: "zone" is used twice' });
  await t.rejects(read('{ name: zone }'), { message: /exactly one of command and url/ });
  await t.rejects(read('{ name: zone, command: /bin/hook, timeout: 2h }'), {
    message: 'acme.dnsProviders[0].timeout: expected 1s to 30m, found 2h',
  });
});
