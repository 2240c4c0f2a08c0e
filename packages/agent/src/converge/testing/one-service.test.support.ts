import { fileURLToPath } from 'node:url';
import {
  type BlueprintSet,
  builtinBlueprintsDir,
  compileManifest,
  loadBlueprints,
  type Manifest,
  type Params,
} from '@shoal/common';

const root = new URL('../../../../../', import.meta.url);

/** The blueprints that come with Shoal, and the examples. */
const blueprints: BlueprintSet = await loadBlueprints([
  builtinBlueprintsDir(),
  fileURLToPath(new URL('examples/blueprints', root)),
]);

/** The manifest of a node whose only service is `name`. */
export function oneService(name: string, blueprint: string, revision: number, params: Params): Manifest {
  return compileManifest({
    spec: { cluster: 'test', services: { [name]: { blueprint, nodes: 'all', params } } },
    blueprints,
    clusterId: 'test',
    node: { name: 'one', site: 'here' },
    revision,
  });
}
