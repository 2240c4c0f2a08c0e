import type { ReportDefinition, ServiceMember } from '@shoal/common';
import t from 'tap';
import { builtinCluster } from '../../changes/counts.test.support.js';
import { admin } from '../../controller.test.support.js';
import { callerOf } from '../../safety.test.support.js';
import { type AskNode, collectReport } from './service-reports.js';

const reports: ReportDefinition[] = [
  { name: 'lag', description: 'Lag', command: ['lag'] },
  { name: 'compare', description: 'Differences', command: ['compare'], from: 'one' },
];
const members: Pick<ServiceMember, 'node' | 'state'>[] = [
  { node: 'a', state: 'offline' },
  { node: 'b', state: 'serving' },
  { node: 'c', state: 'unhealthy' },
];
const failingAt =
  (...failing: string[]): AskNode =>
  async (node) => {
    if (failing.includes(node)) throw new Error('no answer');
    return [{ [node]: 1 }];
  };

t.test('each node reports on itself, and those that fail are listed', async (t) => {
  const view = await collectReport({ name: 'db' }, reports, members, failingAt('a'));
  t.match(view, { name: 'lag', columns: ['b', 'c'], rows: [{ node: 'b' }, { node: 'c' }] });
  t.match(view.failures, [{ node: 'a' }]);
});

t.test('a report on all comes from the healthiest node that answers', async (t) => {
  const made = (ask: AskNode) => collectReport({ name: 'db', report: 'compare' }, reports, members, ask);
  t.same((await made(failingAt())).rows, [{ node: 'b', values: { b: 1 } }]);
  const { rows, failures } = await made(failingAt('b'));
  t.same([rows, failures], [[{ node: 'c', values: { c: 1 } }], []]);
  t.equal((await made(failingAt('a', 'b', 'c'))).failures.length, 3);
});

t.test('limits are stated, and hide no problem', async (t) => {
  const many = Array.from({ length: 60 }, (_, index) => ({ node: `n${index}`, state: 'serving' as const }));
  const ask: AskNode = async (node) =>
    Array.from({ length: 30 }, () => ({ problem: node === 'n49' || null }));
  const view = await collectReport({ name: 'db' }, reports, many, ask);
  t.match(view, { omittedNodes: 10, omittedRows: 500, rows: [{ node: 'n49' }] });
});

t.test('unknown names are refused', async (t) => {
  const ask = failingAt();
  await t.rejects(
    collectReport({ name: 'db', report: 'lga' }, reports, members, ask),
    /no report "lga".*lag/,
  );
  await t.rejects(collectReport({ name: 'db' }, [], members, ask), /has no reports/);
  await t.rejects(collectReport({ name: 'db', node: 'x' }, reports, members, ask), /"x" doesn't run/);
});

t.test("a service has its blueprint's reports, whether the spec names a version or not", async (t) => {
  const cluster = await builtinCluster(t, { a: 'default' });
  const call = callerOf(cluster.controller);
  const vip = {
    blueprint: 'keepalived',
    nodes: ['a'],
    params: { addresses: ['198.51.100.7'], service: 'web' },
  };
  const spec = JSON.stringify({
    cluster: 'shoal',
    services: { web: { blueprint: 'nginx', nodes: ['a'] }, vip },
  });
  await cluster.settled((await call(admin, 'spec.apply', { spec, reason: 'test' })).revision);
  await t.rejects(call(admin, 'service.report', { name: 'vip', report: 'address' }), {
    message: /did you mean "addresses"/,
  });
});
