import type { RolloutView } from '@shoal/common';
import t from 'tap';
import { rollout } from '../../serve/operations/fake-views.test.support.js';
import { alertNamed } from './facts.test.support.js';
import { recentRevision } from './recent-revision.js';
import type { Alert } from './track-alerts.js';

const minute = 60_000;
const since = 100 * minute;

/** A rollout to one node, with times in minutes before the alert. */
function rolledOut(revision: number, node: string, started: number, ended: number | null): RolloutView {
  const startedAt = since - started * minute;
  const endedAt = ended === null ? null : since - ended * minute;
  const one = {
    node,
    status: 'succeeded',
    batch: 1,
    previous: 1,
    startedAt,
    endedAt,
    failure: null,
  } as const;
  return { ...rollout, revision, from: revision - 1, nodes: [one] };
}

t.test('the newest revision that reached the node shortly before is named', async (t) => {
  const table: readonly (readonly [string, readonly RolloutView[], number | undefined])[] = [
    ['none', [], undefined],
    ['recent', [rolledOut(3, 'web2', 5, 4)], 3],
    ['in progress', [rolledOut(3, 'web2', 40, null)], 3],
    ['on another node', [rolledOut(3, 'web3', 5, 4)], undefined],
    ['long ago', [rolledOut(3, 'web2', 12, 11)], undefined],
    ['afterwards', [rolledOut(3, 'web2', -1, null)], undefined],
    ['two', [rolledOut(4, 'web2', 2, 1), rolledOut(3, 'web2', 5, 4)], 4],
  ];
  for (const [what, rollouts, expected] of table) {
    t.equal(
      recentRevision(rollouts, alertNamed('web', { nodes: ['web1', 'web2'], since }))?.revision,
      expected,
      what,
    );
  }
});

t.test("a revision isn't named only because it came before a problem", async (t) => {
  const nodes = ['web1', 'web2', 'web3'];
  const evidence = [{ service: 'web', verified: true, text: '' }];
  const changed = nodes
    .flatMap((name) => rolledOut(3, name, 5, 4).nodes)
    .map((one) => ({ ...one, evidence }));
  const named = (service: string, more: Partial<Alert>) =>
    recentRevision([{ ...rollout, nodes: changed }], alertNamed(service, { nodes, since, ...more }));
  t.ok(named('web', {}));
  t.ok(named('lb', { backendNodes: nodes }));
  t.notOk(named('lb', { backendNodes: ['web2'] }), 'one backend of three');
  t.notOk(named('db', {}), 'an unchanged service');
  for (const code of ['node-down', 'node-unhealthy', 'backend-down', 'latency-high'] as const)
    t.notOk(named('web', { code }), code);
});
