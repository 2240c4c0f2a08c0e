import t from 'tap';
import { dueNodes, type WatchedNode } from './due-nodes.js';

const gone: WatchedNode = {
  name: 'gone',
  site: 'a',
  isConnected: false,
  missingMs: 700_000,
  forgetAfterMs: 600_000,
};
const linked: WatchedNode = { ...gone, name: 'linked', isConnected: true, missingMs: 0 };

t.test('only ephemeral nodes are forgotten, after their time', async (t) => {
  const recent = { ...gone, name: 'recent', missingMs: 1000 };
  t.same(dueNodes([linked, gone, recent, { ...gone, name: 'lasting', forgetAfterMs: undefined }]), ['gone']);
});

t.test('a location without a connected node keeps its nodes for a day', async (t) => {
  t.same(dueNodes([gone, { ...linked, site: 'b' }]), []);
  t.same(dueNodes([{ ...gone, missingMs: 86_400_000 }]), ['gone']);
});
