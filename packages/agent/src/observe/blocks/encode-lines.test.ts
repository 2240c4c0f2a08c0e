import { createRedactor, noRedactor, type Redactor } from '@shoal/common';
import t from 'tap';
import type { SourceLine } from '../tail/line-sink.js';
import { encodeLines } from './encode-lines.js';
import { expandRecord } from './spooled-lines.js';

const readAt = Date.UTC(2026, 0, 2);
const filler = (count: number): SourceLine[] =>
  Array.from({ length: count }, (_, index) => ({ text: `{"path":"\\/grüße\\/${index}"}`.padEnd(100) }));

function encode(lines: readonly SourceLine[], redactor: Redactor = noRedactor) {
  const records = encodeLines(lines, { v: 'web', s: 'access', x: 'json' }, redactor, readAt);
  const decoded = records.flatMap(({ payload }) => expandRecord({ sequence: 0, payload }));
  return {
    records,
    counts: records.map(({ count = 1 }) => count),
    lines: decoded.map(({ payload }) => payload),
  };
}

t.test('many lines become one block, with the position of the last', async (t) => {
  const given = filler(200).map((line, o) => ({ ...line, key: 'file', position: { o } }));
  const { records, lines } = encode(given);
  t.match(records, [{ count: 200, key: 'file', position: { o: 199 } }]);
  t.strictSame(
    lines.map(({ l }) => l),
    given.map(({ text }) => text),
  );
});

t.test('a line keeps its own time, unless that is in the future', async (t) => {
  const texts = [
    '{"time":"2026-01-01T00:00:00Z"}',
    '{"a":1,"ts":1767225601}',
    '{"time":"2036-01-01T00:00:00Z"}',
  ];
  const { lines } = encode([
    ...texts.map((text) => ({ text })),
    { text: '', at: readAt - 5 },
    ...filler(200),
  ]);
  t.strictSame(
    lines.slice(0, 5).map((line) => line.t),
    [1767225600_000, 1767225601_000, readAt, readAt - 5, readAt],
  );
});

t.test('stack traces, and lines with other fields, stand between blocks', async (t) => {
  for (const line of [
    { text: 'Error\n  at x' },
    { text: 'a\uFFFD' },
    { text: 'a', fields: { level: 'error' } },
  ]) {
    const { counts, lines } = encode([...filler(100), line, ...filler(100)]);
    t.strictSame([counts, lines[100]?.l], [[100, 1, 100], line.text]);
  }
});

t.test('a block has at most 1 MiB', async (t) => {
  const { records, lines } = encode(new Array(100).fill({ text: '語'.repeat(20_000) }));
  t.equal(lines.length, 100);
  t.ok(records.every(({ payload }) => 'textBytes' in payload && payload.textBytes <= 2 ** 20));
});

t.test('a secret in one line of a block is hidden, however it is escaped', async (t) => {
  for (const [value, logged] of [
    ['only-for-this-test', 'only-for-this-test'],
    ['only/for/a/test', 'only\\/for/a\\/test'],
    ['only/for-this-test', 'only\\\\\\/for-this-test'],
    ['only<for/this', 'only&lt;for\\/this'],
    ['only<for-this', 'only\\u003cfor-this'],
    ['only"for-this\\', 'only\\"for-this\\'],
  ] as const) {
    const redactor = createRedactor([{ name: 'key', value }]);
    const { counts, lines } = encode([...filler(100), { text: `got ${logged}` }, ...filler(100)], redactor);
    t.strictSame([counts, lines[100]?.l], [[201], 'got [secret key]'], logged);
  }
});

t.test('tokens in URLs are hidden in blocks, in single lines, and beside secrets', async (t) => {
  const line = { text: '{"path":"/reset?token=abc&key=a&b-secret"}' };
  const redactor = createRedactor([{ name: 'api', value: 'a&b-secret' }]);
  for (const others of [[], filler(200)]) {
    t.match(encode([line, ...others]).lines[0]?.l, '?token=[hidden]&key=a&');
    t.equal(
      encode([line, ...others], redactor).lines[0]?.l,
      '{"path":"/reset?token=[hidden]&key=[secret api]"}',
    );
  }
});
