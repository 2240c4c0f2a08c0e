// Bundles the command that a checkout runs (packages/cli/bin/bundled.js), unless it is up to date. It behaves like the
// compiled modules: it reads the repository's files, and imports agent and controller from there.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { bundleOf } from '../../packages/cli/bin/bundled.js';
import { bundle } from './bundle.mjs';
import { addStarter } from './program.mjs';
import { root } from './repository.mjs';

/** Code from V8's cache can't use `import()`, so a small file beside the bundle does that. */
const importer = './import.cjs';

/** Gives each module its own `import.meta`, and tells the program that it runs in a checkout. */
function inItsPlace({ path }) {
  const meta = { url: pathToFileURL(path), dirname: dirname(path), filename: path };
  const contents = readFileSync(path, 'utf8')
    .replace(/\bimport\.meta\.(url|dirname|filename)\b/g, (_, name) => JSON.stringify(meta[name]))
    .replace(/(?<=^export const isCheckout = ).*/m, 'true;');
  return { contents };
}

/** `await import()` of a module that exports `then` gives what that resolves to: here, the real module. */
function standIn({ path }) {
  return { contents: `export const then = (ok, fail) => require('${importer}')('${path}').then(ok, fail);` };
}

const namespace = 'checkout';
const plugin = {
  name: namespace,
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^@shoal\/(agent|controller)$/ }, ({ path }) => ({ path, namespace }));
    onLoad({ filter: /.*/, namespace }, standIn);
    onLoad({ filter: /\/packages\/\w+\/dist\/.*\.js$/ }, inItsPlace);
  },
};

const { directory, stampFile, stamp, isCurrent } = bundleOf(root);
if (!isCurrent) {
  rmSync(stampFile, { force: true });
  await bundle({
    entry: 'packages/cli/dist/main.js',
    outfile: join(directory, 'shoal-program.cjs'),
    external: [importer],
    plugins: [plugin],
  });
  writeFileSync(join(directory, importer), 'module.exports = (name) => import(name);\n');
  addStarter(directory);
  writeFileSync(stampFile, stamp);
}
