import t from 'tap';
import { setInYamlAsync } from '../../base/config/set-in-yaml.js';
import type { ValueEdit } from '../../base/config/value-edits.js';
import { type DocumentPath, parseYamlAsync, type YamlDocument } from '../../base/config/yaml-document.js';
import { messageOf } from '../../base/errors/message-of.js';
import type { Spec } from './spec.js';
import { parseSpecYaml, setInSpecYaml } from './spec-yaml.js';

const text = `# A cluster
cluster: shop
services: # all of them
  # The first.

  web:
    blueprint: nginx
    params:
      body: |+
        hello

# A comment at the margin.
  api: { blueprint: app, params: { port: 80 } }
  db: {
    nodes: [a, b]
  }
rollout:
  strategy: canary
`;

/** The text without each of its lines, and with each of these lines in each place. */
function* variants(): Generator<string> {
  const lines = text.split('\n');
  const others = [
    ...[
      '---',
      '...',
      '%YAML 1.1\n---',
      'services:',
      'cluster: other',
      'a: &x {b: 1}',
      'b: *x',
      '<<: {cluster: c}',
    ],
    ...[
      '  web: {}',
      '  new: yes',
      '  "quoted": 1',
      '  x: &x {b: 2}',
      '  y: *x',
      '  <<: {api: 1}',
      '  <<: {z: 1}',
    ],
    ...[
      '  ? key',
      '  : value',
      '  - item',
      '  word',
      '  q: "open',
      '  q: close"',
      '  f: [',
      '  ]',
      ' one: 1',
    ],
    ...[
      '   three: 3',
      '\ttab: 1',
      '  t: >',
      '    deep: “odd”',
      '  j: { a: 1 // note\n    }',
      '  1: one',
      'a: 1\r',
    ],
  ];
  for (const at of lines.keys()) {
    yield lines.toSpliced(at, 1).join('\n');
    for (const line of others) yield lines.toSpliced(at, 0, line).join('\n');
  }
}

function* pathsIn(value: unknown, path: DocumentPath = []): Generator<DocumentPath> {
  yield* [path, [...path, 'missing']];
  if (typeof value !== 'object' || value === null) return;
  for (const [key, member] of Object.entries(value)) yield* pathsIn(member, [...path, key]);
}

function described({ value, positionOf, oddTexts, misreadJson }: YamlDocument): string {
  const positions = [...pathsIn(value)].map((path) => [positionOf(path), positionOf(path, 'key')]);
  return JSON.stringify([value, positions, oddTexts(), misreadJson()]);
}

t.test('values, positions, mistakes and edits are those of the whole text', async (t) => {
  const edits: ValueEdit[] = [
    { op: 'set', path: ['services', 'web', 'params', 'more'], value: 'two\nlines' },
    { op: 'remove', path: ['services', 'api', 'params'] },
  ];
  const outcomes = async (variant: string, parse: typeof parseSpecYaml, set: typeof setInSpecYaml) => {
    const edited = async (document: YamlDocument) =>
      described(document) + JSON.stringify(await set(variant, edits));
    return parse(variant, 'cluster.yaml').then(edited).catch(messageOf);
  };
  const differing: string[] = [];
  for (const variant of [text, text.trimEnd(), ...variants()]) {
    const whole = await outcomes(variant, parseYamlAsync, setInYamlAsync);
    if ((await outcomes(variant, parseSpecYaml, setInSpecYaml)) !== whole) differing.push(variant);
  }
  t.strictSame(differing, []);
});

t.test('only the services that have changed are parsed again', async (t) => {
  const servicesOf = async (source = '') => ((await parseSpecYaml(source, 'f')).value as Spec).services;
  const before = await servicesOf(text);
  const edited = await setInSpecYaml(text, [
    { op: 'set', path: ['services', 'api', 'params', 'port'], value: 81 },
  ]);
  const after = await servicesOf(edited?.text);
  t.strictSame(
    Object.keys(after).filter((name) => after[name] !== before[name]),
    ['api'],
  );
});
