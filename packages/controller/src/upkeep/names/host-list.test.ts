import t from 'tap';
import { HostList } from './host-list.js';

t.test('with 5,000 nodes, a join sends one name to the nodes that are up to date', async (t) => {
  const nodes = Array.from({ length: 5000 }, (_, n) => [`web-${n}`, `10.0.${n >> 8}.${n & 255}`] as const);
  const before = new HostList(new Map(nodes));
  const after = new HostList(new Map([...nodes, ['new', '10.1.0.1']]), before);
  t.same(after.messageFor(before.digest)?.addresses, { new: '10.1.0.1' });
  t.equal(Object.keys(after.messageFor('other')?.addresses ?? {}).length, 5001);
  t.equal(new HostList(new Map(nodes)).messageFor(before.digest), undefined, 'the next leader sends nothing');
});
