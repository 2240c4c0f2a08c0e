// Let's Encrypt's ACME server for tests, and its DNS server: `node scripts/programs/pebble.mjs [--install | --find]`. Compiles what is
// missing, in the version of test/interop/pebble, and prints the paths as JSON: {"pebble", "dns"}.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
  console.log(JSON.stringify({ pebble: compile('pebble'), dns: compile('pebble-challtestsrv') }));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function compile(name) {
  return compileGo({
    sources: join(root, 'test/interop/pebble'),
    program: `github.com/letsencrypt/pebble/v2/cmd/${name}`,
    output: join(root, 'out/pebble', name),
    what: name,
    args: ['-ldflags', '-s -w'],
  });
}
