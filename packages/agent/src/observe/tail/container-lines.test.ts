import t from 'tap';
import { containerLines } from './container-lines.js';

function entry(message: string | Buffer, cursor: string, isPartial = false): string {
  return JSON.stringify({
    MESSAGE: typeof message === 'string' ? message : [...message],
    __CURSOR: cursor,
    __REALTIME_TIMESTAMP: '1700000000123456',
    ...(isPartial ? { CONTAINER_PARTIAL_MESSAGE: 'true' } : {}),
  });
}

t.test('a line has the time of its entry, and no line break', async (t) => {
  const line = containerLines('key')(entry('hello\n', 'a'));
  t.strictSame(line, { text: 'hello', at: 1_700_000_000_123, key: 'key', position: { c: 'a' } });
});

t.test('the parts of a long line are joined, also within a character', async (t) => {
  const lineOf = containerLines('key');
  const bytes = Buffer.from(`${'é'.repeat(5000)}\n`);
  t.equal(lineOf(entry(bytes.subarray(0, 8193), 'a', true)), undefined);
  t.match(lineOf(entry(bytes.subarray(8193), 'b')), { text: /^é{5000}$/, position: { c: 'b' } });
});

t.test('the last output of a container needs no line break', async (t) => {
  t.match(containerLines('key')(entry('fatal', 'a', true)), { text: 'fatal' });
});

t.test('an endless line is cut', async (t) => {
  const lineOf = containerLines('key');
  for (let part = 0; part < 100; part++) lineOf(entry('x'.repeat(8192), 'a', true));
  t.match(lineOf(entry('\n', 'b')), { text: /^x{73728}$/, isCut: true });
  t.match(lineOf(entry('next\n', 'c')), { text: /^next$/ });
});
