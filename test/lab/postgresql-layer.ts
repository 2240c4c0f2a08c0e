import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureDatabaseLayer, ensurePreinstalledLayers } from './repository-layer.js';

/** Layers in which the packages of the blueprint `postgresql` are installed. */
export async function ensurePostgresqlLayers(): Promise<string> {
  const file = join(import.meta.dirname, '../../../blueprints/postgresql/blueprint.yaml');
  const packages = readFileSync(file, 'utf8').match(/(?<=type: package, name: )\S+/g) ?? [];
  const units = ['etcd', 'patroni'];
  return await ensurePreinstalledLayers('postgresql', await ensureDatabaseLayer(), { packages, units });
}
