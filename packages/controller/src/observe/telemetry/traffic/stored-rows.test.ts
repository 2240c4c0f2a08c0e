import t from 'tap';
import { LatencySum } from './latency-sum.js';
import { type CountRow, eachRow, type PeriodRows, type Selection } from './period-counts.js';
import { type StoredLine, type StoredLines, StoredRows } from './stored-rows.js';

const names = [
  '',
  '/',
  'a',
  'a',
  '\\',
  '"',
  '\\"',
  '/ä/€/\u{1f600}',
  '],["x",',
  '\n\u0000',
  'a\\b',
  'a',
  '"a',
];

function linesOf(...lines: readonly StoredLine[]): StoredLines {
  const data = Buffer.from(`before ${lines.map((line) => JSON.stringify(line)).join('\n')}\nafter`);
  return { data, start: 'before '.length, end: data.length - '\nafter'.length };
}

function periodsFrom(at: number, order: readonly string[]): readonly PeriodRows[] {
  return [at, at + 10].map((start) => [
    start,
    order.flatMap((name, index): CountRow[] => [
      ['web', 'route', name, index, 1, 0, 'CBDB,'],
      [name, 'route', 'x', 3e12, 0, 2, ''],
      ['web', 'node', name, 1, 0, 0, 'CB,CB,'],
    ]),
  ]);
}

type Row = readonly [at: number, service: string, name: string, requests: number, latencies: string];

t.test('rows on disk are read like their JSON, whatever is in their names', async (t) => {
  const lines: StoredLine[] = [
    [7, periodsFrom(0, names)],
    [8, []],
    [12, [[20, []], ...periodsFrom(30, [...names].reverse())]],
  ];
  const selections: Selection[] = [
    { by: 'route' },
    { by: 'route', service: 'web' },
    { by: 'node', service: '"' },
  ];
  for (const selection of selections) {
    const expected: Row[] = [];
    const found: Row[] = [];
    const sumOf = (latencies: Parameters<LatencySum['add']>[0]): string => {
      const sum = new LatencySum();
      sum.add(latencies);
      return sum.text();
    };
    for (const period of lines.flatMap(([, periods]) => periods))
      if (period[0] >= 10 && period[0] < 40)
        eachRow(period, selection, (at, service, name, { requests, latencies }) =>
          expected.push([at, service, name, requests, sumOf(latencies)]),
        );
    const rows = new StoredRows(selection, (at, service, name, { requests, latencies }) =>
      found.push([at, service, name, requests, sumOf(latencies)]),
    );
    rows.read(linesOf(...lines), 10, 40);
    t.strictSame(found, expected);
  }
});

t.test('reading ends where the rows end, even in the middle of one', async (t) => {
  const { data } = linesOf([7, periodsFrom(0, ['/a', '/b'])]);
  const rows = new StoredRows({ by: 'route' }, () => undefined);
  for (let end = 0; end < data.length; end += 1) rows.read({ data, start: 7, end }, 0, 100);
  t.pass();
});
