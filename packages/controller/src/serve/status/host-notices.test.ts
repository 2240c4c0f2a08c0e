import { t } from 'tap';
import { type HostCondition, HostReports } from '../../fleet/nodes/host-reports.js';
import { hostNotices } from './host-notices.js';

const day = 86_400_000;

function textsOf(hosts: Record<string, Partial<HostCondition>>): string[] {
  const healthy = { aheadMs: 0, dataDir: '/data', disk: undefined, tcpOnly: [] };
  return hostNotices(Object.entries(hosts).map(([name, host]) => ({ ...healthy, name, ...host }))).map(
    ({ text }) => text,
  );
}

t.test('the clock that differs from most others is the wrong one', async (t) => {
  const behind = { aheadMs: -day };
  t.same(textsOf({ controller: {}, a: { aheadMs: 29_000 }, b: { aheadMs: undefined } }), []);
  t.same(textsOf({ a: {}, b: { aheadMs: day } }), ["The clock of node b is 24 h ahead of the controller's"]);
  t.same(textsOf({ a: behind }), ["The clock of node a is 24 h behind the controller's"]);
  t.same(textsOf({ controller: {}, a: behind, b: behind, c: { aheadMs: day } }), [
    "The controller's clock is 24 h ahead of the clocks of 2 nodes",
    "The clock of node c is 2 d ahead of the other nodes'",
  ]);
});

t.test('late, dropped and unbounded logs get one notice each, while they matter', async (t) => {
  const reports = new HostReports(() => 0);
  const host = {
    clockMs: 2 * day,
    dataDir: '',
    totalBytes: 0,
    freeBytes: 0,
    tcpOnly: [],
    damagedFiles: [],
    hungMounts: [],
    nodeList: 'a1',
  };
  const fine = { lagBytes: 2048, lagSeconds: 29, droppedLines: 7, droppedAtMs: day, trimProblem: '' };
  reports.reported('a', { ...host, logs: fine });
  t.same(hostNotices(reports.conditions(0)), []);
  reports.reported('b', { ...host, logs: { ...fine, lagSeconds: 90, droppedAtMs: 2 * day - 1 } });
  reports.reported('c', { ...host, logs: { ...fine, lagSeconds: 30, trimProblem: '/a.log: no holes' } });
  t.match(hostNotices(reports.conditions(0)), [
    { code: 'logs-behind', text: /^On node b, logs are 1m30s behind .2.* KiB.*also affects c$/ },
    { code: 'logs-dropped', text: 'in the last 1m (7 lines so far)' },
    { code: 'logs-unbounded', text: '/a.log: no holes' },
  ]);
});

t.test('late reports are no wrong clock, and a corrected clock counts at once', async (t) => {
  let now = 0;
  const reports = new HostReports(() => now);
  const report = (arrives: number, clockMs: number): number => {
    now = arrives;
    reports.reported('a', {
      clockMs,
      dataDir: '',
      totalBytes: 0,
      freeBytes: 0,
      tcpOnly: [],
      damagedFiles: [],
      hungMounts: [],
      nodeList: 'a1',
    });
    return hostNotices(reports.conditions(now)).length;
  };
  t.same([report(60_000, 0), report(60_001, 1), report(90_000, 90_000)], [0, 0, 0], 'a slow start');
  t.same(
    [report(240_000, 120_000), report(240_001, 150_000), report(270_000, 270_000)],
    [0, 0, 0],
    'a stall',
  );
  t.equal(hostNotices(reports.conditions(now + day)).length, 1, "the controller's clock jumps");
  t.same([report(300_000, day), report(330_000, day + 30_000), report(360_000, 360_000)], [0, 1, 0]);
});

t.test('blocked UDP is one notice, about the host that the paths have in common', async (t) => {
  const toC = { tcpOnly: ['c'] };
  t.match(textsOf({ a: toC, b: toC, c: { tcpOnly: ['a'] } }), { length: 1, 0: /between c and a, b\./ });
  t.match(textsOf({ a: { tcpOnly: ['b', 'c'] }, b: toC }), { length: 1, 0: /between 3 hosts \(a, b, c\)/ });
});

t.test("full disks are reported, and the controller's before it is full", async (t) => {
  const free = (freeBytes: number) => ({ disk: { totalBytes: 1e10, freeBytes } });
  t.same(textsOf({ controller: free(1e8), a: free(1e8), b: free(0) }), [
    'The disk of the controller (/data) is nearly full',
    'The disk of node b (/data) is full. Changes can fail, and logs are delayed',
  ]);
});

t.test('a read-only disk is reported', async (t) => {
  t.match(textsOf({ controller: { readOnly: '/data' }, a: { readOnly: '/etc' } }), [
    'The disk of the controller (/data) is read-only',
    'The disk of node a (/etc) is read-only',
  ]);
});
