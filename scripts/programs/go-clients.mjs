// Generators of Go clients for gRPC: `node scripts/programs/go-clients.mjs [--install | --find]`. Compiles what is missing, in the
// versions of test/interop/go-clients, and prints the paths as JSON: {"protoc-gen-go", "protoc-gen-go-grpc"}.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
  const programs = [compile('protobuf', 'protoc-gen-go'), compile('grpc', 'protoc-gen-go-grpc')];
  console.log(JSON.stringify(Object.fromEntries(programs)));
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function compile(module, name) {
  const path = compileGo({
    sources: join(root, 'test/interop/go-clients'),
    program: `google.golang.org/${module}/cmd/${name}`,
    output: join(root, 'out/go-clients', name),
    what: name,
    args: ['-ldflags', '-s -w'],
  });
  return [name, path];
}
