import { gateRules } from '@shoal/common';
import t from 'tap';
import { lostBackends } from './backends.js';
import { type Compared, judgeRehearsal } from './compare.js';
import { originsOf, stagesOf } from './origins.js';

const rules = gateRules({ changedAnswers: 'stop' });

function compared(before: number, after: number, more: Partial<Compared> = {}): Compared {
  const question = { origin: 'http://10.0.0.1:80', host: '', path: '/a' };
  return {
    question,
    before: { status: before, ms: 2 },
    after: { status: after, ms: 2 },
    isPending: false,
    ...more,
  };
}

t.test('replies are compared with those of the old version', (t) => {
  const table: readonly (readonly [before: number, after: number, result: string])[] = [
    [200, 200, 'found'],
    [200, 304, 'found'],
    [302, 301, 'found'],
    [503, 200, 'found'],
    [0, 200, 'found'],
    [404, 404, 'gap'],
    [503, 503, 'gap'],
    [0, 503, 'gap'],
    [200, 429, 'gap'],
    [200, 302, 'problem'],
    [200, 404, 'problem'],
    [302, 404, 'problem'],
    [200, 500, 'problem'],
    [404, 502, 'problem'],
    [401, 0, 'problem'],
  ];
  for (const [before, after, result] of table)
    t.same(
      Object.keys(judgeRehearsal([compared(before, after)], rules)),
      [result],
      `${before}, then ${after}`,
    );
  const slow = compared(200, 200, { after: { status: 200, ms: 900 } });
  t.equal(
    judgeRehearsal([slow], rules).problem?.message,
    'GET /a at http://10.0.0.1:80 took 900 ms, 2 ms before',
  );
  t.end();
});

t.test('other answers can be accepted, errors can not', (t) => {
  t.match(
    judgeRehearsal([compared(200, 401)], rules).problem?.message,
    /with 401, 200 before\. .*--accept \/a, .*gate\.accept/,
  );
  const accepting = { ...rules, accepted: ['/a'] };
  t.strictSame(judgeRehearsal([compared(200, 401)], accepting), { found: 'GET /a 401' });
  t.match(judgeRehearsal([compared(200, 500)], accepting).problem?.message, /with 500, 200 before$/);
  t.end();
});

t.test(
  'a new access rule explains refusals on its own virtual host, and a maintenance page is no error',
  (t) => {
    const intended = [{ sites: [{ hosts: ['wiki.example'], paths: [{ path: '/a', refuses: true }] }] }];
    const result = (host: string, status: number) => {
      const one = compared(200, status, { question: { origin: 'http://10.0.0.1:80', host, path: '/a' } });
      return Object.keys(judgeRehearsal([one], { ...rules, intended })).join();
    };
    t.same(
      [302, 401, 403, 404, 503].map((status) => result('wiki.example', status)),
      ['found', 'found', 'found', 'problem', 'problem'],
    );
    t.equal(result('shop.example', 401), 'problem');
    const page = compared(200, 503, { after: { status: 503, ms: 1, isMaintenance: true } });
    t.strictSame(judgeRehearsal([page], rules), { found: 'GET /a maintenance page' });
    t.end();
  },
);

t.test('older clusters, and routes whose backends change later, get a warning and no evidence', (t) => {
  const keys = (one: Compared, policy: object) => Object.keys(judgeRehearsal([one], gateRules(policy)));
  t.same(keys(compared(200, 404), {}), ['gap', 'warning']);
  t.same(keys(compared(200, 503, { isPending: true }), { changedAnswers: 'stop' }), ['gap', 'warning']);
  t.same(keys(compared(200, 503), {}), ['problem']);
  t.end();
});

t.test('a backend is lost if it fails its checks, or its replacement on the same host does', (t) => {
  const before = { 'a:1': true, 'b:1': true, 'c:1': false };
  t.same(lostBackends(before, { 'a:1': false, 'b:1': true, 'c:1': false }), ['a:1']);
  t.same(lostBackends(before, { 'a:2': false, 'b:2': true, 'c:2': false }), ['a:1']);
  t.same(lostBackends(before, { 'b:1': true, 'd:1': false }), [], 'one was removed, and another added');
  t.end();
});

t.test('services are asked where clients and load balancers reach them', (t) => {
  const port = (name: string, number: number) =>
    ({ name, protocol: 'tcp', port: number, address: '0.0.0.0' }) as const;
  const health = {
    url: 'http://127.0.0.1:9/up',
    intervalMs: 1,
    timeoutMs: 1,
    healthyForMs: 1,
    deadlineMs: 1,
  };
  const web = (number: number) => originsOf({ ports: [port('http', number), port('admin', 9)], health });
  t.same(stagesOf(web(80), web(81), ['http:80'], 'fd00::1'), [
    { before: 'http://[fd00::1]:80', after: 'http://[fd00::1]:80' },
    { before: 'http://[fd00::1]:80', after: 'http://[fd00::1]:81' },
  ]);
  t.equal(stagesOf(undefined, web(80), ['http:80'], '10.0.0.1').length, 1);
  t.match(originsOf({ ports: [port('tcp', 9)], health }), [{ host: '127.0.0.1', port: 9 }]);
  t.same(
    originsOf({ ports: [port('postgresql', 5432), port('health', 9)], health }),
    [],
    'a monitor is no service',
  );
  t.same(originsOf({ health: { ...health, url: 'tcp://127.0.0.1:9' } }), []);
  t.end();
});
