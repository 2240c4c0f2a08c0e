import t from 'tap';
import type { ConvergeState } from '../model/state.js';
import { checkedPorts } from './standby.js';

/** A node with a refused version of `app`. `admitted`: the services that its firewall lets in. */
function refusedWith(admitted?: readonly string[]): ConvergeState {
  const firewall = admitted && { ports: [80], services: admitted, nodes: [] };
  return {
    manifest: { services: [{ name: 'app', firewall }] },
    services: [{ name: 'app', origins: [{ port: 80 }] }],
    kept: { refused: ['app'] },
  } as unknown as ConvergeState;
}

t.test('the port of a refused version counts as closed if only load balancers may connect', async (t) => {
  t.strictSame(checkedPorts({}, refusedWith()), [{ app: [80] }, []]);
  t.strictSame(checkedPorts({}, refusedWith(['lb'])), [{ app: [80] }, ['app']]);
  t.strictSame(checkedPorts({}, refusedWith(['app', 'lb'])), [{ app: [80] }, []], 'peers are let in');
  t.strictSame(
    checkedPorts({ app: [81] }, refusedWith(['lb'])),
    [{ app: [81] }, []],
    'so is a load balancer',
  );
});
