import { join } from 'node:path';
import { bundle } from './bundle.mjs';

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
