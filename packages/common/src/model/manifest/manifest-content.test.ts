import t from 'tap';
import { canonicalJson } from '../../wire/identity/canonical-json.js';
import { compileManifest } from '../compiler/compile-manifest.js';
import { parseSpec } from '../spec/parse-spec.js';
import type { Manifest } from './manifest.js';
import {
  contentHash,
  contentOfPayload,
  manifestContent,
  manifestHash,
  manifestPayload,
  serviceHash,
  sharedContent,
} from './manifest-content.js';
import { blueprints, nodes, spec } from './web-spec.test.support.js';

t.test('the hash is of the content alone', async (t) => {
  const text = spec('blueprint: web\nnodes: all\nparams: {root: /a}');
  const common = { blueprints, clusterId: 'c-1' };
  const compile = (yaml: string, node: number, revision: number) =>
    compileManifest({
      ...common,
      spec: parseSpec(yaml, 's'),
      node: nodes[node] ?? { name: '', site: '' },
      revision,
    });
  const hash = manifestHash(compile(text, 0, 1));
  t.match(hash, /^[0-9a-f]{64}$/);
  t.equal(manifestHash(compile(text, 1, 2)), hash);
  t.equal(manifestHash(JSON.parse(JSON.stringify(compile(text, 0, 1)))), hash, 'after the wire');
  t.not(manifestHash(compile(text.replace('/a', '/b'), 0, 1)), hash);
});

t.test('the signed bytes and the content are made of each other, and of nothing but canonical JSON', (t) => {
  const manifest: Manifest = {
    format: 1,
    clusterId: 'c"1',
    node: 'ü',
    revision: 7,
    services: [],
  };
  const content = contentOfPayload(manifest, Buffer.from(canonicalJson(manifest)));
  t.equal(content.toString(), '{"format":1,"services":[]}');
  t.equal(contentHash(content), manifestHash(manifest));
  t.equal(manifestPayload(manifest, content).toString(), canonicalJson(manifest));
  for (const other of [JSON.stringify(manifest), `${canonicalJson(manifest)} `.replace('[', ' [')]) {
    t.equal(contentOfPayload(manifest, Buffer.from(other)).toString(), content.toString());
  }
  const later = { ...manifest, zone: 'x' };
  t.equal(contentOfPayload(later, Buffer.from(canonicalJson(later))).toString(), content.toString());
  t.end();
});

t.test('contents and hashes are the same whether entries are shared or not', async (t) => {
  const text = spec(
    'blueprint: web\nnodes: all\nparams: {root: /ü}',
    '  api: {blueprint: web, nodes: all, params: {root: /}}',
  );
  const node = { name: 'n1', site: 'north' };
  const shared = compileManifest({
    spec: parseSpec(text, 's'),
    blueprints,
    clusterId: 'c',
    node,
    revision: 1,
  });
  const own = structuredClone(shared);
  const expected = canonicalJson({ format: 1, services: own.services });
  t.same([sharedContent(shared), manifestContent(own)].map(String), [expected, expected]);
  t.same(shared.services.map(serviceHash), own.services.map(serviceHash));
});
