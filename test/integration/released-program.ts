import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';

/** The releases that tests run beside this version: the previous one, and one for a node that has missed that. */
export const releasedCommits = {
  '0.3.0': 'bb5e8e596a47260794f0ff8c83ae5560079ba62e',
  '0.4.0': 'bc860c9f323de4a8e8da2ef8d3ea2ae470a2877f',
} as const;

const root = join(import.meta.dirname, '../../..');

/**
 * Builds the `shoal` of a commit from Git's history, once, with the libraries of this checkout. Returns its
 * file.
 */
export async function releasedProgram(commit: string): Promise<string> {
  const directory = join(root, 'node_modules/.cache/shoal/released', commit);
  const [program, share, done] = [
    join(directory, 'shoal.cjs'),
    join(directory, 'share'),
    join(directory, 'done'),
  ];
  if (existsSync(done)) return program;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(share, { recursive: true });
  const paths = ['packages', 'blueprints', 'blueprint-kit', 'examples', 'tsconfig.base.json'];
  const input = execFileSync('git', ['archive', commit, ...paths], { cwd: root, maxBuffer: 2 ** 28 });
  execFileSync('tar', ['-x', '-C', share], { input });
  await build({
    entryPoints: {
      shoal: join(share, 'packages/cli/src/main.ts'),
      'log-worker': join(share, 'packages/controller/src/observe/telemetry/search/worker-main.ts'),
      builder: join(share, 'packages/common/src/model/blueprint-loader/build-blueprints.ts'),
    },
    outdir: directory,
    outExtension: { '.js': '.cjs' },
    bundle: true,
    platform: 'node',
    target: 'node26',
    external: ['lmdb'],
    plugins: [ownSources(share)],
    define: {
      'import.meta.url': '__url',
      'import.meta.dirname': '__dirname',
      'import.meta.filename': '__filename',
    },
    banner: { js: 'const __url = require("node:url").pathToFileURL(__filename).href;' },
  });
  await buildBlueprintsOf(share, join(directory, 'builder.cjs'));
  const keys = 'trusted-license-keys.json';
  copyFileSync(join(share, 'packages/common', keys), join(directory, keys));
  writeFileSync(done, '');
  return program;
}

/** Replaces the sources of a commit's blueprints with what its own builder makes of them. */
async function buildBlueprintsOf(share: string, builder: string): Promise<void> {
  const [sources, built] = [join(share, 'blueprints'), join(share, 'built')];
  await createRequire(import.meta.url)(builder).buildBlueprints(sources, built);
  rmSync(sources, { recursive: true });
  renameSync(built, sources);
}

/** Takes Shoal's packages from the commit's sources, and each library from where this checkout has it. */
function ownSources(sources: string): Plugin {
  return {
    name: 'own-sources',
    setup({ onResolve, resolve }) {
      onResolve({ filter: /^@shoal\// }, ({ path }) => {
        const [, name = '', ...rest] = path.split('/');
        const folder = join(sources, 'packages', name);
        const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
        const target = exports[['.', ...rest].join('/')] ?? exports['./*'];
        const compiled: string = target.default.replace('*', rest.join('/'));
        return { path: join(folder, compiled.replace('dist', 'src').replace(/js$/, 'ts')) };
      });
      // Releases import two modules that tar 8 has merged.
      onResolve({ filter: /^[^./]/ }, ({ path, kind, resolveDir }) =>
        resolveDir.startsWith(sources)
          ? resolve(path.replace(/^tar\/(header|pax)$/, 'tar/core'), {
              kind,
              resolveDir: resolveDir.replace(sources, root).replace(/\/src\b(?!.*\/packages\/).*/, ''),
            })
          : undefined,
      );
    },
  };
}
