import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packagedVersion } from './node-runtime.mjs';
import { root } from './repository.mjs';

/** Shoal's license, then those of the npm packages (by directory) inside a program, and that of its Node.js `runtime`, if any. */
export function notices(directories, runtime) {
  const own = readFileSync(join(root, 'LICENSE'), 'utf8');
  const others = [...new Set(directories)].sort().map(notice);
  return [own, ...others, ...(runtime ? [nodeNotice(runtime)] : [])].join(`\n${'-'.repeat(78)}\n\n`);
}

/** The directories of the npm packages in the console's files. None has dependencies of its own. */
export function consoleLibraries() {
  const { dependencies } = JSON.parse(readFileSync(join(root, 'packages/console/package.json'), 'utf8'));
  return Object.keys(dependencies).map((name) => `node_modules/${name}`);
}

/** The license of the Node.js runtime in a directory of node-runtime.mjs. */
function nodeNotice(runtime) {
  return `Node.js ${packagedVersion}\n\n${readFileSync(join(runtime, 'LICENSE'), 'utf8')}`;
}

function notice(directory) {
  const path = join(root, directory);
  const { name, version, license } = JSON.parse(readFileSync(join(path, 'package.json'), 'utf8'));
  const file = readdirSync(path).find((entry) => /^(licen[cs]e|copying)/i.test(entry));
  const text =
    file === undefined ? `License: ${license ?? 'not stated'}\n` : readFileSync(join(path, file), 'utf8');
  return `${name} ${version}\n\n${text}`;
}
