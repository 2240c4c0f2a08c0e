import { builtinBlueprintsDir, loadBlueprints, parseSpec, parseSpecYaml } from '@shoal/common';
import t from 'tap';
import { checkMovedDatabases } from './moved-databases.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const textOf = (nodes: string, params = '', blueprint = 'postgresql') =>
  `cluster: shoal\nservices: { db: { blueprint: ${blueprint}, nodes: [${nodes}], params: { ${params} } } }`;
const contentOf = (text: string) => ({ spec: parseSpec(text, 'cluster.yaml'), blueprints });
const change = async (before: string, after: string) =>
  checkMovedDatabases(contentOf(after), contentOf(before), await parseSpecYaml(after, 'cluster.yaml'));

t.test('a database only leaves all nodes with its data if the spec says what it starts with', async (t) => {
  await t.rejects(change(textOf('a'), textOf('b')), /its data is on a, so it would start empty on b/);
  await t.rejects(
    change(textOf('a, b, v', 'voters: [v]'), textOf('c, d, v', 'voters: [v]')),
    /on a and b|on a, b/,
  );
  await t.resolves(change(textOf('a'), textOf('a, b, c')));
  await t.resolves(change(textOf('a'), textOf('b', 'restore: { service: db }')));
  await t.resolves(change(textOf('a'), textOf('b', 'restore: { empty: true }')));
});

t.test('the same holds for Redis, OpenLDAP and shared folders, but not for versioned ones', async (t) => {
  const move = (blueprint: string, params = '') =>
    change(textOf('a', params, blueprint), textOf('b', params, blueprint));
  for (const blueprint of ['redis', 'openldap'])
    await t.rejects(move(blueprint), /start empty on b.*"restore: never"/);
  await t.rejects(move('files', 'folders: { f: { path: /f, shared: true } }'), /start empty on b/);
  await t.resolves(move('files', 'folders: { f: { path: /f } }'));
  await t.resolves(move('redis', 'restore: never'));
});
