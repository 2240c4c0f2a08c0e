import type { RolloutPolicy } from '@shoal/common';
import { createBlueprintSet } from '@shoal/common';
import t from 'tap';
import { planRollout } from './plan-rollout.js';

const plain = {
  ...{ name: 'web', version: '1.0.0', description: '', parameters: {}, steps: [] },
  ...{ process: {}, directory: '' },
};
const blueprints = createBlueprintSet([plain]);

t.test('a plan shows which services are watched on which nodes', async (t) => {
  const access = { source: 'access', file: 'access.log', traffic: { status: 'status', seconds: 'seconds' } };
  const known = createBlueprintSet([plain, { ...plain, name: 'logged', logs: [access] }]);
  const services = Object.fromEntries(
    ['web', 'logged'].map((blueprint) => [blueprint, { blueprint, nodes: 'all' as const }]),
  );
  const watch = (rollout: RolloutPolicy, changed = ['web', 'logged']) => {
    const nodes = Array.from({ length: 12 }, (_, index) => {
      const place = { name: `n${String(index).padStart(2, '0')}`, site: 'paris' };
      return { place, hash: 'next', running: 'old', healthy: true, services: changed };
    });
    const { watched = [], unwatched } = planRollout({ cluster: 'harbor', services, rollout }, nodes, {
      blueprints: known,
    });
    return [
      ...watched.map(
        (one) => `${one.service}: ${one.observeMs} on ${one.nodes[0]} and ${one.nodes.length - 1}`,
      ),
      ...unwatched.map(({ service, why }) => `${service}: ${why}`),
    ];
  };
  t.same(watch({}), [
    'logged: 10000 on n00 and 0',
    'logged: 3000 on n01 and 8',
    'logged: 0 on n10 and 1',
    'web: untold',
  ]);
  t.same(watch({}, ['web']), ['web: untold'], 'only services that change');
  t.same(watch({ strategy: 'batches', batch: 6 }, ['logged']), [
    'logged: 10000 on n00 and 5',
    'logged: 3000 on n06 and 5',
  ]);
  t.same(watch({ gate: { observe: '20s' } }, ['logged']), ['logged: 20000 on n00 and 11'], 'the spec wins');
  t.same(watch({ gate: { observe: '0s' } }), [], 'there is nothing to observe');
  t.same(
    watch({ nodeDeadline: '30s', strategy: 'all-at-once' }, ['logged']),
    ['logged: 3000 on n00 and 11'],
    'nodes have little time',
  );
});

t.test('a plan shows the batches of the rollout', async (t) => {
  const service = { blueprint: 'web', nodes: ['n3'] };
  const needs = { ...service, nodes: ['n0', 'n1', 'n2'], needs: ['auth'] };
  const spec = { cluster: 'harbor', services: { web: needs, auth: service } };
  const nodes = ['n0', 'n1', 'n2', 'n3', 'n4'].map((name) => {
    const place = { name, site: name === 'n1' ? 'berlin' : 'paris' };
    return { place, hash: 'next', running: name === 'n4' ? 'next' : '', healthy: true, services: [] };
  });
  const table: readonly (readonly [RolloutPolicy, readonly (readonly string[])[], number])[] = [
    [{}, [['n3'], ['n0'], ['n1'], ['n2']], 1],
    [{ strategy: 'canary', canary: { nodes: ['n2'] }, batch: 2 }, [['n2'], ['n3', 'n0'], ['n1']], 2],
    [{ strategy: 'batches', batch: 3, maxUnavailable: 2 }, [['n3', 'n0', 'n1'], ['n2']], 2],
    [{ strategy: 'all-at-once', order: ['berlin'] }, [['n1', 'n3', 'n0', 'n2']], 4],
  ];
  for (const [rollout, batches, atOnce] of table) {
    t.match(
      planRollout({ ...spec, rollout }, nodes, { blueprints }),
      { batches, atOnce },
      JSON.stringify(rollout),
    );
  }
  const canary = { strategy: 'canary', canary: { promote: '10m' }, onFailure: 'stop' } as const;
  t.match(planRollout({ ...spec, rollout: canary }, nodes, { blueprints }), {
    promoteAfterMs: 600_000,
    onFailure: 'stop',
  });
  t.same(planRollout({ ...spec }, [], { blueprints }).batches, [], 'no node, no batch');
  const without = { cluster: 'harbor', services: { other: { ...service, nodes: ['n4'] } } };
  const apart = planRollout(without, nodes, { before: spec.services, blueprints });
  t.same(apart.batches, [['n0'], ['n1'], ['n2'], ['n3']], 'services that others needed are removed last');
  const gate = { observe: '30s', maxErrorRateIncrease: 0.05 };
  t.same(
    planRollout({ ...spec, rollout: { gate } }, nodes, { blueprints }).gate,
    { observeMs: 30_000, maxErrorRateIncrease: 0.05, maxLatencyIncrease: 0.5, minRequests: 20 },
    'the gate is shown with its defaults',
  );
});
