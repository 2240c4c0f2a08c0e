import t from 'tap';
import { parseLine } from './parse-line.js';

const parsed = (line: string) => parseLine('logfmt', line, Date.UTC(2027, 0, 2));

t.test('pairs become fields, and the time is that of the line', async (t) => {
  const line =
    'time=2027-01-01T10:00:00.5+01:00 level=INFO msg="said \\"a=b\\"\\n\\\\n" url=/x?y=1 empty= user.name=Zoë';
  t.strictSame(parsed(line), {
    at: Date.UTC(2027, 0, 1, 9, 0, 0, 500),
    fields: { level: 'INFO', msg: 'said "a=b"\n\\n', url: '/x?y=1', 'user.name': 'Zoë' },
  });
  t.strictSame(parsed('time=12ms\n  at main.go:1'), { fields: { time: '12ms' } });
});

t.test('other lines have no fields', async (t) => {
  for (const line of [
    '',
    'Listening on port=80',
    'a=1 and more',
    'a="open',
    'a="x"b=1',
    '{"a":"b=c"}',
    `a="${'\\"'.repeat(30_000)}`,
  ])
    t.strictSame(parsed(line), { fields: {} }, line.slice(0, 20));
});

t.test('a line has at most 32 fields', async (t) => {
  const { fields } = parsed(Array.from({ length: 100 }, (_, at) => `k${at}=1`).join(' '));
  t.equal(Object.keys(fields).length, 32);
});
