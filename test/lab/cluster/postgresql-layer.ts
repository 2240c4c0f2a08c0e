import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Suite } from '../machine/base.js';
import { ensureDatabaseLayer, ensurePreinstalledLayers } from '../machine/repository-layer.js';

/** Layers in which the packages of the blueprint `postgresql` are installed. */
export async function ensurePostgresqlLayers(suite?: Suite): Promise<string> {
  const file = join(import.meta.dirname, '../../../../.blueprints/postgresql/blueprint.yaml');
  const packages =
    readFileSync(file, 'utf8').match(/(?<=type: package, name: )[a-z0-9-]+(?= }|, when: .*== 0)/g) ?? [];
  const units = ['etcd', 'patroni'];
  return await ensurePreinstalledLayers('postgresql', await ensureDatabaseLayer(suite), { packages, units });
}
