import { accessText, compareLines, type LogLine, type LogRecord__Output, logPosition } from '@shoal/common';
import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { logRecords } from '../fixtures.test.support.js';
import type { LogQuery } from '../storage.js';
import { allLines, filesIn, now, openLogs } from '../storage.test.support.js';
import { Hits } from './hits.js';

const texts: Readonly<Record<string, Partial<LogRecord__Output>>> = {
  ok: {
    parser: 'json',
    line: '{"method":"GET","path":"\\/api\\/cart","status":200,"duration":"2e-3","client":"10.0.0.7"}',
  },
  slow: {
    parser: 'json',
    line: '{"method":"POST","path":"/login","status":"502","duration":"1.5","client":"10.0.0.71"}',
  },
  pino: {
    parser: 'json',
    line: '{"level":50,"msg":"failed:\\nConnection refused","took":0.010,"url":"?a\\u0026token"}',
  },
  color: { line: '\x1b[1;31mERROR\x1b[0m user_id=7 timed out' },
  journal: { line: 'Started Überwachung 東京', fields: { unit: 'watch.service' } },
  trace: { line: 'java.io.IOException: timeout\n\tat Main.run(Main.java:7)' },
  future: { parser: 'of-a-later-version', line: 'a=b' },
};
const names = Object.keys(texts);
const allBut = (...left: string[]): string => names.filter((name) => !left.includes(name)).join(' ');

const cases: readonly (readonly [LogQuery, string])[] = [
  [{ search: 'CART' }, 'ok'],
  [{ search: 'car' }, ''],
  [{ search: 'time*' }, 'color trace'],
  [{ search: '10.0.0.7' }, 'ok'],
  [{ search: '"connection refused"' }, 'pino'],
  [{ search: 'refused connection' }, 'pino'],
  [{ search: '"refused connection"' }, ''],
  [{ search: 'error user' }, 'color'],
  [{ search: '"user_id=7"' }, 'color'],
  [{ search: 'überwachung 東' }, 'journal'],
  [{ search: 'main.run(' }, 'trace'],
  [{ search: '-status -timeout' }, allBut('ok', 'slow', 'trace')],
  [{ search: 'status=200' }, 'ok'],
  [{ search: 'status=5*' }, 'slow'],
  [{ search: 'status=*' }, 'ok slow'],
  [{ search: 'status!=200' }, allBut('ok')],
  [{ search: 'path=/api/cart' }, 'ok'],
  [{ search: 'duration>1' }, 'slow'],
  [{ search: 'duration<=0.002' }, 'ok'],
  [{ search: 'took=0.01 token' }, 'pino'],
  [{ search: 'node=web1 service=web source=tr*' }, 'trace'],
  [{ search: 'level=error' }, 'pino'],
  [{ search: 'unit="watch.service"' }, 'journal'],
  [{ search: 'constructor=*' }, ''],
  [{ search: '  ' }, allBut()],
  [{ grep: '^200 GET /api/cart  0\\.002 s' }, 'ok'],
  [{ grep: '(?i)^(502|503) post' }, 'slow'],
  [{ grep: 'cart|login|^a=' }, 'ok slow future'],
  [{ grep: 'timeout\\n\\sat' }, 'trace'],
  [{ grep: 'x?(never)*Started' }, 'journal'],
  [{ grep: '/api/[a-c]+rt' }, 'ok'],
  [{ grep: '0[.]00\\d' }, 'ok'],
  [{ grep: '\\d{3}\\s[A-Z]{4}' }, 'slow'],
  [{ grep: 'client', search: 'post' }, 'slow'],
];

for (const form of ['segments', 'packs']) {
  t.test(`words, fields and patterns are found in ${form}`, async (t) => {
    const dir = t.testdir({});
    const storage = await openLogs(t, dir, form === 'packs' ? { segmentBytes: 1 } : {});
    for (const [index, source] of names.entries()) {
      await storage.append('web1', 'a', logRecords(index + 1, index + 1, { source, ...texts[source] }));
    }
    await storage.retain();
    t.equal(filesIn(dir, '.pack').length, form === 'packs' ? names.length : 0);
    for (const [query, expected] of cases) {
      t.equal(
        (await allLines(storage, query)).map(({ source }) => source).join(' '),
        expected,
        JSON.stringify(query),
      );
    }
    t.match((await allLines(storage, { source: 'ok' }))[0]?.fields, { status: '200', path: '/api/cart' });
  });
}

t.test('a search that makes no sense is refused with its cause, even without lines', async (t) => {
  const storage = await openLogs(t, t.testdir({}));
  const reason = 'log-search-invalid';
  await t.rejects(storage.search({ search: 'a "b c' }), {
    reason,
    message: 'The search has a quote that isn\'t closed: "b c',
  });
  await t.rejects(storage.histogram({ search: 'duration>long' }), {
    reason,
    message: 'duration>long: expected a number after >',
  });
});

t.test('a pattern that backtracks forever is stopped in another thread, which goes on working', async (t) => {
  const storage = await openLogs(t, t.testdir({}));
  await storage.append('web1', 'a', logRecords(1, 5000, { line: `${'a'.repeat(80)}!b` }));
  await t.rejects(storage.search({ grep: '^(a|a)*$' }), { message: /takes too long/ });
  t.equal((await storage.search({ grep: 'a!b', limit: 1 })).lines.length, 1);
});

/** Batches of three nodes, with times out of order and many equal ones. */
function randomBatches(seed: number): { node: string; records: LogRecord__Output[] }[] {
  const random = seededRandom(seed);
  const below = (count: number): number => Math.floor(random() * count);
  let sequence = 0;
  return Array.from({ length: 60 }, (_, batch) => ({
    node: `web${below(3)}`,
    records: Array.from({ length: 1 + below(12) }, () => {
      sequence += 1 + below(2);
      const atMs = below(40) === 0 ? 1 : now - 100_000 + (batch + below(10)) * 1000;
      const text = texts[names[below(names.length)] ?? ''];
      return { sequence, atMs, service: `s${below(2)}`, source: 'access', line: '', fields: {}, ...text };
    }),
  }));
}

t.test('packing, paging, time limits and the histogram agree with a plain filter', async (t) => {
  const dir = t.testdir({});
  for (let seed = 1; seed <= 6; seed += 1) {
    const isShared = seed % 2 === 0;
    const storage = await openLogs(t, `${dir}/${seed}`, {
      isShared,
      segmentBytes: 2500,
      searchMs: seed <= 3 ? 15_000 : 0,
    });
    const arrived: LogLine[] = [];
    const batches = randomBatches(seed);
    const abort = new AbortController();
    const follower = storage.follow({ backlog: 0 }, abort.signal)[Symbol.asyncIterator]();
    let next = follower.next();
    for (const { node, records } of batches) {
      await storage.append(node, 'a', records);
      for (const _record of records) {
        arrived.push((await next).value as LogLine);
        next = follower.next();
      }
    }
    abort.abort();
    await storage.retain();
    const all = arrived.sort(compareLines);
    const middle = all[all.length >> 1] as LogLine;
    const filters: readonly (readonly [LogQuery, (line: LogLine) => boolean])[] = [
      [{}, () => true],
      [
        { service: 's1', search: 'status=502' },
        ({ service, fields }) => service === 's1' && fields['status'] === '502',
      ],
      [
        { grep: '^200 |out' },
        (line) => /^200 |out/.test(line.line) || /^200 |out/.test(accessText(line) ?? ''),
      ],
      [
        { node: 'web1', after: logPosition(middle) },
        (line) => line.node === 'web1' && compareLines(line, middle) > 0,
      ],
    ];
    for (const [query, fits] of filters) {
      const expected = all.filter(fits);
      if (seed > 3) {
        // Without time, a search may not get further. Otherwise, what it returns has no gaps.
        const { lines, truncated, next } = await storage.search({ ...query, limit: 1000 });
        if (truncated && next === undefined) continue;
        t.strictSame(lines, expected.slice(expected.length - lines.length));
        t.ok(truncated || lines.length === expected.length);
        continue;
      }
      for (const oldest of [false, true])
        t.strictSame(await allLines(storage, { ...query, oldest, limit: 37 }), expected);
      if (query.after !== undefined) continue;
      const range = { since: now - 90_500, until: now - 50_500 };
      const { since, stepMs, counts } = await storage.histogram({ ...query, ...range, points: 10 });
      const inRange = expected.filter(({ at }) => at >= range.since && at <= range.until);
      t.ok(counts.length <= 10);
      t.strictSame(
        counts,
        counts.map(
          (_, step) => inRange.filter(({ at }) => Math.floor((at - since) / stepMs) === step).length,
        ),
      );
    }
  }
});

t.test('a search that runs out of time can be continued to its end', async (t) => {
  const storage = await openLogs(t, t.testdir({}), { segmentBytes: 1, searchMs: 0 });
  for (let from = 1; from <= 100; from += 5) await storage.append('web1', 'a', logRecords(from, from + 4));
  t.match(await storage.search({ search: '3' }), { lines: { length: 0 }, truncated: true, next: String });
  t.match(await storage.histogram({ since: 0 }), { truncated: true });
  for (const oldest of [false, true]) {
    const lines = await allLines(storage, { grep: ' (3|50|98)$', oldest });
    t.same(
      lines.map(({ line }) => line),
      ['line 3', 'line 50', 'line 98'],
    );
  }
});

t.test('after long lines have filled an answer, shorter ones between them are still wanted', async (t) => {
  const hits = new Hits({ limit: 1000 });
  const line = { node: 'a', service: 'b', source: 'c', fields: {}, cursor: '1', line: 'x'.repeat(5e6) };
  for (const at of [100, 1000]) hits.add({ ...line, at });
  t.same(
    [99, 500].map((at) => hits.mayBeAmong({ min: at, max: at })),
    [false, true],
  );
});
