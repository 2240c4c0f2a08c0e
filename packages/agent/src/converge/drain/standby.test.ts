import t from 'tap';
import type { ConvergeState } from '../model/state.js';
import { checkedPorts } from './standby.js';

const refused = {
  services: [{ name: 'app', origins: [{ port: 80 }] }],
  kept: { refused: ['app'] },
} as unknown as ConvergeState;

t.test("a refused version's own port is checked, unless a load balancer here uses another", async (t) => {
  t.strictSame(checkedPorts({}, refused), { app: [80] });
  t.strictSame(checkedPorts({ app: [81] }, refused), { app: [81] });
});
