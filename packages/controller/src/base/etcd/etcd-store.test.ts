import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { numberKey, putJson } from '../store/json.js';
import { MemoryStore } from '../store/memory-store.js';
import type { Entry, Store, Write } from '../store/store.js';
import { startEtcd, type TestEtcd, takeFence } from './etcd.test.support.js';
import { EtcdStore } from './etcd-store.js';
import { health } from './health.js';
import { startRelay } from './relay.test.support.js';

const skip = needs('etcd');
let etcd: TestEtcd;
if (!skip) etcd = await startEtcd(t);
const one = (key: string, value: unknown = 1) => ({ writes: [putJson(key, value)] });
const line = ({ key, value, createRevision, modRevision }: Entry) =>
  `${key} ${value.length} ${value[0]} ${createRevision} ${modRevision}`;

/** A leader's store behind a relay, and a store on the same data without relay and fence. */
async function leading(t: Test) {
  const settings = etcd.settings();
  const relay = await startRelay(t, etcd.endpoints[0] as string);
  const direct = await etcd.client(settings);
  const client = await etcd.client({ ...settings, endpoints: [relay.url] });
  const lost: string[] = [];
  const store = await EtcdStore.open(client, {
    fence: await takeFence(direct),
    onLost: ({ reason }) => lost.push(reason),
  });
  return { relay, client, direct, store, lost, other: await EtcdStore.open(direct) };
}

/** Everything that can be read, in each way. */
async function contentOf(store: Store): Promise<string> {
  const entries: (Entry | undefined)[] = [await store.get('k/100'), await store.get('k/399')];
  for await (const entry of store.snapshot()) entries.push(entry);
  for (const reverse of [false, true])
    entries.push(...(await store.list('k/', { limit: 7, after: 'k/150', reverse })));
  return [await store.revision(), ...entries.map((entry) => entry && line(entry))].join('\n');
}

t.test('a large transaction is complete or absent, wherever its writer crashes', { skip }, async (t) => {
  const before = { writes: Array.from({ length: 100 }, (_, index) => putJson(`k/${100 + index}`, 0)) };
  const writes = Array.from({ length: 300 }, (_, index): Write => {
    const key = `k/${100 + index}`;
    return index % 3 === 0 ? { type: 'delete', key } : { type: 'put', key, value: Buffer.alloc(9000, index) };
  });
  // Two requests for the journal, three for the entries, one to remove the journal.
  for (let allowed = 0; allowed <= 6; allowed += 1) {
    const { relay, client, direct, store, other } = await leading(t);
    const model = new MemoryStore();
    for (const each of [store, model]) await each.transact(before);
    const sent: Promise<void>[] = [];
    relay.onWrite = async (send) => {
      if (sent.length === allowed) {
        client.close();
        throw new Error('crashed');
      }
      sent.push(send());
      await sent.at(-1);
    };
    const isAcknowledged = await store.transact({ writes }).then(
      () => true,
      () => false,
    );
    await Promise.all(sent);
    if (isAcknowledged || (await other.revision()) === 2) await model.transact({ writes });
    t.equal(
      await contentOf(other),
      await contentOf(model),
      `after ${allowed} requests: ${isAcknowledged ? 'complete' : 'not acknowledged'}`,
    );
    for (const each of [other, model]) await each.transact(one('k/399'));
    t.equal(await contentOf(other), await contentOf(model), 'and after the next write');
    t.same(await direct.list('journal/'), []);
  }
});

t.test('a write whose answer is lost is reported as committed, and applied once', { skip }, async (t) => {
  const { relay, store, lost } = await leading(t);
  relay.onWrite = async (send) => {
    relay.onWrite = (next) => next();
    await send();
    await new Promise(() => undefined);
  };
  t.same(await store.transact({ compare: [{ key: 'a', modRevision: 0 }], ...one('a') }), {
    committed: true,
    revision: 1,
  });
  t.equal(await store.revision(), 1);
  t.same(lost, []);
});

t.test("a request that arrives late doesn't undo newer writes", { skip }, async (t) => {
  const { relay, store } = await leading(t);
  const held: (() => Promise<void>)[] = [];
  relay.onWrite = (send) => (held.push(send) === 1 ? Promise.reject(new Error('delayed')) : send());
  await store.transact(one('a', 1));
  await store.transact(one('a', 2));
  await held[0]?.();
  t.equal(String((await store.get('a'))?.value), '2');
});

t.test('a write whose outcome stays unknown ends all writing', { skip }, async (t) => {
  const { relay, store, lost } = await leading(t);
  relay.onWrite = () => Promise.reject(new Error('cut off'));
  await t.rejects(store.transact(one('a')), {
    message: /^A change may or may not have been saved: etcd is unreachable/,
  });
  relay.onWrite = (send) => send();
  await t.rejects(store.transact(one('b')), { code: 'deadline_exceeded' });
  t.same(lost, ['etcd-write-unknown']);
});

t.test('etcd refuses a former leader', { skip }, async (t) => {
  const { direct, store, other, lost } = await leading(t);
  await direct.revoke((await direct.get('leader'))?.lease ?? 0);
  await takeFence(direct);
  await t.rejects(store.transact(one('a')), { message: /no longer the leader/ });
  t.same(lost, ['etcd-fenced']);
  t.equal(await other.revision(), 0);
});

t.test('a leader stops writing if etcd returns to an earlier state', { skip }, async (t) => {
  const { direct, store, lost } = await leading(t);
  await store.transact(one('a'));
  const earlier = await direct.list('');
  await store.transact(one('a', 2));
  await direct.txn({ writes: earlier.map((pair) => ({ type: 'put', ...pair })) });
  await t.rejects(store.transact(one('b')), { message: /restored to an earlier state/ });
  t.same(lost, ['etcd-fenced']);
});

t.test('two writers lose no update', { skip }, async (t) => {
  const { store, other } = await leading(t);
  await Promise.all(
    [store, other].map(async (each, writer) => {
      for (let index = 0; index < 10; index += 1) await each.transact(one(`${writer}/${index}`));
    }),
  );
  t.equal(new Set((await other.list('')).map(({ modRevision }) => modRevision)).size, 20);
});

t.test(
  'at 200 ms per write, waiting transactions share a request, and a notice reports the delay',
  { skip },
  async (t) => {
    const { relay, client, direct, store } = await leading(t);
    relay.onWrite = (send) => pause(200).then(send);
    const fence = await direct.get('leader');
    await Promise.all(
      Array.from({ length: 500 }, (_, index) => store.transact(one(`k/${index % 50}`, index))),
    );
    t.match(await store.get('k/49'), { createRevision: 50, modRevision: 500 });
    t.equal((await direct.get('head'))?.modRevision, (fence?.modRevision ?? 0) + 1);
    for (let index = 0; index < 4; index += 1) await store.transact(one('a'));
    t.match((await health(client, Date.now())).notices, [
      { code: 'etcd-slow', text: /^etcd takes \d+ ms per write/ },
    ]);
  },
);

t.test('pages in reverse are right for numbered and for random keys', { skip }, async (t) => {
  const store = await EtcdStore.open(await etcd.client());
  const model = new MemoryStore();
  const names = Array.from({ length: 700 }, (_, index) => [
    `n/${numberKey(index * 7)}`,
    `r/${randomBytes(9).toString('base64')}é`,
  ]).flat();
  for (const each of [store, model]) await each.transact({ writes: names.map((name) => putJson(name, 1)) });
  for (const prefix of ['n/', 'r/', '']) {
    for (const page of [
      { limit: 1 },
      { limit: 150 },
      { limit: 20, after: 'n/000000001001' },
      { limit: 20, after: 'r/a' },
    ]) {
      const read = async (each: Store) =>
        (await each.list(prefix, { ...page, reverse: true })).map(line).join();
      t.equal(await read(store), await read(model));
    }
  }
});

t.test('values are encrypted, and valid only under their own key', { skip }, async (t) => {
  const { direct, store } = await leading(t);
  await store.transact(one('a', 'private words'));
  const {
    pairs: [pair],
  } = await direct.read({ from: direct.keys.full('data/a') }, 0);
  t.equal(pair?.value.includes('private words'), false);
  await direct.connection.call('KV/Txn', {
    steps: [{ put: { key: direct.keys.full('data/b'), value: pair?.value } }],
  });
  await t.rejects(store.get('b'), { message: /data\/b" in etcd has a value that this cluster didn't write/ });
  t.match(await Promise.allSettled([store.transact(one('b')), store.transact(one('c'))]), [
    { status: 'rejected' },
    { status: 'fulfilled' },
  ]);
});

t.test('compaction fails a snapshot in progress, and nothing else', { skip }, async (t) => {
  const { store } = await leading(t);
  await store.transact({ writes: Array.from({ length: 110 }, (_, index) => putJson(`k/${index}`, 0)) });
  await t.rejects(
    async () => {
      for await (const { key } of store.snapshot()) {
        if (key !== 'k/0') continue;
        await store.transact(one('a'));
        await etcd.compact();
      }
    },
    { message: 'etcd compacted its history while Shoal was reading it' },
  );
  t.equal((await store.list('')).length, 111);
});
