import { t } from 'tap';
import type { ProxyNode } from '../model/state.js';
import { goneMs, ProxyNodes, proxyAddresses } from './proxy-nodes.js';

const [lb1, lb2, gw1] = ['lb1', 'lb2', 'gw1'].map((name, i) => ({
  name,
  site: name.startsWith('lb') ? 'edge' : 'inside',
  host: `10.0.0.${i + 1}`,
})) as [ProxyNode, ProxyNode, ProxyNode];

t.test('the balancers of a service are the nodes that the spec places them on', async (t) => {
  const ask = (selectors: readonly ('all' | readonly string[] | { readonly site: string })[]) =>
    proxyAddresses(new ProxyNodes().ask({ selectors, members: [lb2, gw1, lb1], known: [], now: 0 }));
  t.strictSame(ask([]), []);
  t.strictSame(ask([['lb2', 'lb1'], ['lb1']]), ['10.0.0.1', '10.0.0.2']);
  t.strictSame(ask([{ site: 'inside' }]), ['10.0.0.3']);
  t.strictSame(ask(['all']), ['10.0.0.1', '10.0.0.2', '10.0.0.3']);
});

t.test('a balancer that is away counts for a day, unless the spec moves it', async (t) => {
  const nodes = new ProxyNodes();
  const ask = (now: number, members: readonly ProxyNode[], selector: 'all' | readonly string[] = 'all') =>
    proxyAddresses(nodes.ask({ selectors: [selector], members, known: [lb1, lb2], now }));
  const both = ['10.0.0.1', '10.0.0.2'];
  t.strictSame(ask(1000, [lb1]), both);
  t.strictSame(ask(1000, [lb1], ['lb1']), ['10.0.0.1'], 'the spec has it elsewhere');
  t.strictSame(ask(999 + goneMs, [lb1]), both);
  t.strictSame(ask(1000 + goneMs, [lb1]), ['10.0.0.1']);
  t.strictSame(ask(2000 + goneMs, [lb1, lb2]), both, 'back');
  t.strictSame(ask(3000 + goneMs, [lb1]), both, 'the next absence counts from its own begin');
  t.strictSame(ask(3000 + goneMs, [lb1, { ...lb2, host: '10.0.0.9' }]), ['10.0.0.1', '10.0.0.9'], 'it moved');
});
