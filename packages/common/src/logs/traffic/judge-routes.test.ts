import t from 'tap';
import { coded } from '../../base/errors/coded-text.js';
import { acceptable, isBelowAny } from './accept.js';
import { gateRules, judge } from './judge.js';
import { bucketOf, noLatencies } from './latency-buckets.js';
import { outcomeOf, type TrafficWindow } from './window.js';

type Routes = Readonly<Record<string, readonly [served: number, refused?: number, failed?: number]>>;

function traffic(seconds: number, counts: Routes, unknown = 0): TrafficWindow {
  const routes = Object.entries(counts).map(([name, [served, refused = 0, failed = 0]]) => {
    return { name, served, refused, failed, status: refused > 0 ? 404 : 0 };
  });
  const errors = routes.reduce((sum, { failed }) => sum + failed, 0);
  const requests = routes.reduce((sum, { served, refused }) => sum + served + refused, errors + unknown);
  return { ms: seconds * 1000, requests, errors, latency: [], routes };
}

const policy = { observeMs: 10_000, changedAnswers: 'stop' };
const rules = gateRules(policy);
const shop = traffic(60, {
  'GET /': [60_000],
  'GET /orders/{id}': [600, 12],
  'POST shop.example/cart': [60],
});

t.test('changes are judged by the answers on each route', (t) => {
  const usual: Routes = { 'GET /': [10_000], 'GET /orders/{id}': [100, 2], 'POST shop.example/cart': [10] };
  const table: readonly (readonly [string, TrafficWindow, 'pass' | 'fail'])[] = [
    ['as before', traffic(10, usual), 'pass'],
    ['a scanner', traffic(10, usual, 50_000), 'pass'],
    ['a scanner that guesses IDs', traffic(10, { ...usual, 'GET /orders/{id}': [100, 900] }), 'pass'],
    ['the same while clients leave', traffic(10, { 'GET /': [1000], 'GET /orders/{id}': [10, 90] }), 'pass'],
    ['all clients have left', traffic(10, {}, 5000), 'pass'],
    ['one client is refused twice', traffic(10, { ...usual, 'POST shop.example/cart': [0, 2] }), 'pass'],
    ['all is refused', traffic(10, { 'GET /': [0, 10_000], 'GET /orders/{id}': [0, 100] }), 'fail'],
    ['half of a route is', traffic(10, { ...usual, 'GET /orders/{id}': [50, 52] }), 'fail'],
    ['a rare method is', traffic(10, { ...usual, 'POST shop.example/cart': [0, 10] }), 'fail'],
    ['a rare method fails', traffic(10, { ...usual, 'POST shop.example/cart': [0, 0, 10] }), 'fail'],
  ];
  for (const [name, after, verdict] of table) t.equal(judge(shop, after, rules).verdict, verdict, name);
  t.end();
});

t.test('many rare pages that are all refused count together', (t) => {
  const pages = (answers: Routes[string]) =>
    Object.fromEntries(Array.from({ length: 50 }, (_, page) => [`GET /page-${page}`, answers]));
  t.match(judge(traffic(60, pages([4])), traffic(10, pages([0, 1])), rules), {
    verdict: 'fail',
    failure: {
      message: /^50 of 50 requests for pages that were served before were answered with 404 .* --accept \/,/,
    },
  });
  t.end();
});

t.test('a refusal names flag and key, either of which accepts it; older clusters get a warning', (t) => {
  const after = traffic(10, { 'GET /': [10_000], 'GET /orders/{id}': [0, 100] });
  const text =
    '100 of 100 requests for GET /orders/{id} were answered with 404 after the change, 12 of 612 before. ' +
    'If that is intended, apply it with --accept /orders, or add "/orders" to rollout.gate.accept in the spec';
  const parts = [
    { code: 'answers-changed', args: { detail: text.split('. ')[0] } },
    { code: 'can-accept', args: { path: '/orders' } },
  ];
  t.strictSame(judge(shop, after, rules), {
    verdict: 'fail',
    failure: { message: text, parts },
  });
  t.match(judge(shop, after, gateRules({ observeMs: 10_000 })), { verdict: 'pass', warning: text });
  const accepting = (path: string) => judge(shop, after, gateRules({ ...policy, accepted: [path] }));
  t.same(
    ['/orders', '/', '/order'].map((path) => accepting(path).verdict),
    ['pass', 'pass', 'fail'],
  );
  t.notOk(accepting('/orders').warning);
  t.end();
});

t.test("text from a log doesn't become part of the command", (t) => {
  const acceptWords = (paths: string[]) => acceptable(coded('abandoned', {}), paths).message;
  t.match(acceptWords(['/a/$(reboot)/b']), '--accept /a,');
  t.match(acceptWords(['/a/b', '/a/c']), '--accept /a,');
  t.match(acceptWords(['/a b']), '--accept /,');
  t.ok(isBelowAny(['/a/'], '/a?x=1'));
  t.end();
});

t.test('304 is served, and limits and clients that give up are neither good nor bad', (t) => {
  t.same([101, 304, 302, 403, 429, 499, 503].map(outcomeOf), [
    ...['served', 'served', 'refused', 'refused'],
    ...[undefined, undefined, 'failed'],
  ]);
  t.end();
});

t.test('after a restart, only answers that are far slower count', (t) => {
  const taking = (ms: number, seconds: number): TrafficWindow => {
    const latency = noLatencies();
    latency[bucketOf(seconds)] = ms / 10;
    return { ms, requests: ms / 10, errors: 0, latency };
  };
  const restarted = gateRules({ observeMs: 10_000, adapts: true }, true);
  t.equal(judge(taking(60_000, 0.01), taking(10_000, 0.3), restarted).verdict, 'pass');
  t.equal(judge(taking(60_000, 0.01), taking(15_000, 0.8), restarted).verdict, 'fail');
  t.end();
});
