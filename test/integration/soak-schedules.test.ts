import { seededRandom } from '@shoal/gossip/sim';
import t from 'tap';
import { actions } from '../lab/subjects/soak/actions.js';
import {
  checkBlame,
  checkLostRuns,
  checkRepeats,
  checkRequests,
  checkRestarts,
  checkRollouts,
  checkStatus,
  checkWrites,
} from '../lab/subjects/soak/checks.js';
import { blogReader } from '../lab/subjects/soak/clients.js';
import type { Finding, History, Request, Span } from '../lab/subjects/soak/history.js';
import {
  drawRound,
  formatRound,
  overlappingPairs,
  pairsOf,
  parseSchedule,
  shrink,
  withBlogRelease,
} from '../lab/subjects/soak/schedule.js';

// The parts of the soak that need no hosts. Times are in seconds.

const write = (second: number, more: Partial<Request> = {}): Request => ({
  client: 'w',
  order: second,
  sent: second * 1000,
  ended: second * 1000,
  ...more,
});
const failed = (second: number): Request => write(second, { error: '500 psycopg2' });
const fault = (host: string, from: number, to: number, impact: Span['impact'] = 'failover'): Span => ({
  action: host,
  hosts: host.split('/'),
  impact,
  from: from * 1000,
  to: to * 1000,
});
const history = (requests: Request[], ...spans: Span[]): History => ({ requests, spans, statuses: [] });
const checks = (findings: readonly Finding[]): string => findings.map(({ check }) => check).join();

t.test('an operation may only fail the one write between two primaries', async (t) => {
  const between = (primary: string, ...middle: Request[]) =>
    checks(
      checkRequests(
        history([write(1, { primary: 'a' }), ...middle, write(4, { primary })], fault('n1', 0, 9, 'none')),
      ),
    );
  t.equal(between('b', failed(2)), '');
  t.equal(between('a', failed(2)), 'failed-request');
  t.equal(between('b', failed(2), failed(3)), 'failed-request');
  t.equal(between('b', write(2, { error: '503' })), 'failed-request');
});

t.test('service must resume during a fault, unless two hosts of one kind are lost', async (t) => {
  const failingAt = (second: number, ...more: Span[]) =>
    checks(checkRequests(history([failed(second)], fault('n1', 10, 100), ...more)));
  t.same(
    [5, 50, 60].map((second) => failingAt(second)),
    ['failed-request', '', 'not-resumed'],
  );
  t.equal(failingAt(70, fault('lb1', 11, 100)), 'not-resumed');
  t.equal(failingAt(70, fault('n2', 11, 100)), '');
  t.equal(failingAt(230, fault('n2', 11, 100)), 'not-resumed');
});

t.test('writes may fail during a cut link only while the third data node is drained', async (t) => {
  const cut = { ...fault('n2/n3', 10, 100, 'write-failover'), action: 'cut' };
  const withDrained = (host: string, to: number) =>
    checks(checkRequests(history([failed(90)], cut, { ...fault(host, 5, to, 'none'), action: 'drain' })));
  t.same(
    [withDrained('n1', 100), withDrained('n2', 100), withDrained('n1', 20)],
    ['', 'not-resumed', 'not-resumed'],
  );
});

t.test('writes that hang until the fault ends have not resumed', async (t) => {
  const hangingUntil = (second: number, ...more: Span[]) =>
    checks(
      checkRequests(history([write(9), write(10, { ended: second * 1000 })], fault('n1', 10, 70), ...more)),
    );
  t.same([hangingUntil(50), hangingUntil(70)], ['', 'not-resumed']);
  t.equal(hangingUntil(70, fault('lb1', 30, 40)), '', 'a second failover follows the first');
});

t.test('a cut link affects the hosts at both ends', async (t) => {
  const failingWith = (...more: Span[]) =>
    checks(checkRequests(history([failed(70)], fault('lb1/n1', 10, 100), ...more)));
  t.same(
    [failingWith(), failingWith(fault('n1', 11, 100)), failingWith(fault('n2', 11, 100))],
    ['not-resumed', 'not-resumed', ''],
  );
  t.equal(checks(checkRequests(history([failed(70)], fault('n1/n2', 10, 100)))), 'not-resumed');
});

t.test('a fault of the stores excuses no failed read', async (t) => {
  const read: Request = { client: 'r', sent: 20_000, ended: 20_000, error: '503' };
  for (const impact of ['write-failover', 'write-outage'] as const) {
    const faults = [fault('n1', 10, 100, impact), fault('n2', 11, 100, impact)];
    t.equal(checks(checkRequests(history([failed(20)], ...faults))), '');
    t.equal(checks(checkRequests(history([read], ...faults))), 'not-resumed');
  }
  t.equal(checks(checkRequests(history([read], fault('n1', 10, 100)))), '');
});

t.test('only a bad release may be blamed', async (t) => {
  const blamedAfter = (action: string) =>
    checks(
      checkBlame({
        ...history([], fault(action, 0, 9, 'none')),
        statuses: [{ at: 5000, problems: [], blame: 'slow' }],
      }),
    );
  t.same(['switchover', 'bad-release'].map(blamedAfter), ['false-blame', '']);
});

t.test("only a reboot may cost a task's result", async (t) => {
  const problems = ['task-failed: Task migrate of shop has an unknown result on n1 (the node lost power)'];
  const lostAfter = (action: string) =>
    checks(
      checkLostRuns({ ...history([], fault(action, 0, 9, 'none')), statuses: [{ at: 5000, problems }] }),
    );
  t.same(['read-only-disk', 'power'].map(lostAfter), ['false-blame', '']);
});

t.test('an application restarts only for its own changes, or with its host', async (t) => {
  const restartedBy = (client: string, action: string, host = 'controller') => {
    const requests = [1, 2].map((pid) => write(pid, { client, node: 'n1', pid }));
    return checks(checkRestarts(history(requests, { ...fault(host, 0, 9), action })));
  };
  t.same([restartedBy('w', 'deploy'), restartedBy('w', 'blog')], ['', 'not-isolated']);
  t.same([restartedBy(blogReader, 'blog'), restartedBy(blogReader, 'deploy')], ['', 'not-isolated']);
  t.same([restartedBy('w', 'power', 'n1'), restartedBy('w', 'power', 'n2')], ['', 'not-isolated']);
});

t.test('the blog is released beside the shop, but never in the same rollout', async (t) => {
  const [round = []] = parseSchedule('upgrade; deploy; restart db', actions);
  t.match(formatRound(withBlogRelease(round, seededRandom(1))), /blog \w+; deploy|deploy; blog/);
  const owning = (...services: string[]) => checks(checkRollouts(history([]), [{ revision: 2, services }]));
  t.same([owning('jobs', 'shop'), owning('blog', 'shop')], ['', 'not-isolated']);
});

t.test('the status must show an outage within half a minute', async (t) => {
  const sampled = (second: number, ...problems: string[]) =>
    checks(
      checkStatus({
        ...history([write(0), ...[1, 20, 40].map(failed)]),
        statuses: [{ at: second * 1000, problems }],
      }),
    );
  t.same([sampled(25), sampled(35), sampled(35, '1 down')], ['', 'false-green', '']);
});

t.test('only Redis may lose writes, and only around a fault', async (t) => {
  const played = history([write(2), failed(3), write(9)], fault('n1', 10, 20));
  const lost = (database: number[], cache: number[]) =>
    checkWrites(played, { database: [1], cache: [1] }, { database, cache }).map(({ text }) => text);
  t.same(lost([1, 2, 9], [1, 2]), []);
  t.same(lost([2], [1]), [
    'the database lost 2 confirmed writes: 1, 9',
    'the cache lost 1 confirmed writes: 2',
  ]);
});

t.test('an order that is stored twice was repeated', async (t) => {
  t.same(checkRepeats({ database: [10, 1, 2], cache: [] }), []);
  t.match(checkRepeats({ database: [2, 10, 1, 2], cache: [] }), [{ check: 'repeated-write', text: /: 2$/ }]);
});

t.test('untried pairs come first, and each round can be read back', async (t) => {
  const [all, tried, random] = [pairsOf(Object.keys(actions)), new Set<string>(), seededRandom(1)];
  const rounds = Array.from({ length: Math.ceil(all.length * 0.45) }, () => {
    const round = drawRound(actions, tried, random);
    for (const pair of pairsOf(round.map(({ action }) => action))) tried.add(pair);
    return round;
  });
  t.equal(tried.size, all.length);
  t.same(parseSchedule(`\ufeff# a comment\r\n${rounds.map(formatRound).join('\r\n')}`, actions), rounds);
  t.throws(() => parseSchedule('release\npower n9 for 5', actions), /line 2: power has no target "n9"/);
  t.same(overlappingPairs([fault('a', 0, 5), fault('b', 4, 9), fault('c', 6, 7)]), ['a b', 'b c']);
});

t.test('a schedule shrinks to the steps that matter', async (t) => {
  const rounds = parseSchedule('secret\ngit; upgrade\nsecret\nrelease; power lb1 for 20; secret', actions);
  const shortest = await shrink(rounds, async (left) =>
    /upgrade.*release; power/.test(left.map(formatRound).join()),
  );
  t.same(shortest.map(formatRound), ['upgrade', 'release; power lb1 for 20']);
});
