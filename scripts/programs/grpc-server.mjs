// Compiles test/interop/grpc-server: `node scripts/programs/grpc-server.mjs [--install]`. Prints its path. It needs Go 1.25.
import { join } from 'node:path';
import { compileGo, goRelease } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
  goRelease({ install: process.argv.includes('--install'), oldest: 25 });
  console.log(
    compileGo({
      sources: join(root, 'test/interop/grpc-server'),
      output: join(root, 'out/grpc-server/grpc-server'),
      what: 'the gRPC server',
      args: ['-ldflags', '-s -w'],
    }),
  );
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
