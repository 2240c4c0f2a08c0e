import { createLogger, type NetworkPlan } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { AppliedNetwork } from './network-host.js';
import { NodeNetwork } from './node-network.js';

/** A host that was left in the phase `on`. `calls` has what is done to it. */
async function started(
  t: Test,
  clusterId: string,
  plan: Pick<NetworkPlan, 'phase' | 'serial'> | undefined,
  failure?: string,
) {
  const calls: string[] = [];
  const left: AppliedNetwork = { clusterId: 'one', phase: 'on', serial: 3, neighbors: [] };
  const world = { calls, failure, reports: 0 };
  const record = async (call: string): Promise<void> => {
    if (world.failure) throw new Error(world.failure);
    calls.push(call);
  };
  const network = new NodeNetwork({
    logger: createLogger({ name: 'test', level: 'silent' }),
    host: {
      ...{
        publicKey: '',
        implementation: '',
        greeted: async () => new Set<string>(),
        load: async () => left,
      },
      apply: ({ phase }) => record(phase),
      remove: () => record('remove'),
    },
    order: () =>
      plan && {
        clusterId,
        list: new Map(),
        plan: { ...plan, port: 9894, mtu: 1380, outside: [], privateAddresses: false },
      },
    own: () => ({
      name: 'own',
      site: 'east',
      host: '127.88.0.1',
      listenHost: '127.88.0.1',
      gossipPort: 9896,
    }),
    living: () => new Set(),
    answers: async () => false,
    changed: () => {
      world.reports += 1;
    },
  });
  t.teardown(() => network.stop());
  await network.start();
  await until('the first report', () => world.reports > 0);
  return { network, world };
}

t.test('a tunnel stays without a plan, and with an older one', async (t) => {
  for (const plan of [undefined, { phase: 'off', serial: 0 } as const]) {
    const { network, world } = await started(t, 'one', plan);
    t.same(world.calls, []);
    t.match(network.report(), { phase: 'on', serial: 3 });
  }
});

t.test("a newer plan, or another cluster's, removes it", async (t) => {
  for (const [cluster, serial] of [
    ['one', 6],
    ['other', 0],
  ] as const) {
    const { network, world } = await started(t, cluster, { phase: 'off', serial });
    t.same(world.calls, ['remove']);
    t.match(network.report(), { phase: 'off', serial });
  }
});

t.test('a phase is confirmed only once it is in force, and a failure is retried', async (t) => {
  const { network, world } = await started(t, 'one', { phase: 'moved', serial: 4 }, 'no nft');
  t.match(network.report(), { phase: 'on', serial: 3, problem: 'no nft' });
  world.failure = undefined;
  await until('the retry', () => network.report().serial === 4);
  t.match(network.report(), { phase: 'moved', problem: /^$/ });
});

t.test("a host behind NAT keeps its own rules if it can't begin a trial", async (t) => {
  const calls: string[] = [];
  const own = { name: 'own', site: 'east', host: '127.88.0.1', listenHost: '127.88.0.2', gossipPort: 9896 };
  const network = new NodeNetwork({
    logger: createLogger({ name: 'test', level: 'silent' }),
    host: {
      ...{ publicKey: '', implementation: '', greeted: async () => new Set<string>() },
      load: async () => undefined,
      remove: async () => void calls.push('remove'),
      async apply({ phase }) {
        if (phase === 'trial') throw new Error('no wg');
        calls.push(phase);
      },
    },
    order: () => ({
      clusterId: 'one',
      list: new Map([['own', { site: 'east', host: own.host, isTranslated: true }]]),
      plan: { phase: 'trial', serial: 1, port: 9894, mtu: 1380, outside: [], privateAddresses: true },
    }),
    own: () => own,
    living: () => new Set(),
    answers: async () => false,
    changed: () => {},
  });
  t.teardown(() => network.stop());
  await network.start();
  await until('the problem', () => network.problem === 'no wg');
  t.equal(calls[0], 'off');
});
