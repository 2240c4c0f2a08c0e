import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../../..');
/** Where `scripts/setup.mjs --test` puts the bundled program. */
const bundled = join(root, 'node_modules/.cache/shoal/program/shoal.cjs');
const compiled = join(root, 'packages/cli/bin/shoal.js');
/** The compiler changes them whenever it writes something. */
const compilations = ['common', 'gossip', 'hosts', 'agent', 'controller', 'cli'].map((name) =>
  join(root, 'packages', name, 'dist/.tsbuildinfo'),
);

/**
 * The `shoal` that tests start: bundled as in packages, because that starts with half of the processor time.
 * The compiled modules if something was compiled after it was bundled.
 */
export function programFile(): string {
  if (!existsSync(bundled)) return compiled;
  const bundledAt = statSync(bundled).mtimeMs;
  return compilations.every((file) => statSync(file).mtimeMs <= bundledAt) ? bundled : compiled;
}
