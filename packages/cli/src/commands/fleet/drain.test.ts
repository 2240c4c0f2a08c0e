import type { BalancerUsage, NodeView } from '@shoal/common';
import { test } from 'tap';
import { drainWords, undrainObstacles } from './drain.js';

const node = {
  name: 'node-3',
  connected: true,
  services: [{ service: 'web' }, { service: 'gw' }],
  draining: [],
  drainAsked: [],
} as unknown as NodeView;

test('the answer to a drain request depends on the state of the node', async (t) => {
  t.equal(drainWords('drain', node, 'web'), 'asked node-3 to drain web');
  t.equal(drainWords('drain', node, undefined), 'asked node-3 to drain web, gw');
  t.equal(drainWords('undrain', node, undefined), "node-3 wasn't drained");
  const asked = { ...node, drainAsked: ['web'] };
  t.equal(drainWords('drain', asked, 'web'), 'node-3 was already asked to drain web');
  t.equal(
    drainWords('drain', asked, undefined),
    'asked node-3 to drain web, gw',
    'more services than before',
  );
  t.equal(drainWords('undrain', asked, 'gw'), "gw wasn't drained on node-3");
  t.equal(drainWords('undrain', asked, undefined), 'asked node-3 to accept requests for web again');
});

test('load balancers confirm the end of a drain, or it is not verified', async (t) => {
  const check = (state: BalancerUsage['state']) =>
    undrainObstacles([{ service: 'web', balancer: 'lb', node: 'edge', state, reason: 'is offline' }]);
  t.same(check('used'), []);
  t.match(check('unused'), [{ text: "lb on edge doesn't use it for web", isFinal: false }]);
  t.match(check('unknown'), [{ text: 'lb on edge is offline', isFinal: true }]);
});
