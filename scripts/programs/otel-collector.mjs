// A small OpenTelemetry Collector for tests: `node scripts/programs/otel-collector.mjs [--install]`. Compiles it from
// test/interop/otel-collector if it is missing, and prints its path.
import { join } from 'node:path';
import { compileGo } from './go-program.mjs';

const root = join(import.meta.dirname, '../..');

try {
  const path = compileGo({
    sources: join(root, 'test/interop/otel-collector'),
    output: join(root, 'out/otel-collector/otel-collector'),
    what: 'the OpenTelemetry Collector',
    args: ['-ldflags', '-s -w'],
  });
  console.log(path);
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
