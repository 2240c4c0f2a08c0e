// Compiles test/interop/grpc-server: `node scripts/programs/grpc-server.mjs [--install]`. Prints its path.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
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
