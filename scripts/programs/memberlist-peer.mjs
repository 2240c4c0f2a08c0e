// Compiles test/interop/memberlist-peer: `node scripts/programs/memberlist-peer.mjs [--install | --find]`. Prints the compiled programs
// as JSON, {"older": {"version", "path"}, "newer": {"version", "path"}}, or says what is missing and exits with 1.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

const older = { version: '0.5.0', modfile: 'go.mod' };
const newer = { version: '0.7.0', modfile: 'memberlist-0.7.0.mod' };

try {
  console.log(JSON.stringify({ older: build(older), newer: build(newer) }));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function build({ version, modfile }) {
  const path = compileGo({
    sources: join(root, 'test/interop/memberlist-peer'),
    output: join(root, `out/memberlist-peer/memberlist-peer-${version}`),
    what: `the memberlist ${version} peer`,
    args: [`-modfile=${modfile}`],
  });
  return { version, path };
}
