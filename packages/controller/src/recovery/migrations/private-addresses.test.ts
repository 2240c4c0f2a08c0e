import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { ClusterDefaults } from '../../records/cluster/cluster-defaults.js';
import { migrateStore, thisProgram } from './migrate-store.js';

type Node = readonly [site: string, host: string, isTranslated?: boolean];

/** The defaults that are off after the migration of a cluster with these nodes. */
async function offWith(nodes: readonly Node[], identity: object = {}): Promise<string[]> {
  const store = new MemoryStore();
  const writes = nodes.flatMap(([site, host, isTranslated], index) => {
    const [node, network] = [`n${index}`, isTranslated === undefined ? undefined : { isTranslated }];
    return [
      putJson(keys.node(node), { name: node, site }),
      putJson(keys.report(node), {
        node,
        facts: { address: `${host}:9896`, facts: {}, network },
        measured: { failed: null },
      }),
    ];
  });
  const version = putJson(keys.version, { format: 2, version: '0.4.0' });
  await store.transact({ writes: [version, putJson(keys.cluster, identity), ...writes] });
  await migrateStore(store, thisProgram, async () => {});
  const defaults = new ClusterDefaults({ store, configured: {}, specified: async () => undefined });
  await defaults.load();
  return (await defaults.list()).defaults.flatMap(({ name, state }) => (state === 'on' ? [] : name));
}

const [first, second] = ['203.0.113.1', '203.0.113.2'];
const neighbors: Node[] = [
  ['a', first, true],
  ['a', second, true],
];

t.test('a cluster without neighbors behind NAT gets all defaults', async (t) => {
  t.same(await offWith([]), []);
  t.same(
    await offWith([
      ['a', first, true],
      ['b', second, true],
    ]),
    [],
    'other sites',
  );
  t.same(
    await offWith([
      ['a', first, true],
      ['a', second, false],
    ]),
    [],
    'only one is behind NAT',
  );
  t.same(
    await offWith([
      ['a', '10.0.0.1'],
      ['a', '10.0.0.2'],
    ]),
    [],
    'private addresses',
  );
});

t.test('neighbors behind NAT keep their public addresses, unless they had the private ones', async (t) => {
  t.same(await offWith(neighbors), ['network.privateAddresses']);
  t.same(
    await offWith([
      ['a', first],
      ['a', second],
    ]),
    ['network.privateAddresses'],
    'NAT was not reported',
  );
  t.same(await offWith(neighbors, { privateAddresses: true }), []);
});
