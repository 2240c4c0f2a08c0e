import {
  type CodedText,
  coded,
  type MaintenanceRunView,
  type NodeView,
  type Plan,
  type RolloutView,
} from '@shoal/common';
import t from 'tap';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { knownRefusal } from '../plan-node.js';
import { scopedNode, scopedPlan, scopedRollout, scopedRun } from './scoped-views.js';

const layout = { siteOf: (node: string) => (node === 'b1' ? 'berlin' : 'paris'), runs: () => true };
const berlin = new ResolvedScope({ name: 'bea', scope: { sites: ['berlin'] } }, layout);
const web = new ResolvedScope({ name: 'wim', scope: { services: ['web'] } }, layout);

t.test('a node shows nothing of services outside the scope', async (t) => {
  const both = [
    { service: 'web', text: 'mine' },
    { service: 'db', text: 'theirs' },
  ];
  const node = {
    ...{ name: 'b1', services: both, drifts: both, certificates: both, retry: both[1], failed: null },
    ...{ draining: ['db', 'web'], drainAsked: ['db', '*'] },
  } as unknown as NodeView;
  const mine = [{ service: 'web', text: 'mine' }];
  t.strictSame(scopedNode(node, web), {
    ...{ name: 'b1', services: mine, drifts: mine, certificates: mine, failed: null },
    ...{ draining: ['web'], drainAsked: ['*'] },
  });
  t.strictSame(scopedNode(node, berlin), node, 'a site includes all services of its nodes');
});

t.test('a dry run shows that another service would refuse the change, but not its files', async (t) => {
  const differences = [
    { service: 'web', step: 'conf', difference: '+mine', problem: '' },
    { service: 'db', step: 'conf', difference: '+theirs', problem: '' },
    { service: 'db', step: 'check', difference: '+theirs', problem: 'theirs' },
  ];
  const plan = scopedPlan(
    {
      nodes: [{ node: 'b1', differences, refused: 'db/check: theirs', services: ['db'] }],
      rollout: { rehearsed: [{ service: 'db', paths: ['/theirs'] }] },
    } as unknown as Plan,
    web,
  );
  t.notMatch(JSON.stringify(plan), 'theirs');
  t.match(plan.nodes[0]?.differences, [
    { difference: '+mine' },
    { step: 'check', problem: /outside your scope/ },
  ]);
});

t.test("a rollout doesn't quote why another service is retrying", async (t) => {
  const rollout = {
    status: 'running',
    notice: { text: 'b1 is retrying (locked)', actions: [] },
    nodes: [{ node: 'b1', failure: null, retry: { service: 'db', message: 'locked' } }],
  } as unknown as RolloutView;
  t.notMatch(JSON.stringify(scopedRollout(rollout, web, false)), 'locked');
  t.match(scopedRollout(rollout, berlin, false).message, 'locked');
});

t.test('a system update shows the output of hosts in the scope only', async (t) => {
  const nodes = [
    { node: 'b1', message: 'mine', output: 'mine' },
    { node: 'p1', message: 'theirs', output: 'theirs' },
  ];
  const run = scopedRun(
    { cause: 'p1: theirs', failedNode: 'p1', nodes } as unknown as MaintenanceRunView,
    berlin,
  );
  t.notMatch(JSON.stringify(run), 'theirs');
  t.same(run.nodes[0], nodes[0]);
});

t.test("neither codes nor a failed rollback reveal another service's errors", async (t) => {
  const own = coded('no-longer-healthy', { detail: 'mine' });
  const seen = (service: string, text: CodedText) => {
    const failure = { service, step: 'health', output: '', undone: false, ...text };
    const rollout = { nodes: [{ node: 'b1', failure }], notice: null } as unknown as RolloutView;
    const planned = { node: 'b1', differences: [], ...knownRefusal([{ hash: 'h', failure }], 'h') };
    const plan = scopedPlan({ nodes: [planned], rollout: {} } as unknown as Plan, web);
    return { failure: scopedRollout(rollout, web, true).nodes[0]?.failure, refused: plan.nodes[0]?.refused };
  };
  t.match(seen('web', own), { failure: own, refused: 'web/health: no longer healthy: mine' });
  t.notMatch(JSON.stringify(seen('db', coded('no-longer-healthy', { detail: 'theirs' }))), 'theirs');
  const both = seen('web', coded('rollback-failed', { service: 'db', step: 'conf', detail: 'theirs' }, own));
  t.notMatch(JSON.stringify(both), 'theirs');
  t.match(both.failure?.message, 'mine. Rollback failed: db/conf: The details are outside your scope');
});

t.test("the watch of another service hides its failure's codes too", async (t) => {
  const failure = coded('became-unhealthy', { detail: 'theirs' });
  const watch = { service: 'db', text: failure.message, failure };
  const rollout = { nodes: [{ node: 'b1', batch: 1, failure: null }], notice: null, watch };
  t.notMatch(JSON.stringify(scopedRollout(rollout as unknown as RolloutView, web, true)), 'theirs');
});

t.test("a run's cause is hidden by its node, whatever its words are", async (t) => {
  const causeAt = (failedNode: string) =>
    scopedRun({ cause: 'it broke', failedNode, nodes: [] } as unknown as MaintenanceRunView, berlin).cause;
  t.strictSame(['b1', 'p1'].map(causeAt), ['it broke', 'The details are outside your scope']);
});
