// Compiles the packages for the demo in a clone that TypeScript hasn't compiled yet: without tests, and without
// checking types. That takes a second instead of half a minute.
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { digestOf } from './digest.mjs';

const packages = ['gossip', 'common', 'hosts', 'agent', 'controller', 'cli'].map(
  (name) => `packages/${name}`,
);

/**
 * What was compiled is recorded in TypeScript's own file, because other builds watch its time. `tsc -b` finds
 * another version there, and compiles the whole package.
 */
const version = 'transpiled';
const recordFile = (root, folder) => join(root, folder, 'dist/.tsbuildinfo');

function recordOf(root, folder) {
  const file = recordFile(root, folder);
  return existsSync(file) ? readFileSync(file, 'utf8') : undefined;
}

/** Whether TypeScript has compiled one of the packages. Then it must go on doing so: it trusts its own output. */
export function isCompiledByTypeScript(root, folders = packages) {
  return folders.some((folder) => recordOf(root, folder)?.startsWith(`{"version":"${version}"`) === false);
}

/** Compiles `src/` to `dist/` in each package whose sources have changed. Rejects with syntax errors. */
export async function transpile(root, folders = packages) {
  const { build } = await import('esbuild');
  const compile = async (folder) => {
    const digest = digestOf(root, [folder, 'tsconfig.base.json']);
    const record = JSON.stringify({ version, digest });
    if (recordOf(root, folder) === record) return;
    const sources = join(root, folder, 'src');
    await build({
      entryPoints: readdirSync(sources, { recursive: true })
        .filter((path) => path.endsWith('.ts') && !/\.(test|test\.support|d)\.ts$/.test(path))
        .map((path) => join(sources, path)),
      outbase: sources,
      outdir: join(root, folder, 'dist'),
      target: 'node26',
      logLevel: 'silent',
    });
    writeFileSync(recordFile(root, folder), record);
  };
  await Promise.all(folders.map(compile));
}
