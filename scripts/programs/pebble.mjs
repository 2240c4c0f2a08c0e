// Let's Encrypt's ACME server for tests, and its DNS server: `node scripts/programs/pebble.mjs [--install | --find]`. Compiles what is
// missing, in the version of test/interop/pebble, and prints the paths as JSON: {"pebble", "dns"}. It needs Go 1.25.
// With --install, Debian's Go is installed where there is none.
import { join } from 'node:path';
import { compileGo, goRelease } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
  goRelease({ install: process.argv.includes('--install'), oldest: 25 });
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
