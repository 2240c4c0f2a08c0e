// The application of examples/miniflux: `node scripts/programs/miniflux.mjs`. Compiles what is missing, in the versions of
// test/interop/miniflux-*, and prints the paths as JSON, by version.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

const programs = ['2.3.5', '2.3.6'].map((version) => [
  version,
  compileGo({
    sources: join(root, `test/interop/miniflux-${version}`),
    program: 'miniflux.app/v2',
    output: join(root, 'out/miniflux', version),
    what: `Miniflux ${version}`,
    args: ['-ldflags', `-s -w -X miniflux.app/v2/internal/version.Version=${version}`],
  }),
]);
console.log(JSON.stringify(Object.fromEntries(programs)));
