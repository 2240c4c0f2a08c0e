import type { AddressRequest, NodeView } from '@shoal/common';
import t from 'tap';
import { readdress } from './readdress.js';

const [old, next] = ['10.0.0.1:9896', '10.0.0.2:9896'];
const web = {
  service: 'web',
  process: 'running',
  health: 'healthy',
  detail: '',
  startedAt: 1,
  restarts: 0,
} as const;

/** `there`: how the node does at its new address. `errors`: by step. */
function scene(there: Partial<NodeView>, errors: Record<string, string> = {}) {
  const steps: string[] = [];
  const ask = {
    address: async ({ step = '' }: AddressRequest) => {
      steps.push(step);
      return { address: next, error: errors[step] ?? '' };
    },
  };
  const sessions = () => ['a', 'lb'].map((node) => ({ node, ask }));
  const before = { address: old, connected: true, status: 'ok', member: 'alive', services: [web] } as const;
  const view = () => (steps.includes('try') ? { ...before, address: next, ...there } : before);
  const parts = {
    nodes: { view, ask: () => ask, sessions, hosts: { naming: () => ({}) } },
    membership: { member: () => ({ state: view().member ?? '', address: view().address }) },
  };
  const { signal } = new AbortController();
  const run = (address = '10.0.0.2') =>
    readdress(parts, { name: 'a', address, signal }, { withinMs: 50, forMs: 0 });
  return { steps, run };
}

t.test('an address is stored after it has worked', async (t) => {
  const { steps, run } = scene({});
  t.same(await run(), { name: 'a', address: next, previous: old });
  t.same(steps, ['check', 'probe', 'try', 'keep']);
});

t.test("an address isn't tried if it is invalid or a load balancer can't reach it", async (t) => {
  const { steps, run } = scene({}, { probe: "can't reach service web" });
  for (const bad of ['', 'web1', next, '10.0.0.2/24', '10.0.0.256'])
    await t.rejects(run(bad), { name: 'ShoalError', reason: 'address-invalid' });
  await t.rejects(run(), { reason: 'node-address-refused', message: /lb can't reach service web/ });
  t.same(steps, ['check', 'probe']);
});

t.test("a node returns from an address at which it doesn't work", async (t) => {
  for (const [{ steps, run }, message] of [
    [scene({ connected: false }), /didn't reconnect/],
    [scene({ member: 'suspect' }), /gossip/],
    [scene({ services: [{ ...web, health: 'unhealthy' }] }), /service web/],
    [scene({ status: 'failed' }), /failed/],
    [scene({}, { keep: 'the disk is full' }), /disk/],
  ] as const) {
    await t.rejects(run(), { reason: 'node-address-undone', message });
    t.equal(steps.at(-1), 'undo');
  }
});
