import { builtinBlueprintsDir, loadBlueprints, type NetworkSpec, ShoalError, type Spec } from '@shoal/common';
import t from 'tap';
import type { NetworkNodes } from './network-node.js';
import { graceMs } from './obstacles.js';
import { PlainLinkGuard } from './plain-link-guard.js';

const blueprints = await loadBlueprints([builtinBlueprintsDir()]);

/** A balancer on `b`, whose backend runs on `node`. */
function site(node: string, network?: NetworkSpec) {
  const services = {
    page: { blueprint: 'nginx', nodes: [node], params: { listenPort: 8080 } },
    front: { blueprint: 'haproxy', nodes: ['b'], params: { service: 'page' } },
  };
  return { spec: { cluster: 'shoal', services, network } as Spec, blueprints };
}

/** Two nodes with public addresses, which both report this. */
const nodesIn = (phase: string, failures: object[] = []) =>
  ({
    places: () => ['a', 'b'].map((name) => ({ name, site: 'default' })),
    reportedAddress: (name: string) => `192.0.2.${name.charCodeAt(0)}:9896`,
    connection: () => ({}),
    facts: () => ({ firewall: 'nftables' }),
    network: () => ({ phase, failures, problem: '' }),
  }) as unknown as NetworkNodes;
const blocked = nodesIn('trial', [{ node: 'b', cause: 'handshake' }]);

type Content = ReturnType<typeof site>;

/** The answers to a change, at first and when it is repeated later. */
function answers(content: Content, before: Content | undefined, nodes: NetworkNodes, isScoped = false) {
  const guard = new PlainLinkGuard();
  return [0, graceMs].map((now) => {
    try {
      guard.check({ content, before, isScoped }, nodes, now);
      return 'accepted';
    } catch (thrown) {
      const { reason, message } = ShoalError.from(thrown);
      return `${reason}: ${message}`;
    }
  });
}
const accepted = ['accepted', 'accepted'];

t.test('a new link waits for the tunnel', async (t) => {
  t.match(answers(site('a'), undefined, nodesIn('trial')), [/^encryption-pending/, /^encryption-pending/]);
  t.same(answers(site('a'), undefined, nodesIn('on')), accepted);
});

t.test('an obstacle that lasts refuses it, and is named to those who may see all nodes', async (t) => {
  t.match(answers(site('a'), site('b'), blocked), [
    /^encryption-pending/,
    /^encryption-blocked: Traffic from front to page .* Allow UDP port 9894/,
  ]);
  t.match(answers(site('a'), site('b'), blocked, true)[1], /can't start$/);
});

t.test('links that already run, stay on one node, or are declared plain pass', async (t) => {
  t.same(answers(site('a'), site('a'), blocked), accepted);
  t.same(answers(site('b'), undefined, blocked), accepted);
  for (const encryption of ['none', 'external'] as const) {
    t.same(answers(site('a', { encryption }), undefined, blocked), accepted);
    t.same(answers(site('a'), site('b', { encryption }), nodesIn('off')), accepted, 'no trial has run');
  }
});
