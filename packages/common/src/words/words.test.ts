import { test } from 'tap';
import type { PlanNode, RolloutNodeView } from '../api/views.js';
import { listed } from '../base/text/listed.js';
import { groupAlike } from './alike-nodes.js';
import { drainedWords } from './drained-words.js';
import { latencyText } from './latency-text.js';
import { rolloutState, unstartedServices } from './rollout-words.js';

test('of many texts the first are named, and the others counted', async (t) => {
  t.equal(listed([], 2), '');
  t.equal(listed(['a', 'b'], 2), 'a, b');
  t.equal(listed(['a', 'b', 'c', 'd', 'e'], 2), 'a, b and 3 more');
  t.equal(listed(['a', 'b', 'c'], 2, '; '), 'a; b and 1 more');
});

test('a latency is shown as exactly as it was measured', async (t) => {
  const table = {
    '-': null,
    '< 1 ms': 0,
    '0.5 ms': 0.000_51,
    '1 ms': 0.001,
    '12 ms': 0.0123,
    '1.23 s': 1.234,
    '2 s': 2,
  };
  for (const [text, seconds] of Object.entries(table)) t.equal(latencyText(seconds), text);
});

test('what a rollout does with drained nodes is told of one and of several', async (t) => {
  t.equal(drainedWords([]), undefined);
  const a = { node: 'a', services: ['*'] };
  t.equal(
    drainedWords([a]),
    'drained by an operator: a; it is changed like any other node, and stays drained',
  );
  t.equal(
    drainedWords([a, { node: 'b', services: ['web', 'api'] }]),
    'drained by an operator: a, b (web, api); they are changed like any other node, and stay drained',
  );
});

test('nodes with the same changes are grouped, whatever their names, addresses and other lines are', async (t) => {
  const diff = (context: string, ...changes: string[]): string =>
    `--- /etc/web.conf\n+++ /etc/web.conf\n@@ -1,2 +1,2 @@\n ${context}\n${changes.join('\n')}\n`;
  const planned = (
    node: string,
    address: string,
    difference: string,
    more: Partial<PlanNode> = {},
  ): PlanNode => ({
    ...{ node, address, action: 'change', services: ['web'], note: '', refused: '' },
    differences: [{ service: 'web', step: 'conf', difference, problem: '' }],
    ...more,
  });
  const groups = groupAlike([
    planned('n-1', '10.0.0.1', diff('listen 10.0.0.1;', '-a', '+b')),
    planned('n-2', '10.0.0.2', diff('listen 10.0.0.2;', '-a', '+b')),
    planned('n-3', '10.0.0.3', diff('', '-a', '+listen 10.0.0.3; # n-3 0123456789abcdef')),
    planned('n-4', '10.0.0.4', diff('', '-a', '+listen 10.0.0.4; # n-4 fedcba9876543210')),
    planned('n-5', '10.0.0.5', diff('', '-a', '+listen 10.0.0.50; # n-5')),
    planned('n-6', '10.0.0.1', diff('', '-a', '+b'), { refused: 'web/conf: no' }),
  ]);
  t.same(
    groups.map(({ nodes }) => nodes.join(' ')),
    ['n-1 n-2', 'n-3 n-4', 'n-5', 'n-6'],
  );
  t.match(groups[0]?.plan.differences, [{ difference: /listen 10\.0\.0\.1;/ }], 'the first one is shown');
  t.match(groups[1]?.plan.differences, [{ difference: /\+listen \{address\}; # \{node\} \{digest\}\n/ }]);
});

test('a service that was stopped wherever a rollout changed it has not started, whatever else has', async (t) => {
  const node = (stopped: Record<string, boolean>) =>
    ({
      evidence: Object.entries(stopped).map(([service, stopped]) => ({ service, stopped })),
    }) as unknown as RolloutNodeView;
  const rollout = (...nodes: RolloutNodeView[]) => ({ status: 'succeeded' as const, nodes });
  const mixed = rollout(node({ a: true, b: true }), node({ a: true, b: false }));
  t.same(unstartedServices(mixed), ['a']);
  t.equal(rolloutState(mixed), 'succeeded');
  t.equal(rolloutState(rollout(node({ a: true }))), 'not started');
  t.equal(rolloutState(rollout()), 'succeeded');
});
