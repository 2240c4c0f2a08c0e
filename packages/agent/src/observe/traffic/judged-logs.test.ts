import {
  type GatePolicy,
  gateRules,
  isConclusive,
  judge,
  type TrafficWindow,
  withoutMissingFiles,
} from '@shoal/common';
import t from 'tap';
import { AnswerLog } from './answer-log.js';
import { requestOfLine } from './request-of-line.js';

type Line = Readonly<Record<string, string | number | undefined>>;
/** The line of one of ten requests in a second. Undefined: there is none. */
type Lines = Line | ((second: number, index: number) => Line | undefined);

const start = 1_800_000_000_000;
const usual = {
  method: 'GET',
  path: '/orders/17',
  status: 200,
  duration: 0.2,
  upstream: 'a:1',
  contentType: 'text/html',
  contentLength: 100,
};

const grpc = {
  method: 'POST',
  path: '/shop.Stock/Get',
  contentType: 'application/grpc',
  grpcStatus: '0',
  ended: '--',
};

/** What a backend answered in a minute, and in the seconds after it. */
function windows(before: Lines, after: Lines, seconds = 16): [TrafficWindow, TrafficWindow] {
  const log = new AnswerLog((name) => name);
  for (let count = 0; count < (60 + seconds) * 10; count += 1) {
    const lines = count < 600 ? before : after;
    const line = typeof lines === 'function' ? lines(Math.floor(count / 10) - 60, count % 10) : lines;
    const request =
      line &&
      requestOfLine(
        'json',
        JSON.stringify({ ...usual, ...line }),
        { status: 'status', seconds: 'duration' },
        0,
      );
    if (request)
      log.add(
        request,
        start + count * 100 + Math.floor(request.seconds ?? request.streamSeconds ?? 0) * 1000,
      );
  }
  const [change, end] = [start + 60_000, start + (60 + seconds) * 1000];
  const of = (since: number, until: number) =>
    log.windows([{ backend: 'a:1', since, until }], end)[0] as TrafficWindow;
  return [of(start, change), of(change, end)];
}

function verdict([before, after]: [TrafficWindow, TrafficWindow], policy: GatePolicy = {}): string {
  const rules = gateRules({ changedAnswers: 'stop', brokenAnswers: 'stop', ...policy }, true);
  const judgment = judge(before, after, rules);
  return judgment.verdict === 'fail'
    ? `fail: ${judgment.failure.message}`
    : Object.values(judgment).join(': ');
}

const gaveUp = { status: 499, duration: 1, contentType: '', completed: '' };

t.test("broken bodies show in both load balancers' logs", (t) => {
  const table: readonly (readonly [Lines, string])[] = [
    [{ contentLength: 0 }, 'were empty'],
    [{ contentLength: '', upstreamBytes: 5 }, 'were empty'],
    [{ contentType: 'application/json' }, 'had JSON'],
    [{ ended: 'SD' }, 'broke off'],
    [{ upstreamBytes: '0, 3', completed: 'OK' }, 'broke off'],
    [(_, index) => (index === 0 ? { ended: 'sD' } : {}), 'all routes broke off'],
    [gaveUp, 'gave up'],
    [{ status: 400, duration: 1, ended: 'CH' }, 'gave up'],
    [{ status: 400, duration: 1, ended: 'CD' }, 'gave up'],
    [{ duration: 1, ended: 'CD' }, 'gave up'],
    [{ status: '-1', duration: 1, ended: 'CD' }, 'gave up'],
    [{ duration: 1, completed: '' }, 'gave up'],
  ];
  for (const [lines, words] of table) {
    const seen = windows({}, lines);
    t.match(verdict(seen), new RegExp(`^fail: .*${words}`));
    t.match(
      verdict(seen, { brokenAnswers: 'warn' }),
      new RegExp(`^pass: .*${words}.*remove "apply.brokenAnswers`),
    );
    t.match(verdict(seen, { accepted: ['/orders'] }), words.includes('broke') ? /^fail/ : /^pass/);
  }
  t.end();
});

t.test('clients that leave for their own reasons fail nothing', (t) => {
  const table: Readonly<Record<string, readonly [Lines, Lines]>> = {
    'at once': [{}, { ...gaveUp, duration: 0.05 }],
    'an upload that is not yet connected': [{}, { status: 502, ended: 'CR' }],
    'while held': [{}, { ...gaveUp, held: 1 }],
    'a download': [{}, { duration: 1, ended: 'CD', bytes: 9_000_000 }],
    'an event stream': [{}, { duration: 1, ended: 'CD', contentType: 'text/event-stream' }],
    'long polls that are still open': [
      (_, index) => (index === 9 ? gaveUp : {}),
      (_, index) => (index === 9 ? gaveUp : undefined),
    ],
    'a log that only now has the fields': [{ contentType: undefined, duration: 1 }, gaveUp],
    'sooner than the old version answered': [{ duration: 3 }, gaveUp],
    'while HAProxy waits for their body': [{}, { status: '-1', duration: 1, ended: 'CR' }],
    'during an upload to nginx': [{}, { ...gaveUp, upstreamDuration: '0.000' }],
    'a repair': [{ contentLength: 0 }, {}],
  };
  for (const [name, [before, after]] of Object.entries(table))
    t.match(verdict(windows(before, after)), /^pass/, name);
  t.end();
});

t.test('a few requests that keep hanging fail a change, also those of a form', (t) => {
  for (const route of [{}, { method: 'POST', status: 303, client: '192.0.2.1' }]) {
    const some: Lines = (_, index) => (index === 0 ? { ...route, ...gaveUp, duration: 2 } : route);
    t.equal(verdict(windows(route, some, 12)), 'watch');
    const seen = windows(route, some, 30);
    t.match(verdict(seen), /^fail: 30 of 300 requests for \w+ \/orders\/\{id\} hung .* 0 of 600 took over/);
    t.match(verdict(seen, { brokenAnswers: 'warn' }), /^pass: .* 30 hung.*remove "apply.brokenAnswers/);
    t.match(verdict(seen, { accepted: ['/orders'] }), /^pass/);
    t.match(verdict(windows(some, some, 30)), /^pass/, 'as many as before');
  }
  t.end();
});

t.test('one client that stalls its uploads fails nothing, but several that get no answer do', (t) => {
  const upload = { method: 'POST', client: '192.0.2.1' };
  const stalling =
    (client: (second: number) => number): Lines =>
    (second, index) =>
      index === 0
        ? { ...upload, status: 400, ended: 'CH', duration: 5, client: `198.51.100.${client(second)}` }
        : upload;
  t.match(
    verdict(
      windows(
        upload,
        stalling(() => 7),
        30,
      ),
    ),
    /^pass/,
  );
  t.match(
    verdict(
      windows(
        upload,
        stalling((second) => second),
        30,
      ),
    ),
    /^fail/,
  );
  t.end();
});

t.test('an agent that reports no times is judged by the share of clients that gave up', (t) => {
  const older = ({ routes = [], ...window }: TrafficWindow): TrafficWindow => ({
    ...window,
    routes: routes.map((route) => ({ ...route, waits: [], unanswered: [] })),
  });
  const [before, after] = windows({}, gaveUp);
  t.match(verdict([older(before), older(after)]), /^fail: .*gave up/);
  t.end();
});

t.test('streams have no latency, but single gRPC calls do', (t) => {
  const strict = { maxLatencyIncrease: 0.5 };
  for (const stream of [{ contentType: 'text/event-stream' }, { status: 101 }, grpc]) {
    const some: Lines = (_, index) => (index < 5 ? { ...stream, path: '/news', duration: 8 } : {});
    t.match(verdict(windows({}, some), strict), /^pass: 160 requests .* within (19|20)\d ms/);
  }
  t.match(verdict(windows(grpc, { ...grpc, duration: 3 }), strict), /^fail: 95 %/);
  t.end();
});

t.test('only gRPC statuses that blame the server fail a change', (t) => {
  for (let code = 1; code <= 17; code += 1) {
    const isFault = [2, 4, 12, 13, 14, 15, 17].includes(code);
    const after = { ...grpc, grpcStatus: code, upstreamStatus: '200' };
    t.match(
      verdict(windows(grpc, after)),
      isFault ? /^fail: 100 % of 160/ : /^pass: 160 .* 0 % failed/,
      `${code}`,
    );
  }
  t.end();
});

t.test('gRPC calls that hang fail a change, also after their headers', (t) => {
  const canceled = { ...grpc, grpcStatus: 'none', ended: 'CD', duration: 3 };
  for (const hung of [canceled, { ...canceled, status: '-1', contentType: '' }])
    t.match(verdict(windows(grpc, hung)), /^fail/);
  t.end();
});

t.test('long gRPC streams are no latency however they end, and may be interrupted', (t) => {
  const withStreams =
    (end: Line): Lines =>
    (_, index) =>
      index < 5 ? { ...grpc, path: '/shop.Stock/Watch', duration: 12, ...end } : grpc;
  const none = { grpcStatus: 'none' };
  const silent = { ...none, status: '-1', ended: 'CD', contentType: '' };
  for (const end of [
    { grpcStatus: 5 },
    { grpcStatus: 14 },
    { ...none, ended: 'SD' },
    { ...none, ended: 'CD' },
    silent,
  ])
    t.match(
      verdict(windows(grpc, withStreams(end)), { maxLatencyIncrease: 0.5 }),
      /^pass: 160 .* 0 % failed/,
    );
  t.match(verdict(windows(grpc, withStreams({ grpcStatus: 13 }))), /^fail: 50 %/);
  t.match(verdict(windows(grpc, { ...grpc, grpcStatus: 14, duration: 12 })), /^fail: 100 %/, 'a single call');
  t.end();
});

t.test("a log that doesn't show gRPC statuses verifies nothing", (t) => {
  const unread = { ...grpc, grpcStatus: undefined };
  t.equal(
    verdict(windows(unread, unread)),
    "pass: the log doesn't show the gRPC status of 160 of 160 requests in 16s",
  );
  t.notOk(isConclusive(windows(unread, unread)[1], gateRules({})));
  t.ok(isConclusive(windows(unread, grpc)[1], gateRules({})));
  t.end();
});

t.test('a slow start is watched until it ends, or has lasted too long', (t) => {
  for (const slow of [gaveUp, { duration: 3 }]) {
    const atFirst: Lines = (second) => (second < 5 ? slow : {});
    t.equal(verdict(windows({}, atFirst, 5)), 'watch');
    t.match(verdict(windows({}, atFirst, 12)), /^pass/);
    t.match(verdict(windows({}, slow)), /^fail/);
  }
  t.end();
});

t.test('old hashed files that are gone are reported, but new ones that are missing fail', (t) => {
  const file = { path: '/assets/index-DiwrgTda.css', contentType: 'text/css' };
  const reported = /^pass: 160 requests in 16s, 0 with 5xx .* weren't found: 160$/;
  t.match(verdict(windows(file, { ...file, status: 404 })), reported);
  t.match(verdict(windows(file, { ...file, contentType: 'text/html' })), reported);
  const [before, after] = windows(file, { path: '/assets/index-BxK3_a9Z.css', status: 404 });
  t.match(verdict([before, after]), /^fail: .* with 404/);
  t.match(verdict([before, withoutMissingFiles(after)]), /^pass: .* 0 % failed/, "in a backend's own log");
  const retried = { ...file, upstream: 'a:1, b:1', upstreamStatus: '404, 200' };
  t.match(verdict(windows(file, retried)), /^pass: .* 0 % failed/, 'another backend had it');
  t.end();
});
