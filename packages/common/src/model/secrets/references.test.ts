import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import { formatProblems } from '../../base/errors/problems.js';
import { ShoalError } from '../../base/errors/shoal-error.js';
import type { Blueprint, ParameterSchema } from '../blueprint/blueprint.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import { compileManifest } from '../compiler/compile-manifest.js';
import { manifestHash } from '../manifest/manifest-content.js';
import { parameterMistakes } from '../references/parameters.js';
import { parseSpec } from '../spec/parse-spec.js';
import { checkSpec } from '../spec-checks/check-spec.js';
import { isSecretReference, replaceReferences, secretReferences } from './references.js';

t.test('references are found at any depth, and nothing else is one', (t) => {
  const value = {
    a: { secret: 'one' },
    b: [1, { c: { secret: 'two' } }],
    d: { secret: 'x', more: 1 },
    e: { secret: 1 },
  };
  t.strictSame(
    [...secretReferences(value)],
    [
      { path: ['a'], name: 'one' },
      { path: ['b', 1, 'c'], name: 'two' },
    ],
  );
  t.strictSame(
    replaceReferences(value, ({ path, name }) => `${name} at ${path.join('.')}`),
    { a: 'one at a', b: [1, { c: 'two at b.1.c' }], d: { secret: 'x', more: 1 }, e: { secret: 1 } },
  );
  for (const other of [null, 'secret', ['secret'], {}, { secret: null }])
    t.equal(isSecretReference(other), false);
  t.end();
});

t.test('a reference fits where text may stand', (t) => {
  const description = 'x';
  const told = (schema: Omit<ParameterSchema, 'description'>, value: unknown) =>
    parameterMistakes({ description, ...schema } as ParameterSchema, value, ['p']).map(
      ({ message }) => message,
    );
  const reference = { secret: 'name' };
  t.strictSame(told({ type: 'string', pattern: '^[0-9]+$', minLength: 20, enum: ['1'] }, reference), []);
  t.strictSame(told({ type: 'integer' }, reference), [
    'p: expected an integer, found a secret, which is text',
  ]);
  t.strictSame(told({ type: 'object' }, reference), ['p: expected a mapping, found a secret, which is text']);
  const list = {
    type: 'array',
    items: { type: 'object', properties: { key: { type: 'string' } }, additionalProperties: false },
  } as const;
  t.strictSame(told(list, [{ key: reference }]), []);
  t.strictSame(told(list, [{ kye: reference }]), ['unknown key "kye" in p[0]; did you mean "key"?']);
  t.strictSame(told({ type: 'string', secret: true, pattern: '^a' }, 'hunter2'), [
    'p: expected text that matches ^a, found a string',
  ]);
  t.end();
});

const web: Blueprint = {
  name: 'web',
  version: '1.0.0',
  description: 'A web server',
  parameters: {
    key: { type: 'string', description: 'Key', default: '', secret: true },
    hosts: { type: 'array', description: 'Hosts', default: [] },
    body: { type: 'string', description: 'Body', default: '' },
  },
  steps: [],
  process: {},
};
const blueprints = createBlueprintSet([{ ...web, directory: '/b/web' }]);
const nodes = [{ name: 'n1', site: 'north' }];
const specOf = (params: string) =>
  `cluster: demo\nservices:\n  web:\n    blueprint: web\n    nodes: all\n    params: ${params}\n`;

t.test('a spec that refers to a secret that is not there is refused, with its place and what to do', (t) => {
  const complaint = (params: string, names: readonly string[]) => {
    const secrets = { names, howToSet: (name: string) => `make ${name}` };
    try {
      const text = specOf(params);
      checkSpec(parseSpec(text, 's.yaml'), blueprints, { nodes, secrets }, parseYaml(text, 's.yaml'));
      return 'fine';
    } catch (thrown) {
      return formatProblems(ShoalError.from(thrown));
    }
  };
  t.equal(complaint('{ key: { secret: backend } }', ['backend']), 'fine');
  t.equal(complaint('{ hosts: [{ a: { secret: backend } }] }', ['backend']), 'fine');
  t.equal(
    complaint('{ key: { secret: bakend } }', ['backend']),
    's.yaml:6:30: unknown secret "bakend"; make bakend',
    "a similar name may be another service's secret",
  );
  t.equal(complaint('{ hosts: [{ secret: x9 }] }', ['backend']), 's.yaml:6:33: unknown secret "x9"; make x9');
  t.end();
});

t.test(
  "a manifest names secrets' versions and nothing of their values; a new version is another content",
  (t) => {
    const spec = parseSpec(specOf('{ key: { secret: a }, hosts: [{ k: { secret: b } }] }'), 's');
    const sources = { spec, blueprints, clusterId: 'c', node: { name: 'n1', site: 'north' }, revision: 1 };
    const manifest = compileManifest({ ...sources, secrets: { a: '1', b: '2' } });
    t.strictSame(manifest.services[0]?.secrets, [
      { path: ['key'], name: 'a', version: '1' },
      { path: ['hosts', 0, 'k'], name: 'b', version: '2' },
    ]);
    t.equal(
      manifestHash(manifest),
      manifestHash(compileManifest({ ...sources, revision: 2, secrets: { a: '1', b: '2' } })),
    );
    t.not(manifestHash(manifest), manifestHash(compileManifest({ ...sources, secrets: { a: '1', b: '3' } })));
    t.throws(() => compileManifest({ ...sources, secrets: { a: '1' } }), { code: 'invalid_input' });
    const plain = compileManifest({ ...sources, spec: parseSpec(specOf('{ body: x }'), 's') });
    t.equal(
      Object.hasOwn(plain.services[0] ?? {}, 'secrets'),
      false,
      'the hash of what has no secrets stays',
    );
    t.end();
  },
);
