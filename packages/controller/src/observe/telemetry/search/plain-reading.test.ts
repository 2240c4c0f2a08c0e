import { accessText, fieldsOfLine, type LogLine } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { lineBytes, logRecords } from '../fixtures.test.support.js';
import type { LogQuery } from '../storage.js';
import { allLines, filesIn, now, openLogs } from '../storage.test.support.js';

const asciiWords = [
  'GET',
  'get',
  'orders',
  'Orders',
  '502',
  '77',
  'deadbeef',
  'k',
  's',
  '/',
  '\n',
  '"',
  '-',
  '',
];
const otherWords = ['é', 'É', 'ß', 'ſ', '\u212a', '東京', '🐟'];
const invalid = [Buffer.of(0xff), Buffer.of(0xf0, 0x9f), Buffer.of(0x90), Buffer.of(0xe2, 0x82)];
const durations = ['"0.002"', '"2e-3"', '\n 77E-5', '1.5'];
const paths = ['/orders/77', '\\/orders\\/7', '/d\\u0065\\u0061db\\u0065\\u0065f', '/'];

const patterns = [
  'orders',
  '(?i)ORDERS.get',
  '(?i)é|k$',
  'ß ',
  '\ufffd',
  '🐟+ ?GET',
  '502',
  '0\\.002',
  '00077',
  '\\d{5}',
  '[a-f]{8}',
  '(?i)[A-F]{4,}77',
  '[^ x]{24}',
  'orders\\n',
  'GET\\s+orders',
  'GET[^]*orders[^]*502',
  '^orders|GET$',
  '(GET|502) orders',
  '^502 GET /orders/7+ ',
  '"GET","path":"/orders',
  '^$',
];

/** Each search with the same question in other words. */
const searches: readonly (readonly [string, (line: Pick<LogLine, 'line' | 'fields'>) => boolean])[] = [
  ['orders', ({ line }) => /(^|[^a-z0-9])orders($|[^a-z0-9])/i.test(line)],
  [
    'dead* -502',
    ({ line }) => /(^|[^a-z0-9])dead/i.test(line) && !/(^|[^a-z0-9])502($|[^a-z0-9])/i.test(line),
  ],
  ['é 東京', ({ line }) => /[éÉ]/.test(line) && line.includes('東京')],
  ['"/\n"', ({ line }) => line.includes('/\n')],
  ['status=502 method=GET', ({ fields }) => fields['status'] === '502' && fields['method'] === 'GET'],
  ['unit=watch', ({ fields }) => fields['unit'] === 'watch'],
];

/** Entries are long and have many line ends, so that some lie in two parts of a text. */
function randomLine(below: (count: number) => number, isAscii: boolean): Buffer {
  const pick = <T>(all: readonly T[]): T => all[below(all.length)] as T;
  if (below(4) === 0) {
    const request = `"method":"${pick(['GET', 'PUT'])}","path":"${pick(paths)}","status":${pick([200, 502])}`;
    return Buffer.from(`{${request},"duration":${pick(durations)}}`);
  }
  const word = (): string | Buffer => {
    if (below(3) === 0) return ' x'.repeat(below(150));
    return isAscii || below(4) > 0 ? pick(asciiWords) : pick([...otherWords, ...invalid]);
  };
  const words = Array.from({ length: below(14) }, () => [word(), pick(['', ' ', ' ', '\n'])]);
  return Buffer.concat(words.flat().map((one) => Buffer.from(one)));
}

for (const seed of [1, 2, 3]) {
  t.test(`segments and packs give the lines that reading each one gives, seed ${seed}`, async (t) => {
    const random = seededRandom(seed);
    const below = (count: number): number => Math.floor(random() * count);
    const [dir, clock] = [t.testdir({}), { now }];
    const storage = await openLogs(t, dir, { now: () => clock.now });
    const all: Pick<LogLine, 'at' | 'source' | 'line' | 'fields'>[] = [];
    for (let batch = 0; batch < 8; batch += 1) {
      const count = batch === seed ? 1500 : 1 + below(400);
      const lines = Array.from({ length: count }, () => randomLine(below, batch % 3 !== 1));
      const bytes = lineBytes(lines);
      // The first line of each batch is a duplicate.
      const records = logRecords(all.length, all.length + count - 1).map((record, index) => ({
        ...record,
        source: below(9) === 0 ? 'error' : 'access',
        parser: 'json',
        line: bytes[index] ?? '',
        fields: batch === 6 && below(9) === 0 ? { unit: 'watch' } : {},
      }));
      await storage.append('web1', 'a', records);
      for (const [index, { atMs, source, fields }] of records.entries()) {
        const line = String(lines[index]);
        if (index > 0)
          all.push({ at: atMs, source, line, fields: { ...fields, ...fieldsOfLine('json', line) } });
      }
    }
    const cases: (readonly [LogQuery, typeof all])[] = [
      [{}, all],
      ...searches.map(([search, fits]): [LogQuery, typeof all] => [{ search }, all.filter(fits)]),
      ...patterns.map((grep): [LogQuery, typeof all] => {
        const pattern = new RegExp(grep.replace('(?i)', ''), grep.startsWith('(?i)') ? 'i' : '');
        return [
          { grep },
          all.filter((line) => pattern.test(line.line) || pattern.test(accessText(line) ?? line.line)),
        ];
      }),
    ];
    const cursors = new Map((await allLines(storage)).map(({ at, cursor }) => [at, cursor]));
    for (const form of ['.seg', '.pack']) {
      t.equal(filesIn(dir, form).length, 1);
      for (const [query, expected] of cases) {
        const name = `${JSON.stringify(query)} in ${form}`;
        const found = await allLines(storage, { ...query, oldest: below(2) === 0, limit: 100 + below(2000) });
        const plain = found.map(({ at, source, line, fields }) => ({ at, source, line, fields }));
        t.ok(
          JSON.stringify(plain) === JSON.stringify(expected),
          `${name}: ${found.length} of ${expected.length}`,
        );
        t.ok(
          found.every(({ at, cursor }) => cursor === cursors.get(at)),
          `${name}: cursors`,
        );
        const { counts } = await storage.histogram({ ...query, since: 0 });
        t.equal(
          counts.reduce((sum, count) => sum + count),
          expected.length,
          name,
        );
      }
      clock.now += 300_000;
      await storage.retain();
    }
  });
}
