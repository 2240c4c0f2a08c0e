import type { BalancerUsage, NodeView } from '@shoal/common';
import { test } from 'tap';
import { checkBalancers, drainWords, waitsFor, waitsForOuterBalancers } from './drain.js';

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

test('a node is drained once it reports so and its metrics since then show no requests', async (t) => {
  const figures = (at: number, rate: number) => ({
    ...{ node: 'node-3', at },
    values: { 'service.web.requests_per_s': rate },
  });
  t.equal(waitsFor({ ...node, connected: false }, 'web', undefined, undefined), 'it is offline');
  t.equal(waitsFor(node, undefined, undefined, undefined), 'it still accepts requests for web, gw');
  const drained = { ...node, draining: ['*'] };
  t.equal(waitsFor(drained, undefined, figures(5, 0), 5), "it hasn't reported request rates since");
  t.equal(waitsFor(drained, undefined, figures(6, 3.21), 5), 'web still gets 3.2 requests per second');
  t.equal(waitsFor(drained, undefined, figures(7, 0), 5), '');
  t.equal(waitsFor(drained, 'gw', figures(6, 3), 5), '', 'no metrics show its requests');
});

test('an idle node is drained only when outer load balancers have had time to notice', async (t) => {
  const services = node.services.map((status, index) =>
    index === 0 ? { ...status, outerDrainMs: 30_000 } : status,
  );
  const checked = { ...node, services };
  t.equal(
    waitsForOuterBalancers(checked, undefined, 29_000),
    'outer load balancers need 30s to notice the drain',
  );
  t.equal(waitsForOuterBalancers(checked, undefined, 30_000), '');
  t.equal(waitsForOuterBalancers(checked, 'gw', 0), '', 'they check another service');
});

test('load balancers confirm a drain and its end, or it is not verified', async (t) => {
  const check = (what: 'drain' | 'undrain', state: BalancerUsage['state']) =>
    checkBalancers(
      what,
      [{ service: 'web', balancer: 'lb', node: 'edge', state, reason: 'is offline' }],
      ['web'],
    );
  const confirmed = { pending: '', notVerified: [] };
  t.same([check('drain', 'unused'), check('undrain', 'used')], [confirmed, confirmed]);
  t.equal(check('drain', 'used').pending, 'lb on edge still uses it for web');
  t.equal(check('undrain', 'unused').pending, "lb on edge doesn't use it for web");
  t.equal(check('drain', 'changing').pending, 'lb on edge is applying a change');
  t.same(check('drain', 'unknown'), { pending: '', notVerified: ['lb on edge is offline'] });
  t.match(check('drain', 'last-resort').notVerified, [/no other node serves web/]);
  t.match(checkBalancers('drain', [], ['web']).notVerified, [/neither an access log nor a load balancer/]);
  t.same(checkBalancers('drain', [], []), confirmed);
});
