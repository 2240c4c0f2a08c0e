import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundle } from './bundle.mjs';
import { root } from './repository.mjs';

/** Directories that Shoal reads while it runs: their names in `share` beside the program, and where they are in the repository. */
export const sharedDirectories = {
  blueprints: '.blueprints',
  'examples/blueprints': 'examples/blueprints',
  'docs/schemas': 'docs/schemas',
  console: 'packages/console/dist',
};

/** What the controller runs in other processes and threads. They are installed beside `controller.cjs`. */
export const controllerHelpers = [
  {
    entry: 'packages/controller/dist/records/certificates/import/reader-main.js',
    outfile: 'certificate-reader.cjs',
  },
  { entry: 'packages/controller/dist/observe/telemetry/search/worker-main.js', outfile: 'log-worker.cjs' },
];

/**
 * Bundles all of Shoal into one directory: `shoal.cjs` loads `agent.cjs` and `controller.cjs` when they are needed. They read
 * `trusted-license-keys.json` beside them, and load `lmdb` as an installed module.
 * @returns the directories of the npm packages that went in
 */
export async function bundleProgram(directory) {
  const separate = { '@shoal/agent': 'shoal-agent', '@shoal/controller': 'shoal-controller' };
  const bundles = [
    { entry: 'packages/cli/dist/main.js', outfile: 'shoal.cjs', separate },
    { entry: 'packages/cli/dist/agent-main.js', outfile: 'agent.cjs' },
    { entry: 'packages/controller/dist/index.js', outfile: 'controller.cjs', external: ['lmdb'] },
    ...controllerHelpers,
  ];
  const inside = await Promise.all(
    bundles.map((options) => bundle({ ...options, outfile: join(directory, options.outfile) })),
  );
  return [...new Set(inside.flat())].sort();
}

/** Puts `shoal.cjs` beside `shoal-program.cjs`, with the code that this Node compiles from it. */
export function addStarter(directory, node = process.execPath) {
  const starter = join(directory, 'shoal.cjs');
  copyFileSync(join(root, 'deploy/debian/shoal/shoal.cjs'), starter);
  chmodSync(starter, 0o644);
  rmSync(join(directory, 'shoal-program.cjs.code'), { force: true });
  const program = join(root, 'scripts/package/code-cache.mjs');
  for (const what of ['compiled', 'used once it is compiled']) {
    const { status, stderr } = spawnSync(node, [program, directory], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`the command's code can't be ${what}: ${stderr.trim()}`);
  }
}
