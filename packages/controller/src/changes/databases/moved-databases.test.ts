import { builtinBlueprintsDir, loadBlueprints, parseSpec, parseSpecYaml } from '@shoal/common';
import t from 'tap';
import { checkMovedDatabases } from './moved-databases.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);
const textOf = (nodes: string, params = '') =>
  `cluster: shoal\nservices: { db: { blueprint: postgresql, nodes: [${nodes}], params: { ${params} } } }`;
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
