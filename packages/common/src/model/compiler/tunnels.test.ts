import t from 'tap';
import { builtinBlueprintsDir } from '../blueprint-loader/blueprint-directory.js';
import { loadBlueprints } from '../blueprint-loader/load-blueprints.js';
import { compileManifest } from './compile-manifest.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

function tunnelsOf(
  blueprint: string,
  params: Record<string, string | string[]>,
): readonly string[] | undefined {
  const services = {
    cache: { blueprint: 'redis', nodes: ['b'] },
    client: { blueprint: 'redis-client', nodes: ['b'] },
    other: { blueprint: 'nginx', nodes: ['b'] },
    shop: { blueprint, nodes: ['a'], needs: ['cache', 'client', 'other'], params },
  };
  const node = { name: 'a', site: 'here' };
  const sources = { spec: { cluster: 'c', services }, blueprints, node, clusterId: 'c', revision: 1 };
  return compileManifest(sources).services[0]?.tunnels;
}

t.test("an application's manifest names the tunnels that it needs", async (t) => {
  t.same(tunnelsOf('app', { package: 'shop', command: ['shop'] }), ['cache', 'client']);
});

t.test("that of a blueprint which doesn't ask for it keeps its hash", async (t) => {
  t.equal(tunnelsOf('nginx', {}), undefined);
});
