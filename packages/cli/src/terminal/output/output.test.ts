import type { GossipKeyRotationView, GossipKeyWait } from '@shoal/common';
import { formatBytes } from '@shoal/common';
import { highlightsOf } from '@shoal/common/log-search';
import { test } from 'tap';
import { rotateQuestion, waitedForLines, waitHint } from './gossip-keys.js';
import { logLineText } from './log-line.js';
import { fieldsText, histogramText } from './log-summaries.js';
import { formatTable } from './table.js';
import { ago, jsonLine, lasting, palette, printable, shortHash, writeTo } from './text.js';

const plain = palette({ isTTY: false });
const colored = palette({ isTTY: true }, {});

test('a table aligns its columns, even with colors, and says when it is empty', async (t) => {
  const rows = [
    { name: 'a', count: 5 },
    { name: 'longer', count: 12345 },
  ];
  const columns = [
    { heading: 'NAME', cell: (r: { name: string }) => r.name },
    { heading: 'COUNT', cell: (r: { count: number }) => String(r.count), right: true },
  ];
  t.equal(formatTable(rows, columns as never), 'NAME    COUNT\na           5\nlonger  12345\n');
  t.equal(formatTable([], columns as never), '(none)\n');
  const painted = formatTable(rows, [
    { heading: 'NAME', cell: (r) => colored.good(r.name) },
    ...(columns.slice(1) as never[]),
  ]);
  t.match(painted, /\n.*a.{4} {2} {9}5\n/s, 'color sequences have no width');
});

test('no color without a terminal, with NO_COLOR, or on a dumb terminal', async (t) => {
  t.equal(palette({ isTTY: true }, { NO_COLOR: '1' }).bad('x'), 'x');
  t.equal(palette({ isTTY: true }, { TERM: 'dumb' }).bad('x'), 'x');
  t.equal(palette({}).bad('x'), 'x');
  t.not(colored.bad('x'), 'x');
});

test('times, sizes and hashes are short', async (t) => {
  t.equal(ago(null), '-');
  t.equal(ago(0, 59_000), '59s ago');
  t.equal(ago(0, 60_000), '1m ago');
  t.equal(ago(0, 7_200_000), '2h ago');
  t.equal(ago(0, 3 * 86_400_000), '3d ago');
  t.equal(ago(1000, 0), '0s ago', "a clock that is ahead doesn't show the future");
  t.equal(lasting(0, 7_200_000), 'for 2h');
  t.equal(formatBytes(512), '512 B');
  t.equal(formatBytes(1536), '1.5 KiB');
  t.equal(shortHash('0123456789abcdef'), '0123456789ab');
  t.equal(shortHash(''), '-');
});

test("control characters from a service can't reach the terminal", async (t) => {
  t.equal(printable('ok\u001b[2J\u0007\u009b'), 'ok\\x1b[2J\\x07\\x9b');
  t.equal(printable('tab\tand\nline'), 'tab\tand\nline');
});

const running: GossipKeyRotationView = {
  id: 1,
  stage: 'installing',
  from: 'a'.repeat(16),
  to: 'b'.repeat(16),
  reason: '',
  startedBy: 'ann',
  startedAt: 1000,
  stageAt: 2000,
  endedAt: null,
  ready: 1,
  members: 2,
  waitingFor: [],
  ignored: [],
};

test('a rotation that is waiting for members suggests what to do', async (t) => {
  const hint = (why: GossipKeyWait, forMs: number): string | undefined => {
    const rotation = { ...running, waitingFor: [{ member: 'web1', why }] };
    return waitHint(rotation, running.stageAt + forMs);
  };
  t.match(hint('away', 0), /Start web1, .*shoal gossip-key ignore web1/);
  t.match(hint('silent', 0), /Update the agent on web1/);
  t.equal(hint('lacks-new', 5000), undefined, 'members follow within seconds');
  t.equal(hint('lacks-new', 60_000), 'Check the log of web1.');
  t.equal(waitHint(running, 1e9), undefined);
});

test('the nodes that a rotation will wait for are shown before it starts', async (t) => {
  const node = (name: string, connected: boolean) => ({ name, connected });
  const question = 'Replace the gossip key on 4 members (nodes and controller)?';
  const nodes = [node('n1', true), node('n2', false)];
  const waits = 'n2 is offline. The rotation will wait for it, unless you add --ignore n2';
  t.equal(rotateQuestion(4, nodes, []), `${waits}\n${question}`);
  t.equal(rotateQuestion(4, nodes, ['n2']), question);
  const many = ['a', 'b', 'c', 'd', 'e'].map((name) => node(name, false));
  t.match(
    rotateQuestion(6, many, []),
    /^a, b, c and 2 more are offline\. .* them, unless you add --ignore a .* --ignore c \.\.\.\n/,
  );
});

test('ignoring a node without effect gives a warning', async (t) => {
  const gossipKeys = { primary: 'a', held: ['a'] };
  const nodes = [
    { name: 'linked', connected: true, gossipKeys },
    { name: 'away', connected: false, gossipKeys },
    { name: 'silent', connected: true, gossipKeys: null },
    { name: 'other', connected: true, gossipKeys },
  ];
  const lines = waitedForLines(nodes, ['linked', 'away', 'silent']);
  t.equal(lines.length, 1);
  t.match(lines[0], /^linked is online, so the rotation still waits for it/);
});

test('JSON access logs are shortened, other lines are shown unchanged', async (t) => {
  const fields = { method: 'GET', path: '/a', status: '200', duration: '0.003', client: '::1' };
  const log = {
    node: 'n1',
    service: 'web',
    source: 'access',
    at: 0,
    line: '{"path":"/a"}',
    fields,
    cursor: '',
  };
  t.match(logLineText(log, plain, false), /^\S+ \S+ n1 web\/access 200 GET \/a {2}0\.003 s {2}::1\n$/);
  t.match(logLineText(log, plain, true), / n1 web\/access \{"path":"\/a"\}\n$/);
  t.match(logLineText({ ...log, line: 'GET /a 200' }, plain, false), / GET \/a 200\n$/, 'already short');
  t.match(logLineText({ ...log, fields: {} }, plain, false), / \{"path":"\/a"\}\n$/);
  t.match(logLineText(log, plain, false, highlightsOf({ grep: '^200' })), / 200 GET \/a /);
  t.match(
    logLineText(log, plain, false, highlightsOf({ grep: '"path"' })),
    / \{"path":"\/a"\}\n$/,
    'matches are shown',
  );
  const trace = { ...log, line: 'Error: boom\n\tat a\r\n\u001b[2J', fields: {} };
  t.match(logLineText(trace, plain, false), / Error: boom\n {4}\tat a\\x0d\n {4}\\x1b\[2J\n$/, 'indented');
  const marking = { ...plain, warn: (text: string) => `[${text}]` };
  t.match(logLineText(trace, marking, false, highlightsOf({ search: 'BOOM' })), / Error: \[boom\]\n/);
  const scaled = { ...log, fields: { ...fields, duration: '12e-3' } };
  t.match(logLineText(scaled, plain, false), /GET \/a {2}0\.012 s /, 'seconds are written out');
  const evil = { ...log, fields: { ...fields, path: '/\u001b[2J' } };
  t.match(logLineText(evil, plain, false), /\\x1b\[2J/, 'a path cannot reach the terminal either');
});

test('names in any script are aligned', async (t) => {
  const columns = [
    { heading: 'NAME', cell: (name: string) => name },
    { heading: 'X', cell: () => 'x' },
  ];
  t.equal(formatTable(['運用', 'cafe\u0301'], columns), 'NAME  X\n運用  x\ncafe\u0301  x\n');
});

test('a histogram shows even one line, and values of fields cannot control the terminal', async (t) => {
  t.match(
    histogramText({ since: 0, stepMs: 60_000, counts: [1000, 0, 1], truncated: false }),
    / 1000 {2}█{40}\n.* 0\n.* 1 {2}█\n1001 lines, in steps of 1m\n$/,
  );
  const values = [{ value: '/a\n\u001b', count: 3 }];
  t.equal(
    fieldsText([{ field: 'path', isOrigin: false, lines: 4, distinct: 2, values }], 4),
    'FIELD  LINES  SHARE  VALUE\npath       3  75.0%  /a\\u000a\\u001b\n           1  25.0%  (1 more)\n',
  );
});

test('a terminal gets no control characters except colors, and a pipe gets the exact text', async (t) => {
  const written = (isTTY: boolean, text: string): string => {
    let all = '';
    writeTo({ isTTY, write: (part) => (all += part) }, text);
    return all;
  };
  const spec = '# \u001b]0;title\u0007\u001b[8mhidden\u009b2J\rover\r\n';
  t.equal(written(true, spec), '# \\x1b]0;title\\x07\\x1b[8mhidden\\x9b2J\\x0dover\r\n');
  t.equal(written(false, spec), spec);
  const colored = Object.values(palette({ isTTY: true }, {}))
    .map((paint) => paint('a\tb\n'))
    .join('');
  t.equal(written(true, colored), colored);
  t.same(JSON.parse(written(true, jsonLine({ spec }))), { spec });
});
