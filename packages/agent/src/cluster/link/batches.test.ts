import { deflateSync } from 'node:zlib';
import t from 'tap';
import type { SpooledLine } from '../../observe/blocks/spooled-lines.js';
import { logBatch } from './batches.js';

const readAt = Date.UTC(2026, 10, 21, 9);
const hour = 3_600_000;

function sent(line: Partial<SpooledLine>, parsers?: readonly string[]) {
  const payload = { t: readAt, v: 'web', s: 'log', l: '', ...line };
  return logBatch('spool', [{ sequence: 1, payload }], parsers).records?.[0];
}

t.test('parsed fields are left out only if the controller has the parser', async (t) => {
  const line = { l: '{"time":"2026-11-21T08:00:00Z","status":200}', x: 'json', f: { pid: '7' } } as const;
  const common = { sequence: 1, atMs: readAt - hour, service: 'web', source: 'log', line: line.l };
  t.strictSame(sent(line, ['combined', 'json']), { ...common, fields: { pid: '7' }, parser: 'json' });
  for (const parsers of [undefined, ['combined']])
    t.strictSame(sent(line, parsers), { ...common, fields: { pid: '7', status: '200' } });
});

t.test('a line keeps its own time, unless that is impossible', async (t) => {
  const table: [time: string | number, expected: number, why: string][] = [
    ['2019-03-01T00:00:00Z', Date.UTC(2019, 2, 1), 'read late'],
    ['2026-11-21T17:00:00+09:00', readAt - hour, 'another zone'],
    ['1970-01-01T00:00:42Z', readAt, 'a clock that is not set'],
    ['2026-11-22T08:00:00Z', readAt, 'tomorrow'],
    ['2026-11-21T10:00:00Z', readAt, 'local time, marked as UTC'],
    [readAt * 1e6, readAt, 'nanoseconds'],
  ];
  for (const [time, expected, why] of table)
    t.equal(sent({ l: JSON.stringify({ time }), x: 'json' })?.atMs, expected, why);
  t.equal(sent({ t: 42_000 })?.atMs, 0, "the host's clock is not set, so the controller decides");
});

t.test('time and fields of a trace come from its first line', async (t) => {
  const first = '{"time":"2026-11-21T08:00:00Z","level":"error"}';
  const expected = { atMs: readAt - hour, fields: { level: 'error' } };
  t.match(sent({ l: `${first}\n\tat a.B.c(B.java:1)`, x: 'json' }), expected);
  t.match(
    sent({ l: JSON.stringify(JSON.parse(first), null, 2), x: 'json' }),
    expected,
    'one object on several lines',
  );
});

t.test('a block is sent as it is, or as lines to a controller without its parser', async (t) => {
  const text = deflateSync('{"a":"1"}\n{"a":"2"}\n');
  const content = { textBytes: 20, timesMs: [1.7e12], lineCounts: [2] };
  const payload = { v: 'web', s: 'access', x: 'json', text: text.toString('base64'), ...content } as const;
  const spooled = [{ sequence: 9, payload }];
  t.strictSame(logBatch('spool', spooled, ['json']), {
    spoolId: 'spool',
    records: [],
    blocks: [
      { firstSequence: 8, service: 'web', source: 'access', parser: 'json', fields: {}, text, ...content },
    ],
  });
  t.has(logBatch('spool', spooled).records, [
    { sequence: 8, atMs: 1.7e12, line: '{"a":"1"}', fields: { a: '1' } },
    { sequence: 9, atMs: 1.7e12, line: '{"a":"2"}', fields: { a: '2' } },
  ]);
});
