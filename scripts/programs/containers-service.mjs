// The service in the lab's images: `node scripts/programs/containers-service.mjs`. Compiles it if needed, and prints its path.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

const program = compileGo({
  sources: join(root, 'test/lab/subjects/containers/containers-service'),
  output: join(root, 'out/containers-service/service'),
  what: "the service in the lab's images",
  args: ['-ldflags', '-s -w'],
});
console.log(program);
