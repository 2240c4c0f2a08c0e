import { isDeepStrictEqual } from 'node:util';
import {
  type Blueprint,
  builtinBlueprintsDir,
  isMapping,
  type JsonSchema,
  loadBlueprints,
  type OperationInput,
  parseYaml,
  type ServiceSpec,
  type Spec,
  setInYaml,
} from '@shoal/common';
import { schemaAt, secretCounterpart } from '@shoal/common/words';
import t from 'tap';
import { stringify } from 'yaml';
import { loadLogic } from './console-logic.js';

interface Subject {
  readonly reference: string;
  readonly blueprint: Blueprint;
  readonly service: ServiceSpec;
}
interface Entered {
  readonly name: string;
  readonly params: readonly (readonly [string, unknown])[];
}

const { toInput, paramsInput, serviceEdits, formWords } = await loadLogic<{
  formWords(text: string): string;
  toInput(schema: JsonSchema, value: unknown): unknown;
  paramsInput(subject: Subject, entered: Entered): { members: Entered['params'] };
  serviceEdits(
    subject: Subject,
    entered: Entered,
    suffix: string,
  ): Pick<OperationInput<'spec.edit'>, 'edits'>;
}>(['changes/forms/inputs', 'changes/forms/service-edits', 'changes/forms/form-words']);

const seeds = 6;
const texts = [
  '',
  'a b',
  '007',
  'true',
  'a: b',
  '# c',
  ' d',
  'e\n',
  'f\n  g\n',
  '"h',
  '<b>é</b>',
  '{ secret: i }',
  '*j',
];
const references = [
  { secret: 'a' },
  { certificate: '1' },
  { address: 'db' },
  { address: 'db', via: 'proxy' },
  { url: ['x', { secret: 'b' }] },
];

/** Values of the shape of a schema. They needn't be valid: forms also hold mistakes. */
function generator(seed: number) {
  let state = seed;
  const below = (limit: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * limit);
  };
  const pick = <T>(all: readonly T[]): T => all[below(all.length)] as T;
  const value = (schema: unknown): unknown => {
    if (!isMapping(schema) || below(20) === 0) return pick([...texts, 1.5, null, { a: [1, {}] }]);
    const { type, items, properties = {}, additionalProperties: others } = schema;
    if (Array.isArray(schema['enum'])) return pick(schema['enum']);
    if (type === 'array') return Array.from({ length: below(4) }, () => value(items));
    if (type === 'boolean') return below(2) === 0;
    if (type === 'integer' || type === 'number') return below(70_000);
    if (type !== 'object') return below(4) === 0 ? pick(references) : pick(texts);
    const open = others === false ? [] : ['a.b', 'x y', '/c'].map((key) => [key, others] as const);
    const chosen = [...Object.entries(properties as object), ...open].filter(() => below(3) === 0);
    return Object.fromEntries(chosen.map(([key, own]) => [key, value(own)]));
  };
  return { below, pick, value };
}

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

for (const blueprint of blueprints.list()) {
  const reference = `${blueprint.name}@${blueprint.version}`;
  t.test(
    `${reference}: a spec passes the form unchanged, and an edit changes only its own lines`,
    async (t) => {
      const wrong: string[] = [];
      for (let seed = 1; seed <= seeds; seed += 1) {
        const { below, pick, value } = generator(seed * 7919 + reference.length);
        // The form moves secrets out of a parameter that can't have any.
        const all = Object.entries(blueprint.parameters).map(([name, own]): [string, JsonSchema] => [
          name,
          secretCounterpart(blueprint.parameters, name)
            ? { ...own, additionalProperties: { type: 'string', enum: texts } }
            : own,
        ]);
        const [key, schema] = pick(all);
        const given = all
          .filter(([name]) => name === key || below(3) === 0)
          .map(([name, own]) => [name, value(own)] as const);
        const lineEnd = pick(['\n', '\r\n']);
        const written = given.map(([name, one]) => {
          const text =
            below(3) === 0
              ? `${name}: ${JSON.stringify(one)}\n`
              : stringify(
                  { [name]: one },
                  { indent: pick([2, 4]), indentSeq: below(2) === 0, aliasDuplicateObjects: false },
                );
          return [`      # About ${name}\n`, text.replace(/^(?=.)/gm, '      ')];
        });
        const at = given.findIndex(([name]) => name === key) * 2 + 1;
        const head = `# Ours\ncluster: a\nservices:\n  web:\n    blueprint: ${reference} # pinned\n    nodes: all\n    params:\n`;
        const [above = '', own = '', rest = ''] = [
          head + written.flat().slice(0, at).join(''),
          written.flat()[at] ?? '',
          `${written
            .flat()
            .slice(at + 1)
            .join('')}  other: {blueprint: nginx,   nodes: [ a ]}\n`,
        ].map((part) => part.replaceAll('\n', lineEnd));
        const text = above + own + rest;
        const read = (yaml: string) =>
          (parseYaml(yaml, 'cluster.yaml').value as Spec).services['web'] as ServiceSpec;
        const subject = { reference, blueprint, service: read(text) };
        const save = (params: Entered['params']) =>
          setInYaml(text, serviceEdits(subject, { name: 'web', params }, 'x').edits)?.text;

        if (save(paramsInput(subject, { name: 'web', params: [] }).members) !== text)
          wrong.push(`seed ${seed}: changed`);
        for (const wanted of [value(schema), value(schema), undefined]) {
          const edited = save([[key, toInput(schema, wanted)]]) ?? '';
          const params = JSON.parse(JSON.stringify({ ...subject.service.params, [key]: wanted }));
          // Without its last parameter, `params` becomes `{}`.
          const start = Object.keys(params).length === 0 ? above.replace('params:', 'params: {}') : above;
          if (
            !edited.startsWith(start) ||
            !edited.endsWith(rest) ||
            !isDeepStrictEqual(read(edited).params, params)
          )
            wrong.push(
              `seed ${seed}: ${own} to ${JSON.stringify(wanted)} gives ${edited.slice(above.length, -rest.length)}`,
            );
        }
      }
      t.same(wrong, []);
    },
  );
}

t.test('each rule of a virtual host and of a route passes the form unchanged', async (t) => {
  const rules =
    'allow deny passwords clientCertificates login forwardAuth requestHeaders responseHeaders hsts cors compress maxBodySize readTimeout stream maintenance';
  const off = {
    requestHeaders: { Cookie: '' },
    maintenance: { enabled: false },
    hsts: { days: 0 },
    compress: false,
  };
  for (const reference of ['haproxy', 'nginx-lb']) {
    const blueprint = blueprints.get(reference) as Blueprint;
    const schema = blueprint.parameters['sites'] as JsonSchema;
    const generated = Array.from({ length: 100 }, (_, seed) => {
      const { value } = generator(seed);
      const all = (path: (string | number)[], names: string) =>
        Object.fromEntries(names.split(' ').map((name) => [name, value(schemaAt(schema, [...path, name]))]));
      return { ...all([0], rules), routes: [all([0, 'routes', 0], `public ${rules}`)] };
    });
    const sites = [{ ...off, routes: [off] }, ...generated];
    const subject = { reference, blueprint, service: { blueprint: reference, nodes: 'all' as const } };
    t.strictSame(
      serviceEdits(subject, { name: 'lb', params: [['sites', toInput(schema, sites)]] }, 'x').edits,
      [{ op: 'set', path: ['services', 'lb', 'params', 'sites'], value: sites }],
    );
  }
});

t.test('no blueprint makes a form advise the syntax of YAML', async (t) => {
  const texts = new Set<string>();
  JSON.stringify(
    blueprints.list().map(({ parameters }) => parameters),
    (key, value) => {
      if (/^(description|expected)$/.test(key) && typeof value === 'string') texts.add(value);
      return value;
    },
  );
  const isForYaml = (text: string) => /in quotes|"|such as \[|\{ secret:/.test(text);
  t.ok([...texts].some(isForYaml));
  t.same([...texts].map(formWords).filter(isForYaml), []);
  t.equal(formWords('a mode in quotes, such as "0750"'), 'a mode, such as `0750`');
  t.equal(formWords('a text without quotes'), 'a text without quotes');
});
