// An etcd that is newer than Debian's: `node scripts/programs/etcd.mjs [--install | --find]`. Compiles it in the version of
// test/interop/etcd if it is missing, and prints its path as JSON.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
  const path = compileGo({
    sources: join(root, 'test/interop/etcd'),
    program: 'go.etcd.io/etcd/server/v3',
    output: join(root, 'out/etcd/etcd'),
    what: 'etcd',
    args: ['-ldflags', '-s -w'],
  });
  console.log(JSON.stringify(path));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
