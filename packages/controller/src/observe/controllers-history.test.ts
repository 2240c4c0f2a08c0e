import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { MemoryStore } from '../base/store/memory-store.js';
import type { RunningController } from '../controller.js';
import { admin, agents, logger } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import { operations } from '../features.js';
import { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { createDispatcher } from '../serve/operations/dispatcher.js';
import { sampleOf, times } from './telemetry/traffic/traffic.test.support.js';

t.test(
  'what a node sent to two leaders is found once through a third',
  { skip: needs('etcd') },
  async (t) => {
    const cluster = await startControllers(t);
    const first = await cluster.leader();
    const [{ identity }] = (await agents(t, first, ['a'])) as [FakeAgent];
    const at = Date.now() - 60_000;
    const send = async (to: RunningController, sequences: number[], firstNew: number) => {
      const agent = new FakeAgent(to.addresses.grpc, identity);
      t.teardown(() => agent.close());
      const samples = sequences.map((n) => ({
        ...sampleOf(n, at + n, 'web', times(10)),
        values: { cpu: n },
      }));
      await agent.shipLogs('s', sequences);
      await agent.shipStats({ spoolId: 's', firstNew, samples });
    };
    await send(first, [1, 2], 1);
    await send(await cluster.changeLeader('c2'), [2, 3, 4, 5], 4);
    const { parts } = await cluster.changeLeader('c3');
    const dispatcher = createDispatcher({
      operations,
      parts,
      store: new MemoryStore(),
      logger,
      now: Date.now,
    });
    const ask = (site: string) => {
      const call = (name: string, input: object) =>
        dispatcher.call(
          name,
          input,
          { ...admin, role: 'viewer', scope: { sites: [site] } },
          new AbortController().signal,
        );
      return Promise.all([
        call('log.search', {}),
        call('stat.query', { points: 1 }),
        call('traffic.query', { by: 'node' }),
      ]);
    };
    const found = (count: number, cpu: number, missing?: string[]) => [
      { missing, lines: { length: count } },
      { missing, series: [{ points: [[Number, cpu]] }] },
      { missing, groups: [{ name: 'a', total: { requests: 10 * count } }] },
    ];
    t.match(await ask('default'), found(5, 3));
    const none = { length: 0 };
    t.match(await ask('paris'), [{ lines: none }, { series: none }, { groups: none }], 'outside the scope');
    await first.stop();
    t.match(await ask('default'), found(4, 3.5, ['c1']));
    await cluster.start(0);
    await until('it answers again', async () => (await parts.logs.search({})).missing === undefined);
    t.match(await ask('default'), found(5, 3));
  },
);
