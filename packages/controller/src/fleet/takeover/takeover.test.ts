import { createLogger, createSigningKey } from '@shoal/common';
import t, { type Test } from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { Takeover } from './takeover.js';

const cluster = { id: 'c', signingKey: createSigningKey() };

/** A controller whose store has the claim of `after`. With a `storeId`, it was elected. */
async function start(t: Test, holder: string, storeId?: string, after?: { takeover: Takeover }) {
  const store = new MemoryStore();
  await store.transact({ writes: [putJson(keys.controllers, { claim: after?.takeover.claim })] });
  const takeover = new Takeover({
    store,
    cluster,
    nodes: { gossipAddresses: () => (after === undefined ? [] : [{ address: '', connected: true }]) },
    listen: '127.0.0.1:0',
    place: () => ({
      holder,
      host: holder,
      addresses: [holder],
      gossipAddresses: [],
      ...(storeId && { storeId }),
    }),
    changed: () => undefined,
    logger: createLogger({ name: 'test', level: 'silent' }),
    now: Date.now,
  });
  t.teardown(() => takeover.stop());
  await takeover.start(holder);
  return { takeover, store };
}

t.test('a former leader neither adopts the newer claim nor issues another', async (t) => {
  const former = await start(t, 'a', 'etcd');
  const { claim } = former.takeover;
  const next = await start(t, 'b', 'etcd', former);
  former.store.transact = () => Promise.reject(new Error('fenced'));
  await former.takeover.agentArrived(next.takeover.claim);
  t.equal(former.takeover.claim, claim);
  t.not(former.takeover.role, 'standby');
});

t.test('the term rises with a move to etcd, back, and to etcd again', async (t) => {
  let last = await start(t, 'a');
  for (const [holder, storeId, term] of [
    ['a', 'etcd', 2],
    ['b', 'etcd', 3],
    ['b', undefined, 1_000_003],
    ['b', 'other', 1_000_004],
  ] as const) {
    last = await start(t, holder, storeId, last);
    t.hasStrict(last.takeover.view(), { role: 'active', term });
  }
});

t.test("controllers that a restored copy replaced don't win the nodes back by elections", async (t) => {
  let old = await start(t, 'a', 'etcd');
  const { takeover: copy } = await start(t, 'spare', undefined, old);
  t.equal(copy.role, 'waiting');
  await copy.takeOver('ann');
  for (const holder of ['b', 'a', 'b']) old = await start(t, holder, 'etcd', old);
  await copy.agentArrived(old.takeover.claim);
  await old.takeover.agentArrived(copy.claim);
  t.strictSame([copy.role, old.takeover.role], ['active', 'standby']);
});
