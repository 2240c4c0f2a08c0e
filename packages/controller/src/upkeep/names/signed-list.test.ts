import { createSigningKey, type ListedNode, verifyNodeList } from '@shoal/common';
import t from 'tap';
import { SignedList } from './signed-list.js';

t.test('with 5,000 nodes, a join and a removal send two names, signed once for all nodes', async (t) => {
  const { privateKeyPem, publicKeyPem } = createSigningKey();
  const nodes = Array.from({ length: 5000 }, (_, n): [string, ListedNode] => [
    `web-${n}`,
    { site: 'berlin', host: `10.0.${n >> 8}.${n & 255}` },
  ]);
  const added = { site: 'paris', host: '10.1.0.1' };
  const before = new SignedList(new Map(nodes), privateKeyPem);
  const after = new SignedList(new Map([...nodes.slice(1), ['new', added]]), privateKeyPem, before);
  const [delta, whole] = [after.messageFor(before.digest), after.messageFor('')];
  t.same(delta && verifyNodeList(delta, publicKeyPem).nodes, { new: added, 'web-0': null });
  t.equal(after.messageFor(before.digest), delta);
  t.equal(whole && Object.keys(verifyNodeList(whole, publicKeyPem).nodes).length, 5000);
  t.ok(whole && whole.compressed.length < 40_000, `the whole list has ${whole?.compressed.length} bytes`);
  const next = new SignedList(new Map(nodes), privateKeyPem);
  t.equal(next.messageFor(before.digest), undefined, 'the next leader sends nothing');
});
