// `npm run test:node -- 22 24`: the tests on other Node versions than the one that runs this, from the npm registry.

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import process from 'node:process';
import { fileURLToPath } from 'node:url';
import { fetchNode } from './package/node-runtime.mjs';
import { endDescendantsOnExit } from './shared/descendants.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const versions = process.argv.slice(2).filter((arg) => /^\d+(\.\d+)*$/.test(arg));
const words = process.argv.slice(2).filter((arg) => !versions.includes(arg));
if (versions.length === 0) {
  console.error('Name the Node versions, e.g. npm run test:node -- 22 24');
  process.exit(2);
}

function run(command, args, env = process.env) {
  const { status } = spawnSync(command, args, { cwd: root, stdio: 'inherit', env });
  if (status !== 0) process.exit(status ?? 1);
}

endDescendantsOnExit();
run(process.execPath, ['scripts/setup.mjs', '--test']);
for (const version of versions) {
  const node = join(fetchNode(version), 'bin/node');
  console.log(`# Node ${spawnSync(node, ['--version'], { encoding: 'utf8' }).stdout.trim()}`);
  const env = { ...process.env, PATH: `${join(node, '..')}:${process.env.PATH}` };
  run(node, ['test/dist/runner/main.js', 'all', ...words], env);
}
