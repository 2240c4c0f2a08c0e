// Loaded before each test process. Tap's parser stops at a line that contains another line break than "\n", such as the
// progress that curl prints. If that is a subtest's first line, the subtest passes whatever it asserts afterwards.
import { isMainThread } from 'node:worker_threads';

if (isMainThread) {
  // Programs that a test forks shouldn't load this.
  process.execArgv = [];
  const { prototype } = (await import('tap-parser')).Parser;
  prototype.write = new Proxy(prototype.write, {
    apply: (write, parser, [chunk, ...rest]) =>
      Reflect.apply(write, parser, [String(chunk).replaceAll(/[\r\u2028\u2029]/g, ' '), ...rest]),
  });
}
