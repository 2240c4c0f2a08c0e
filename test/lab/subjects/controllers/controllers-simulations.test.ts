import { playWithLeaders } from '@shoal/agent/testing/lease-simulation';
import {
  EtcdLeaders,
  killAtEachTransition,
  killAtRandom,
  LicensingLeaders,
  scenarios,
  startEtcd,
  storeContract,
} from '@shoal/controller/testing/simulations';
import t from 'tap';

// The store's contract and the simulations, on a real etcd. At each change of leaders the former one writes once
// more, which etcd must refuse. SHOAL_LAB_SEEDS=300 plays more seeds, and all four kill points of each transition.

const requestedSeeds = process.env['SHOAL_LAB_SEEDS'];
const seeds = Number(requestedSeeds ?? 20);
const etcd = await startEtcd(t);
const newLeaders = async (): Promise<EtcdLeaders> => new EtcdLeaders(await etcd.client());

t.test('the store of a leader that replaced another one keeps the contract', async (t) => {
  storeContract(t, 'etcd', async () => {
    const leaders = await newLeaders();
    await leaders.next();
    return leaders.next();
  });
});

t.test('a rollout ends correctly if the leader changes at any transition', async (t) => {
  const leaders = await newLeaders();
  const options = { leaders: () => leaders.erase(), oneKill: requestedSeeds === undefined };
  let transitions = 0;
  let kills = 0;
  for (const scenario of scenarios) {
    const played = await killAtEachTransition(scenario, options);
    t.same(played.wrong.slice(0, 5), [], scenario.name);
    transitions += played.transitions;
    kills += played.kills;
  }
  t.ok(kills >= transitions, 'the leader changed at each transition');
  t.equal(leaders.refused, kills, 'each former leader was refused');
  t.comment(
    `rollouts on etcd: ${scenarios.length} scenarios, ${transitions} transitions, ${kills} former leaders refused`,
  );
});

t.test('a rollout ends correctly if the leader changes repeatedly at random', async (t) => {
  const leaders = await newLeaders();
  const { wrong, kills } = await killAtRandom(seeds, () => leaders.erase());
  t.same(wrong.slice(0, 5), []);
  t.equal(leaders.refused, kills, 'each former leader was refused');
  t.comment(`rollouts on etcd: ${seeds} seeds, ${kills} former leaders refused`);
});

t.test('leases keep their terms if the leader changes at each transition', async (t) => {
  let refused = 0;
  let restored = 0;
  for (let seed = 1; seed <= seeds; seed += 1) {
    const leaders = new LicensingLeaders(newLeaders);
    await t.test(`seed ${seed}`, async (t) => {
      t.teardown(() => leaders.stop());
      const played = await playWithLeaders(seed, leaders);
      t.equal(played.violation, undefined);
      restored += played.restored;
    });
    refused += leaders.refused;
  }
  t.ok(restored > 0, 'nodes degrade and recover');
  t.comment(`leases on etcd: ${seeds} seeds, ${restored} recoveries, ${refused} former leaders refused`);
});
