import { Gossip } from '@shoal/gossip';
import { seededRandom } from '@shoal/gossip/sim';
import t, { type Test } from 'tap';
import { createLogger } from '../base/log/logger.js';
import { readNetwork } from '../base/network.js';
import { until } from '../testing/until.js';
import { BanGossip } from './ban-gossip.js';
import { BanKeeper } from './ban-keeper.js';
import { BanList, type BanRecord } from './ban-list.js';
import { BanStore } from './ban-store.js';
import { decodeBanMessage, digestOfBans, encodeBanMessage } from './ban-wire.js';
import type { BanContext } from './protected-networks.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const hour = 3_600_000;
const ann = { name: 'ann', address: '::ffff:198.51.100.9' };
const context: BanContext = {
  members: [{ name: 'lb1', address: '10.0.0.1:9896' }],
  services: [
    { name: 'edge', blueprint: 'haproxy', params: { trustedProxies: ['10.1.0.0/16'] } },
    { name: 'guard', blueprint: 'blocklist@1.0.0', params: { allow: ['2001:db8:1::/48'] } },
    { name: 'front', blueprint: 'keepalived', params: { addresses: ['203.0.113.1/24'] } },
  ],
};

function keeperAt(t: Test, directory = t.testdir()) {
  const clock = { now: 1000 * hour };
  const store = new BanStore(directory, logger, () => clock.now);
  t.teardown(() => store.stop());
  const keeper = new BanKeeper(store, async () => context);
  return { clock, store, keeper, banned: () => store.active().map(({ network }) => network) };
}

const addressOf = (index: number): string => `100.${index >> 16}.${(index >> 8) & 255}.${index & 255}`;

t.test('addresses and networks have one spelling', async (t) => {
  const spellings = {
    ' 192.0.2.77/24 ': '192.0.2.0/24',
    '2001:DB8:0:0::1': '2001:db8::1/128',
    '2001:db8::ff/32': '2001:db8::/32',
    '::ffff:192.0.2.7': '192.0.2.7/32',
    '::ffff:0:0/96': '0.0.0.0/0',
    '::/0': '::/0',
  };
  for (const [text, normal] of Object.entries(spellings)) t.equal(readNetwork(text)?.text, normal);
  for (const text of ['', '1', '010.0.0.1', '192.0.2.7/33', 'fe80::1%eth0', 'example.com', '1.2.3.4/'])
    t.equal(readNetwork(text), undefined, text);
});

t.test('bans that would lock out the cluster, its friends or the operator are refused', async (t) => {
  const { keeper, banned } = keeperAt(t);
  const refusals = {
    '0.0.0.0/0': "Can't ban 0.0.0.0/0: that would block every client",
    '128.0.0.0/1': 'that would block too many clients',
    '10.0.0.0/24': 'it covers the address of lb1 (10.0.0.1/32)',
    '10.1.2.3': 'it covers a trusted proxy of edge',
    '2001:db8::/32': 'it covers the allow list of guard',
    '203.0.113.1': 'it covers a floating address of front',
    '198.51.100.0/24': 'it covers your own address',
    'shop.example': 'Expected an IP address or a network',
  };
  for (const [network, message] of Object.entries(refusals))
    await t.rejects(keeper.add({ networks: ['192.0.2.1', network] }, ann), { message }, network);
  await t.rejects(keeper.add({ networks: ['192.0.2.1'], duration: '91d' }, ann), /Every ban expires/);
  t.same(banned(), [], 'nothing of a refused request is added');
  await keeper.add({ networks: ['198.51.100.9', '203.0.113.2'], force: true }, ann);
  t.same(banned(), ['198.51.100.9/32', '203.0.113.2/32']);
  await t.rejects(keeper.add({ networks: ['10.0.0.1'], force: true }, ann), /the address of lb1/);
});

t.test("a program neither shortens an operator's ban nor repeats a removed one", async (t) => {
  const { clock, keeper, banned } = keeperAt(t);
  const decision = { network: '192.0.2.7', durationMs: 2 * hour, decidedAt: clock.now };
  await keeper.add({ networks: ['192.0.2.8'], duration: '1d' }, ann);
  await keeper.addAutomatic([decision, { network: '192.0.2.8', durationMs: hour }], 'crowdsec');
  await keeper.remove({ networks: ['192.0.2.7'] }, ann);
  clock.now += hour;
  t.same(await keeper.addAutomatic([decision], 'crowdsec'), { added: [], refused: [] });
  t.same(banned(), ['192.0.2.8/32']);
  await keeper.addAutomatic([{ ...decision, decidedAt: clock.now }], 'crowdsec');
  t.equal(banned().length, 2, 'a new decision counts');
  await t.rejects(keeper.remove({ networks: ['192.0.2.0/24'] }, ann), /no ban of 192.0.2.0\/24/);
  await keeper.remove({ networks: ['192.0.2.7'] }, ann);
  await keeper.add({ networks: ['192.0.2.9'] }, ann);
  await keeper.remove({ networks: ['192.0.2.9'] }, ann);
  const late = await keeper.addAutomatic([{ ...decision, network: '192.0.2.9' }], 'crowdsec');
  t.same(late.added, [], 'an earlier decision that arrives after the removal');
  clock.now += 23 * hour;
  t.same(banned(), []);
});

t.test(
  "a flood from very many addresses fills a list of fixed size, and pushes out no operator's ban",
  async (t) => {
    const { clock, store, keeper, banned } = keeperAt(t);
    await keeper.add({ networks: ['192.0.2.7'], duration: '1h' }, ann);
    const count = Number(process.env['SHOAL_TEST_ADDRESSES'] ?? 30_000);
    for (let first = 0; first < count; first += 1000) {
      clock.now += 1;
      const batch = Array.from({ length: 1000 }, (_, index) => ({
        network: addressOf(first + index),
        durationMs: 4 * hour,
      }));
      await keeper.addAutomatic(batch, 'crowdsec');
    }
    t.equal(store.list.records(clock.now).length, 10_000);
    t.ok(['192.0.2.7/32', `${addressOf(count - 1)}/32`].every((network) => banned().includes(network)));
    t.comment(`${count} addresses: ${Math.round(process.resourceUsage().maxRSS / 1024)} MiB at most`);
  },
);

t.test('lists agree after the same decisions in any order, and removed bans stay removed', async (t) => {
  for (let seed = 1; seed <= 200; seed += 1) {
    const random = seededRandom(seed);
    const pick = (count: number): number => Math.floor(random() * count);
    const origins = [new BanList(), new BanList(), new BanList()];
    const records = Array.from({ length: 30 }, (): BanRecord[] => {
      const origin = origins[pick(3)] as BanList;
      const [network, now] = [`192.0.2.${pick(4)}/32`, pick(10)];
      const ban = {
        network,
        until: 20 + pick(20),
        by: `n${pick(2)}`,
        reason: '',
        isAutomatic: pick(2) === 0,
      };
      return origin.merge(pick(3) === 0 ? origin.lift(network, 'ann', now) : [origin.decide(ban, now)], now);
    }).flat();
    const [a, b] = [new BanList(), new BanList()];
    a.merge(records, 10);
    for (const record of records.toSorted(() => random() - 0.5)) b.merge([record], 10);
    const later = 10 + pick(30);
    const before = digestOfBans(a.records(later));
    const lateNews = a.merge(records, later);
    if (before !== digestOfBans(b.records(later)) || lateNews.length > 0) t.fail(`seed ${seed}`);
  }
  t.pass('200 seeds');
});

t.test('damaged and impossible messages add nothing', async (t) => {
  const good = {
    network: '192.0.2.7/32',
    decidedAt: 1,
    until: 5,
    keepUntil: 5,
    by: '',
    reason: '',
    isAutomatic: true,
  };
  const wrong = [
    { network: '0.0.0.0/0' },
    { network: '192.0.2.7' },
    { until: 1e15, keepUntil: 1e15 },
    { by: 'x'.repeat(201) },
  ];
  const bytes = encodeBanMessage({ records: [good, ...wrong.map((change) => ({ ...good, ...change }))] });
  t.same(decodeBanMessage(bytes, 0), { records: [good] });
  for (let length = 0; length < bytes.length; length += 1) {
    if (decodeBanMessage(bytes.subarray(0, length), 0) !== undefined) t.fail(`cut after ${length} bytes`);
  }
  t.same(decodeBanMessage(Buffer.from('bans/1 {"records":[null,[],[{}]]}'), 0), { records: [] });
});

t.test('bans survive a restart, but not a move to another cluster', async (t) => {
  const directory = t.testdir();
  const first = keeperAt(t, directory);
  first.store.belongTo('a');
  await first.keeper.add({ networks: ['192.0.2.7'] }, ann);
  const second = keeperAt(t, directory);
  await second.store.start();
  second.store.belongTo('a');
  t.same(second.banned(), ['192.0.2.7/32']);
  second.store.belongTo('b');
  t.same(second.banned(), []);
});

t.test('one ban, thousands and removals reach all members, and one that joins later', async (t) => {
  const member = async (name: string, seed?: Gossip) => {
    const parts = keeperAt(t, '/nonexistent');
    const bans = new BanGossip(parts.store);
    const gossip = await Gossip.start({
      name,
      bind: { host: '127.0.0.1', port: 0 },
      localState: bans.localState,
    });
    bans.use(gossip);
    t.teardown(() => {
      bans.use(undefined);
      return gossip.stop();
    });
    if (seed !== undefined) await gossip.join([`127.0.0.1:${seed.port}`]);
    return { ...parts, gossip };
  };
  const a = await member('a');
  const all = [a, await member('b', a.gossip), await member('c', a.gossip)];
  const reached = (count: number) =>
    t.resolves(
      until(`${count} bans`, () => all.every(({ banned }) => banned().length === count), {
        timeoutMs: 90_000,
      }),
    );
  await a.keeper.add({ networks: ['192.0.2.7'] }, ann);
  await reached(1);
  await a.keeper.addAutomatic(
    Array.from({ length: 3000 }, (_, index) => ({ network: addressOf(index), durationMs: hour })),
    'x',
  );
  await reached(3001);
  await all[2]?.keeper.remove({ networks: ['192.0.2.7'] }, ann);
  await reached(3000);
  all.push(await member('d', a.gossip));
  await reached(3000);
});
