import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Step } from '@shoal/common';
import { parse } from 'yaml';
import { type Suite, withBase } from '../machine/base.js';
import { ensureDatabaseLayer, ensureLayer, ensurePreinstalledLayers } from '../machine/repository-layer.js';

/** Layers in which the packages of the blueprint `postgresql` are installed. */
export async function ensurePostgresqlLayers(suite?: Suite): Promise<string> {
  const file = join(import.meta.dirname, '../../../../.blueprints/postgresql/blueprint.yaml');
  const { steps } = parse(readFileSync(file, 'utf8')) as { steps: Step[] };
  const packages = steps.flatMap((step) =>
    step.type === 'package' && /^[a-z]/.test(step.name) && (step.when?.endsWith('== 0') ?? true)
      ? step.name
      : [],
  );
  const units = ['etcd', 'patroni'];
  return await ensurePreinstalledLayers('postgresql', await ensureDatabaseLayer(suite), { packages, units });
}

/** The same for Debian 12, with the packages for an upgrade to Debian 13 in /opt/trixie. */
export async function ensureUpgradableLayers(): Promise<string> {
  const installed = await ensurePostgresqlLayers('bookworm');
  const next = await ensureLayer('next-release', 'next-release-layer.sh', await withBase(installed), [
    'trixie',
  ]);
  return `${next}:${installed}`;
}
