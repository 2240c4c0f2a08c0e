import { test } from 'tap';
import { compareLines, logPosition, parseLogPosition } from '../../api/log-cursor.js';
import type { LogLine } from '../../api/views/cluster-views.js';
import { logSourceOf, logSourceTitle } from '../../words/log-words.js';
import {
  filterOfView,
  findLines,
  frequentValues,
  highlightsOf,
  lineAt,
  linesAround,
  logViewPath,
  markHits,
  parseLogView,
  type SearchLogs,
  searchTerms,
  shownText,
  viewOfFilter,
  withCondition,
} from './index.js';

const line = (at: number, change: Partial<LogLine> = {}): LogLine => ({
  ...{ node: 'a', service: 'web', source: 'access', at, line: `line ${at}`, fields: {}, cursor: `${at}@a` },
  ...change,
});
const times = ({ lines }: { lines: readonly LogLine[] }): number[] => lines.map(({ at }) => at);
const stored = Array.from({ length: 20 }, (_, at) => line(at, at % 2 === 0 ? {} : { node: 'b' }));

/** A controller that runs out of time after three lines. */
const slowSearch: SearchLogs = async ({ before, after, oldest, node, since = 0, limit = 200 }) => {
  const inRange = stored.filter(
    (one) =>
      one.at >= since &&
      (before === undefined || compareLines(one, parseLogPosition(before)) < 0) &&
      (after === undefined || compareLines(one, parseLogPosition(after)) > 0),
  );
  const read = (oldest ? inRange : inRange.reverse()).slice(0, Math.min(3, limit));
  const lines = read.filter((one) => node === undefined || one.node === node).sort(compareLines);
  const last = read.at(-1);
  if (last === undefined || read.length === inRange.length) return { lines, truncated: false };
  return { lines, truncated: true, next: logPosition(last) };
};

test('a search that ran out of time is continued until it has enough lines', async (t) => {
  const progress: number[] = [];
  const newest = await findLines(slowSearch, { node: 'a' }, 4, ({ lines }) => progress.push(lines.length));
  t.strictSame(times(newest), [12, 14, 16, 18]);
  t.strictSame(progress, [1, 3, 3]);
  t.equal(newest.next, '12/12@a');
  const all = await findLines(slowSearch, { oldest: true }, Number.POSITIVE_INFINITY);
  t.strictSame(all, { lines: stored, truncated: false });
});

test('a line is found by its position, with its neighbors from the same node', async (t) => {
  t.strictSame(await lineAt(slowSearch, '4/4@a'), line(4));
  t.equal(await lineAt(slowSearch, '4/5@a'), undefined);
  const { before, after } = await linesAround(slowSearch, line(4), { before: 5, after: 2 });
  t.strictSame(
    [times(before), before.truncated, times(after), after.truncated],
    [[0, 2], false, [6, 8], true],
  );
});

test('words, phrases, patterns and the values of fields are highlighted', async (t) => {
  const marked = (text: string, filter: object, fields = {}): string =>
    markHits(text, { fields }, highlightsOf(filter))
      .map((part) => (part.isHit ? `[${part.text}]` : part.text))
      .join('');
  t.equal(marked('Time timeout uptime', { search: 'time' }), '[Time] timeout uptime');
  t.equal(marked('Time timeout uptime', { search: 'time* -uptime' }), '[Time] [time]out uptime');
  t.equal(marked('a (b) c', { search: '"a (b)" b *' }), '[a (b)] c');
  t.equal(marked('502 GET /5', { search: 'status=5*' }, { status: '502' }), '[502] GET /5');
  t.equal(marked('GET /a', { grep: '(?i)get|x*' }), '[GET] /a');
  t.equal(marked('a (', { grep: '(' }), 'a (', 'the controller reports invalid patterns');
});

test('an access log line is only shortened if its hits stay visible', async (t) => {
  const fields = { status: '200', method: 'GET', path: '/a', agent: 'curl' };
  const access = line(1, { line: JSON.stringify(fields), fields });
  t.equal(shownText(access, false, highlightsOf({ search: 'get agent=curl' })), '200 GET /a');
  t.equal(shownText(access, false, highlightsOf({ search: 'get curl' })), access.line);
});

test('a shortened line keeps the status of a gRPC call', async (t) => {
  const shown = (grpcStatus: string) => {
    const fields = { status: '200', method: 'POST', path: '/a', grpcStatus };
    return shownText(line(1, { line: JSON.stringify(fields), fields }), false, highlightsOf({}));
  };
  t.same(['13', '-', ''].map(shown), ['200 POST /a  grpcStatus 13', '200 POST /a', '200 POST /a']);
});

test('any value becomes a condition that reads back as that value', async (t) => {
  for (const value of ['/a', 'a b', 'say "x"', 'a\\ b\\', '5*', '=1', 'a\nb']) {
    t.match(searchTerms(withCondition('', 'f', value, false)), [
      { field: 'f', text: value, isPrefix: false },
    ]);
  }
  t.equal(withCondition('"a b" f=1', 'f', '1', true), '"a b" f!=1');
  t.equal(withCondition('', 'f', 'x'.repeat(1000), false), `f=${'x'.repeat(150)}*`);
});

test('values are counted by field, the origin first', async (t) => {
  const lines = ['200', '502', '502', '404'].map((status) => line(1, { fields: { node: 'x', status } }));
  const counted = frequentValues(lines, 1);
  t.strictSame(
    counted.map(({ field, values }) => `${field} ${values[0]?.value} ${values[0]?.count}`),
    ['node a 4', 'service web 4', 'source access 4', 'status 502 2', 'node x 4'],
  );
  t.match(counted[3], { isOrigin: false, lines: 4, distinct: 3 });
});

test('a link keeps its filter; without times, or with invalid ones, it shows the last hour', async (t) => {
  const read = (path: string) =>
    filterOfView(parseLogView(new URL(path, 'http://x').searchParams), 9_000_000);
  for (const filter of [{ search: 'a&b "c d"', source: 'access', since: 1, until: 2 }, { grep: '+' }])
    t.strictSame(read(logViewPath(viewOfFilter(filter))), filter);
  t.strictSame(read('/logs?service=web&node=a'), { node: 'a', service: 'web', since: 5_400_000 });
  t.strictSame(read('/logs?since=soon&until=7'), { since: 5_400_000 });
  t.strictSame(read('/logs?since=5m'), { since: 8_700_000 });
  t.strictSame(read('/logs?since=999999d'), { since: 0 });
});

test('log sources have titles, which name them too', async (t) => {
  const sources = ['access', 'access-2', 'journal', 'output', 'own-1', 'constructor'];
  const titles = ['Access log', 'Access log 2', 'System log', 'Output', 'own-1', 'constructor'];
  t.strictSame(sources.map(logSourceTitle), titles);
  t.strictSame(titles.map(logSourceOf), sources);
  t.equal(logSourceTitle('stdout'), 'Output');
  t.strictSame(['error log', 'error'].map(logSourceOf), ['error', 'error']);
});
