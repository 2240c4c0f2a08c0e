import { execFileSync } from 'node:child_process';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import {
  builtinBlueprintsDir,
  compileManifest,
  createTokenKey,
  type KeySetContent,
  loadBlueprints,
  type Params,
  parseYaml,
  runBlueprintChecks,
} from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { heldKeySetOf } from '../../trust/certificates/held-key-set.js';
import { noSupply } from '../../trust/certificates/supply.js';
import { suppliedWith } from '../certificates/supplied.js';
import { renderManifest } from '../render/render-manifest.js';
import { notifyingFiles } from '../steps/service-action.js';
import { startHost } from '../testing/harness.test.support.js';
import { dataDirectory } from './balancers.test.support.js';
import { endpoint, krakendManifest } from './krakend.test.support.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const node = { name: 'one', site: 'here', address: '192.0.2.1' };
const signingKey = { signingKey: 'login' };
const specOf = (params: Params) =>
  ({ cluster: 'test', services: { keys: { blueprint: 'jwks', nodes: 'all', params } } }) as const;
const [a, b] = await Promise.all([createTokenKey('login', 'ES256', 0), createTokenKey('login', 'ES256', 0)]);
const versionOf = (serial: number, ...keys: KeySetContent['keys']) =>
  heldKeySetOf('login', `v${serial}`, { serial, cacheSeconds: 1, tokenSeconds: 1, keys });
const first = versionOf(1, { ...a, state: 'current' });
const published = versionOf(2, { ...a, state: 'current' }, { ...b, state: 'next' });
const switched = versionOf(3, { ...a, state: 'previous' }, { ...b, state: 'current' });

t.test('jwks writes the key that signs for a group, and reloads the unit once for each step', async (t) => {
  const [dataDir, outside] = [dataDirectory(t), dataDirectory(t)];
  const [path, privatePath, calls] = ['a/jwks.json', 'b/key.pem', 'calls'].map((name) =>
    join(outside, name),
  ) as [string, string, string];
  const failed = join(outside, 'failed');
  const systemctl = `#!/bin/sh\nif [ "$1" = is-failed ]; then test -e ${failed}; else echo "$@" >> ${calls}; fi\n`;
  writeFileSync(join(outside, 'systemctl'), systemctl, { mode: 0o755 });
  const before = process.env['PATH'] ?? '';
  process.env['PATH'] = `${outside}:${before}`;
  t.teardown(() => {
    process.env['PATH'] = before;
  });
  const host = await startHost(t, { dataDir });
  const [owner, group] = [userInfo().username, String(execFileSync('id', ['-gn'])).trim()];
  const spec = specOf({
    signingKey,
    path,
    privatePath,
    privateFormat: 'pem',
    owner,
    group,
    reload: 'shoal-test-none.service',
  });
  host.converger.supply({ ...noSupply, keySets: [first] });
  await host.converge(compileManifest({ spec, blueprints, clusterId: 'test', node, revision: 1 }));
  for (const [set, signer] of [
    [published, a],
    [switched, b],
  ] as const) {
    host.converger.supply({ ...noSupply, keySets: [set] });
    await until(set.version, () => host.converger.report().supply?.keySets?.[0]?.version === set.version);
    t.match(JSON.parse(readFileSync(path, 'utf8')), { keys: [{ kid: a.kid }, { kid: b.kid }] });
    t.equal(readFileSync(privatePath, 'utf8'), signer.privateKey);
  }
  t.equal(statSync(privatePath).mode & 0o777, 0o640);
  t.equal(readFileSync(calls, 'utf8'), 'try-reload-or-restart shoal-test-none.service\n'.repeat(3));

  writeFileSync(failed, '');
  host.converger.supply({ ...noSupply, keySets: [versionOf(4, { ...b, state: 'current' })] });
  const reported = () => host.converger.report().supply?.keySets?.[0];
  await until('the result', () => reported()?.problem || reported()?.version === 'v4');
  t.match(reported(), { version: 'v3', problem: /^keys\/reload: / });
  t.match(JSON.stringify(host.events), /shoal-test-none.service has failed/);
});

t.test("jwks refuses parameters that can't work", async (t) => {
  const mistakes: [Params, RegExp][] = [
    [{ signingKey: 'login' }, /expected \{ signingKey: NAME \}/],
    [{ signingKey: { ...signingKey, public: true }, privatePath: '/b' }, /needs the private keys/],
    [{ signingKey, privatePath: '/a' }, /must differ from path/],
  ];
  for (const [params, message] of mistakes) {
    const spec = specOf({ path: '/a', ...params });
    await t.rejects(
      runBlueprintChecks(spec, blueprints, [node], parseYaml(JSON.stringify(spec), 'cluster.yaml')),
      { message },
    );
  }
});

t.test('krakend refuses private keys', async (t) => {
  const check = (params: Params) => {
    const spec = {
      cluster: 'test',
      services: { gateway: { blueprint: 'krakend', nodes: 'all', params } },
    } as const;
    return runBlueprintChecks(spec, blueprints, [node], parseYaml(JSON.stringify(spec), 'cluster.yaml'));
  };
  await t.rejects(check({ signingKey }), { message: /params.signingKey: .*public: true/ });
  await t.resolves(check({ signingKey: { ...signingKey, public: true } }));
  await t.resolves(check({}));
});

t.test('krakend restarts when a key is added, but not when another one signs', async (t) => {
  const manifest = krakendManifest(1, { endpoints: [endpoint], signingKey: { ...signingKey, public: true } });
  const directory = t.testdir();
  const filesWith = async (set: typeof first) => {
    const services = await renderManifest(
      manifest,
      { node, facts: {}, members: [], lease: { tier: 'free', limits: {} } },
      {
        supervisor: 'systemd',
        directoryOf: () => directory,
        pools: { last: () => undefined, took: () => {}, usesPort: () => {} },
        sizeOf: () => 1,
        proxiesOn: () => [],
        suppliedOf: async (service) =>
          suppliedWith(service, { certificates: [set], ca: '', challenges: undefined }, '/etc/ssl/shoal'),
      },
    );
    return services.map(notifyingFiles);
  };
  t.match(await filesWith(first), [{ '/etc/krakend/jwks.json': { notify: 'restart' } }]);
  t.strictNotSame(await filesWith(published), await filesWith(first));
  t.strictSame(await filesWith(switched), await filesWith(published));
});
