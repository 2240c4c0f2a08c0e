import { builtinBlueprintsDir, compileManifest, loadBlueprints, parseSpec } from '@shoal/common';
import t from 'tap';
import { servicesWithData, withInheritedData } from './inherited-data.js';

t.test('a database is told to expect its data only on a host that replaces one of its nodes', async (t) => {
  const text = `cluster: shoal
services:
  db: { blueprint: postgresql, nodes: [a], params: { certificate: /db.pem } }
  web: { blueprint: nginx, nodes: [a] }`;
  const content = {
    spec: parseSpec(text, 'cluster.yaml'),
    blueprints: await loadBlueprints([builtinBlueprintsDir()]),
  };
  const node = { name: 'a', site: 'default' };
  t.same(servicesWithData(content, node, [], []), []);
  const inherits = servicesWithData(content, node, [], ['a']);
  t.same(inherits, ['db']);
  const renamed = parseSpec(text.replace('db: {', 'orders: { originalName: db,'), 'cluster.yaml');
  t.same(servicesWithData({ ...content, spec: renamed }, node, [], ['a']), inherits);
  for (const spec of [content.spec, renamed]) {
    const { services } = compileManifest({ ...content, spec, clusterId: 'c', node, revision: 1 });
    const database = withInheritedData(services, inherits).find(({ name }) => name !== 'web');
    t.same(database?.params['offSite'], { hadData: true });
  }
});
