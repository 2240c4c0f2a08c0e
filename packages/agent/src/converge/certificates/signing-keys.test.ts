import { once } from 'node:events';
import { readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createTokenKey, jwksOf, type ManifestService, privateJwkOf } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { systemClock } from '../../host/clock.js';
import { heldKeySetOf } from '../../trust/certificates/held-key-set.js';
import { noSupply } from '../../trust/certificates/supply.js';
import { dataDirectory } from '../built-in/balancers.test.support.js';
import { manifestOf, startHost, type TestHost } from '../testing/harness.test.support.js';
import { fetchKids } from './fetch-kids.js';

const [a, b] = await Promise.all([createTokenKey('login', 'RS256', 0), createTokenKey('login', 'RS256', 0)]);

function supply({ converger }: TestHost, serial: number, key: typeof a): void {
  const content = { serial, cacheSeconds: 1, tokenSeconds: 1, keys: [{ ...key, state: 'current' }] } as const;
  converger.supply({ ...noSupply, keySets: [heldKeySetOf('login', `v${serial}`, content)] });
}

/** A service without a process. Its file `out` has the path that it gets, and the private key. */
function writer(name: string, isPublic: boolean, more: ManifestService['steps'] = []): ManifestService {
  const content =
    '{{ params.key }}\n{% assign key = signingKeys[params.key].keys[0] %}{{ key.privateKey }}{{ key.privateJwk }}';
  return {
    name,
    blueprint: 'writer',
    blueprintVersion: '1.0.0',
    params: { key: { signingKey: 'login' } },
    signingKeys: [{ path: ['key'], name: 'login', isPublic }],
    variables: {},
    steps: [{ type: 'file', id: 'out', path: '{{ service.directory }}/out', content }, ...more],
    process: { command: ['true'] },
    health: null,
    metrics: [],
    logs: [],
  };
}

const inUse = (host: TestHost) => host.converger.report().supply?.keySets?.[0];

t.test(
  'a service that only validates gets no private key, even if another one on the node does',
  async (t) => {
    const dataDir = dataDirectory(t);
    const host = await startHost(t, { dataDir });
    supply(host, 1, a);
    await host.converge(manifestOf(1, writer('signer', false), writer('validator', true)));
    const written = (service: string): string =>
      readFileSync(join(dataDir, 'services', service, 'out'), 'utf8');
    t.ok(written('signer').includes(a.privateKey));
    const path = written('validator').trim();
    t.strictSame([readFileSync(path, 'utf8').trim(), statSync(path).mode & 0o777], [jwksOf([a]), 0o644]);
    for (const file of ['certificates', 'state.json'])
      t.notMatch(readFileSync(join(dataDir, 'converge', file), 'utf8'), 'PRIVATE KEY');
  },
);

t.test('a version whose command fails is tried again, and the output shows no private key', async (t) => {
  const dataDir = dataDirectory(t);
  let skippedMs = 0;
  const host = await startHost(t, {
    dataDir,
    clock: { ...systemClock, elapsed: () => systemClock.elapsed() + skippedMs },
  });
  const [directory, broken] = [join(dataDir, 'services/signer'), join(dataDir, 'broken')];
  const script = `if test -e ${broken}; then cat out; exit 1; fi; cp out loaded`;
  const signer = writer('signer', false, [
    { type: 'exec', id: 'load', directory, check: ['cmp', 'out', 'loaded'], command: ['sh', '-c', script] },
  ]);
  supply(host, 1, a);
  await host.converge(manifestOf(1, signer));
  writeFileSync(broken, '');
  supply(host, 2, b);
  await until('the refusal', () => inUse(host)?.problem);
  t.match(inUse(host), { version: 'v1', current: a.kid, problemVersion: 'v2', problem: /^signer\/load: / });
  t.ok(readFileSync(join(directory, 'out'), 'utf8').includes(a.privateKey));
  const shown = JSON.stringify([host.events, host.converger.report()]);
  t.match(shown, '[secret signing key login]');
  const { d, p, q, dp, dq, qi } = JSON.parse(privateJwkOf(b));
  for (const secret of [d, p, q, dp, dq, qi, b.privateKey.split('\n')[10]]) t.notOk(shown.includes(secret));
  rmSync(broken);
  skippedMs = 120_000;
  host.converger.factsChanged();
  await until('the retry', () => inUse(host)?.version === 'v2');
});

t.test('only the kids of a JWKS count as an answer', async (t) => {
  const bodies: Record<string, string> = {
    '/good': '{"keys":[{"kid":"b"},{},{"kid":"a"}]}',
    '/page': '<html>',
    '/large': ' '.repeat(2 * 1024 * 1024),
  };
  const server = createServer(({ url = '' }, response) =>
    response.writeHead(url in bodies ? 200 : 503).end(bodies[url]),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close());
  const ask = (path: string) =>
    fetchKids(
      `http://127.0.0.1:${(server.address() as AddressInfo).port}/${path}`,
      new AbortController().signal,
    );
  t.strictSame(await ask('good'), { kids: ['a', 'b'] });
  t.match(await ask('page'), { unknown: /isn't a JWKS$/ });
  t.match(await ask('large'), { unknown: /larger than 1 MiB$/ });
  t.match(await ask('down'), { unknown: /answered 503$/ });
});
