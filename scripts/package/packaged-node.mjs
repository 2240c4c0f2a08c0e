// The Node.js that packages contain: `node scripts/package/packaged-node.mjs [--install | --find]`. Prints its directory as JSON,
// {"path"}. --install fetches it from the npm registry if it is missing.
import { existsSync } from 'node:fs';
import { packagedNode, packagedVersion, runtimeDirectory } from './node-runtime.mjs';

if (process.argv.includes('--install') || existsSync(runtimeDirectory(packagedVersion))) {
  console.log(JSON.stringify({ path: packagedNode() }));
} else {
  console.error(`Node.js ${packagedVersion} is missing: node scripts/package/packaged-node.mjs --install`);
  process.exitCode = 1;
}
