import t from 'tap';
import { parseKey } from './parse-key.js';

t.test('a key is bare or quoted', async (t) => {
  t.equal(parseKey('build-17/a=b'), 'build-17/a=b');
  t.equal(parseKey('"build-17"'), 'build-17');
  t.equal(parseKey(String.raw`"a \"b\" \\"`), 'a "b" \\');
  t.equal(parseKey(`"${'x'.repeat(255)}"`).length, 255);
});

t.test('anything else is refused', async (t) => {
  for (const text of ['', '""', 'a b', 'a, b', '"a", "b"', '"a', 'ä', 'a\n', 'x'.repeat(256)])
    t.throws(
      () => parseKey(text),
      { name: 'ShoalError', reason: 'idempotency-key-invalid' },
      JSON.stringify(text),
    );
});
