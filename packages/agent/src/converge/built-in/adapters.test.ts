import {
  builtinBlueprintsDir,
  canonicalJson,
  compileManifest,
  loadBlueprints,
  type Manifest,
  type Params,
  type ParamValue,
} from '@shoal/common';
import { t } from 'tap';
import { withTexts } from '../../trust/secrets/with-values.js';
import { renderManifest } from '../render/render-manifest.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const node = { name: 'one', site: 'here', address: '10.0.0.1' };
const directory = t.testdir();
const secret = { secret: 'hidden' };

/** As a node receives it. */
function manifestOf(blueprint: string, params: Params): Manifest {
  const spec = { cluster: 'c', services: { edge: { blueprint, nodes: 'all' as const, params } } };
  const sources = { spec, blueprints, node, clusterId: 'c', revision: 1, secrets: { hidden: '1' } };
  return JSON.parse(canonicalJson(compileManifest(sources)));
}

/** All files of the service, if the secret has this value. */
async function filesOf(manifest: Manifest, text: string): Promise<string> {
  const services = manifest.services.map((one) =>
    withTexts(
      one,
      (one.secrets ?? []).map(({ path }) => ({ path, text, what: 'secret' })),
    ),
  );
  const pools = { last: () => undefined, took: () => {}, usesPort: () => {} };
  const [service] = await renderManifest(
    { ...manifest, services },
    { node, facts: {}, members: [], lease: { tier: 'free', limits: {} } },
    { supervisor: 'process', directoryOf: () => directory, pools, sizeOf: () => 1, proxiesOn: () => [] },
  );
  return (service?.steps ?? []).map((step) => (step.type === 'file' ? step.content : '')).join('\n');
}

const withRoute = (route: Params, backend: Params = {}): Params => ({
  backends: { app: { servers: [{ address: 'app:80' }], ...backend } },
  sites: [
    { hosts: ['shop.example'], allow: ['10.0.0.0/8'], routes: [{ path: '/a', backend: 'app', ...route }] },
  ],
});

type Case = readonly [text: string, paramsWith: (value: ParamValue) => Params];

const passedThrough: readonly Case[] = [
  ['a password', (value) => withRoute({ passwords: { ann: value } })],
  ['a token', (value) => withRoute({ requestHeaders: { Z: 'plain', A: value } })],
  ['a-key', (value) => withRoute({ headers: { 'X-Key': value } })],
  ['inner:81', (value) => withRoute({}, { servers: [{ address: value }], hostHeader: value })],
];
const compiledFrom: readonly Case[] = [
  ['/hook/x.y', (value) => withRoute({ path: value, public: true, rewrite: '/' })],
  ['192.0.2.1', (value) => withRoute({ deny: [value] })],
  ['2k', (value) => withRoute({ maxBodySize: value })],
];
const snippet: Case = [
  'location /b { proxy_set_header X-Key 1; }',
  (extraConfig) => ({ ...withRoute({}), extraConfig }),
];

for (const blueprint of ['haproxy', 'nginx-lb']) {
  t.test(`${blueprint}: a secret gives the same files as its text`, async (t) => {
    for (const [text, paramsWith] of [...passedThrough, ...compiledFrom, snippet]) {
      const plain = await filesOf(manifestOf(blueprint, paramsWith(text)), '');
      t.equal(await filesOf(manifestOf(blueprint, paramsWith(secret)), text), plain, text);
    }
  });

  t.test(`${blueprint}: a node only needs the adapter if a secret shapes the routes`, async (t) => {
    const adapterOf = ([, paramsWith]: Case) =>
      manifestOf(blueprint, paramsWith(secret)).services[0]?.adapter;
    for (const one of passedThrough) t.equal(adapterOf(one), undefined, one[0]);
    for (const one of compiledFrom) t.equal(adapterOf(one), blueprint, one[0]);
  });
}
