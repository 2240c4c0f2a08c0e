import t from 'tap';
import { parseYaml } from '../../base/config/yaml-document.js';
import type { Blueprint } from '../blueprint/blueprint.js';
import { createBlueprintSet } from '../blueprint/blueprint-set.js';
import { compileManifest } from '../compiler/compile-manifest.js';
import { parseSpec } from '../spec/parse-spec.js';
import { checkSpec } from '../spec-checks/check-spec.js';
import { withImpliedNeeds } from './address-references.js';
import { joinedMistakes } from './joined-mistakes.js';
import { withReferencesAsText } from './parameters.js';
import { secretWarnings } from './secret-uses.js';

const blueprint = (name: string, parts: Partial<Blueprint>) => ({
  ...{
    name,
    version: '1.0.0',
    description: name,
    parameters: {},
    steps: [],
    process: {},
    hash: name,
    directory: '',
  },
  ...parts,
});
const app = blueprint('app', {
  parameters: {
    url: {
      type: 'string',
      pattern: '^[a-z:/@]*$',
      maxLength: 20,
      secret: true,
      default: '',
      description: 'A URL',
    },
    level: { type: 'string', enum: ['info'], default: 'info', description: 'A level' },
    free: { type: 'object', default: {}, description: 'Anything' },
  },
});
const database = blueprint('database', {
  parameters: {
    listenPort: { type: 'integer', default: 5432, description: 'Port' },
    healthPort: { type: 'integer', default: 8009, description: 'Port' },
  },
  variables: { monitor: 'http://{{ node.address }}:{{ params.healthPort }}' },
  health: { url: 'http://localhost/health', primary: '{{ monitor }}/primary' },
});
const blueprints = createBlueprintSet([
  app,
  database,
  blueprint('database', { version: '0.9.0' }),
  blueprint('worker', {}),
]);
const node = { name: 'n1', site: 's' };

async function checked(params: string, ofDatabase = '') {
  const text = `cluster: c
services:
  app: { blueprint: app, nodes: all, params: { ${params} } }
  db: { blueprint: database, nodes: [n1], ${ofDatabase} }
  worker: { blueprint: worker, nodes: all }
  old: { blueprint: database@0.9.0, nodes: [] }`;
  const spec = parseSpec(text, 's.yaml');
  const secrets = { names: ['pw'], howToSet: () => 'set it' };
  const warnings = checkSpec(spec, blueprints, { nodes: [node], secrets }, parseYaml(text, 's.yaml'));
  const sources = { blueprints, clusterId: 'c', node, revision: 1, secrets: { pw: 'v1' } };
  const { services } = compileManifest({ ...sources, spec: withImpliedNeeds(spec, blueprints) });
  return {
    warnings: [...warnings.map(({ message }) => message), ...(await secretWarnings(spec, blueprints))],
    order: services.map(({ name }) => name),
    app: services.find(({ name }) => name === 'app'),
  };
}

t.test(
  'a text in parts gets its secrets and addresses, and the service needs those that it names',
  async (t) => {
    const { app, order, warnings } = await checked(
      'url: { url: ["pg://a:", { secret: pw }, "@", { address: db }] }',
    );
    t.strictSame(warnings, []);
    t.strictSame(order, ['db', 'app', 'worker']);
    t.strictSame(app?.joins, [{ path: ['url'], encoding: 'url' }]);
    t.strictSame(app?.secrets, [{ path: ['url', 'url', 1], name: 'pw', version: 'v1' }]);
    t.strictSame(app?.addresses, [
      { path: ['url', 'url', 3], service: 'db', nodes: ['n1'], port: 5432, primary: true },
    ]);
    t.strictSame((await checked('url: { host: worker }')).app?.addresses, [
      { path: ['url'], service: 'worker', nodes: 'all' },
    ]);
  },
);

t.test('a local proxy gets the ports of a service with a primary', async (t) => {
  const { app, order } = await checked('url: { via: proxy, host: db }', 'params: { healthPort: 9009 }');
  const proxy = { port: 5432, checkPort: 9009, checkPath: '/primary' };
  t.strictSame(app?.addresses, [{ path: ['url'], service: 'db', nodes: ['n1'], proxy }]);
  t.equal(order[0], 'db');
  for (const [reference, message, ofDatabase] of [
    ['{ address: db, via: lb }', /^s.yaml:3:73: expected "via: proxy", found "via: lb"/],
    ['{ url: [{ address: db, via: [proxy] }] }', /expected "via: proxy"/],
    ['{ host: worker, via: proxy }', /"worker" has no parameter listenPort or port.*name the port/],
    ['{ address: db, via: proxy, port: 1 }', /"port" is only for calls .* "db" has a primary/],
    ['{ host: db, via: proxy }', /the same port on all/, 'perNode: { n1: { healthPort: 1 } }'],
    ['{ host: db, via: proxy }', /would lock out app/, 'reachableFrom: balancers'],
  ] as const)
    await t.rejects(checked(`url: ${reference}`, ofDatabase), { message }, reference);
  for (const text of ['{ address: db, via: proxy }', '{ host: db, via: proxy, tls: { serverName: a } }'])
    t.match((await checked(`free: { a: "x${text}" }`)).warnings, [`"before", ${text},`]);
});

t.test('where a mapping was allowed before, it keeps its meaning', async (t) => {
  const { app, order } = await checked(
    'free: { a: { address: db }, b: { url: [x, y] }, c: { host: nobody } }',
  );
  t.strictSame([app?.joins, app?.addresses, order[0]], [undefined, undefined, 'app']);
});

t.test('a reference inside a text stays text, with a warning', async (t) => {
  const { app, warnings } = await checked(
    'free: { a: ["pg://a:{ secret: pw }@db"], code: "f({ secret: other })" }',
  );
  t.equal(app?.secrets, undefined);
  t.equal(warnings.length, 1);
  t.match(
    warnings[0],
    /^"{ secret: pw }" is inside a text, so it isn't replaced; .*{ url: \["before", { secret: pw }/,
  );
  t.match((await checked('free: { a: "a:{secret:pw}@x", b: "pg://{ host: db }/x" }')).warnings, [
    /"before", { secret: pw },/,
    /"before", { host: db },/,
  ]);
});

t.test('mistakes are reported where they are', async (t) => {
  const refused = (params: string, message: RegExp, ofDatabase?: string) =>
    t.rejects(checked(params, ofDatabase), { message }, params);
  await refused('url: { address: bd }', /^s.yaml:3:64: unknown service "bd"/);
  await refused('url: { address: worker }', /"worker" has no parameter listenPort or port.*{ host: worker }/);
  await refused('url: { host: old }', /database@0.9.0 doesn't report its primary.*database@1.0.0/);
  await refused('url: { url: [a, { secret: wp }] }', /^s.yaml:3:74: unknown secret "wp"/);
  await refused(
    'url: { url: [a, 007] }',
    /^s.yaml:3:64: services.app.params.url.url\[1\]: expected a text in quotes/,
  );
  await refused('url: { url: [{ url: [a] }] }', /expected a text in quotes/);
  await refused('url: { url: [a], json: [b] }', /expected a string/);
  await refused('level: { text: [in, fo] }', /found a joined text/);
  await refused('url: { address: db }', /cycle: app -> db -> app/, 'needs: [app]');
});

t.test("a text in parts must fit its parameter's schema, as far as it is known", async (t) => {
  const refused = (parts: string, message: RegExp) =>
    t.rejects(checked(`url: { text: [${parts}] }`), { message }, parts);
  await refused('a, "B"', /^s.yaml:3:\d+: services.app.params.url: expected text that matches/);
  await refused('"a\\n", { secret: pw }', /expected text that matches .*, found "\\n" in one of its parts/);
  await refused('{ host: db }, ";"', /found ";" in one of its parts/);
  await refused('abcdefghijk, { secret: pw }, abcdefghijk', /at most 20 characters/);
  await t.resolves(checked('url: { text: [a, "://", b] }'));
});

t.test('a pattern rules out only characters that no match can have', async (t) => {
  const isRefused = (pattern: string, text: string) =>
    joinedMistakes({ type: 'string', description: '', pattern }, { text: [text, { secret: 'pw' }] }, [])
      .length > 0;
  const fitting = {
    '^https?://\\S+\\.(conda|tar\\.gz)$': 'https://ä.example/{',
    '^[0-9]{1,3}(ms|s)$': '1ms',
    '^a$|b': 'anything',
    '^(?!x)\\p{L}\\u0021\\$\\|$': 'ü!$|',
    '^[\\]a]\\{$': ']{',
    '[a-z]': '\n',
  };
  for (const [pattern, text] of Object.entries(fitting)) t.notOk(isRefused(pattern, text), pattern);
  for (const text of [',', '{', '|', '(', '$', ' ']) t.ok(isRefused('^[0-9]{1,3}(ms|s)$', text), text);
});

t.test("each encoding gives the secret back to that format's own parser", async (t) => {
  const value = `p@s:s/w?o#r%d+ &'"\\ö🐟\n`;
  const joined = (url: object) => String(withReferencesAsText(app, { url } as never, () => value)['url']);
  const url = new URL(joined({ url: ['pg://a:', { secret: 'pw' }, '@db/x?key=', { secret: 'pw' }] }));
  t.strictSame(
    [decodeURIComponent(url.password), url.searchParams.get('key'), url.host],
    [value, value, 'db'],
  );
  t.strictSame(JSON.parse(joined({ json: ['{ "a": "', { secret: 'pw' }, '" }'] })), { a: value });
  t.equal(joined({ text: ['Bearer ', { secret: 'pw' }] }), `Bearer ${value}`);
});
