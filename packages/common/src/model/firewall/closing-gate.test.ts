import t from 'tap';
import { ClosingGate, closingWatchMs } from './closing-gate.js';
import type { FirewallState, Visitor } from './visitors.js';

function refusing(who: Partial<Visitor>): FirewallState[] {
  const place = { service: 'shop', portName: 'http', port: 8080, protocol: 'tcp' } as const;
  const visitor: Visitor = { ...place, address: '', caller: '', outcome: 'refused', lastAt: 0, ...who };
  return [{ digest: '', problem: '', recording: {}, undeclared: {}, scans: {}, visitors: [visitor] }];
}

const node = '10.0.0.1';

t.test('refusing a neighbor or a node fails the closing, once', async (t) => {
  for (const who of [{ caller: 'blog' }, { address: node }]) {
    const gate = new ClosingGate((address) => address === node);
    t.same(gate.failed(refusing(who), 0), [], 'a service that a person has closed stays so');
    gate.watch(['shop'], 0);
    t.same(gate.failed(refusing({ address: '10.0.0.2' }), 1), [], 'an outsider opens nothing');
    t.same(gate.failed(refusing(who), 2), ['shop']);
    t.same(gate.failed(refusing(who), 3), []);
  }
});

t.test('after the watch, a refusal opens nothing', async (t) => {
  const gate = new ClosingGate(() => true);
  gate.watch(['shop'], 0);
  t.same(gate.failed(refusing({ address: node }), closingWatchMs + 1), []);
});
