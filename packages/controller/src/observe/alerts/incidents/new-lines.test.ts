import t from 'tap';
import { maskedLine, newLines } from './new-lines.js';

t.test('a line is new if it differs from earlier ones in more than its numbers', async (t) => {
  const earlier = ['12:00:01 order 17 saved in 3ms', 'worker a1f3 started'];
  const lines = [
    '12:09:44 order 9120 saved in 12ms',
    'worker 77be started',
    'cache is cold',
    'cache is cold',
    'cache is cold',
    '12:09:45 KeyError: price',
    '    at total (cart.js:4)',
    '12:09:46 KeyError: price',
  ];
  t.same(newLines(lines, earlier), [
    { line: '12:09:45 KeyError: price', count: 2 },
    { line: 'cache is cold', count: 3 },
  ]);
});

t.test('receivers get a line without credentials and addresses of people', async (t) => {
  const cases = {
    'no row for ann@shop.example': 'no row for …',
    'cannot reach postgres://shop:hunter2@db.internal/shop': 'cannot reach postgres://…/shop',
    'GET /reset?code=abc failed': 'GET /reset?… failed',
    'denied, {"Authorization": "Basic YTpi"}': 'denied, {"Authorization":…',
    "KeyError: 'price'": "KeyError: 'price'",
    'unknown 4f1c2b7e9a0d4c3b8e6f5a1d': 'unknown …',
    'connect 10.0.0.1:5432: ConnectionRefusedError': 'connect 10.0.0.1:5432: ConnectionRefusedError',
  };
  for (const [line, masked] of Object.entries(cases)) t.equal(maskedLine(line), masked);
});
