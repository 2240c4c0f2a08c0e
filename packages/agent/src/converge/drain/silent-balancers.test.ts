import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { member, notesOf } from '../testing/harness.test.support.js';
import { change, other, scene } from './scene.test.support.js';
import { type AgentPort, SilentBalancers } from './silent-balancers.js';

/** Nothing listens at this address. */
const edge = { name: 'lb on edge', node: 'edge', address: '127.41.0.9:9896' };
const brief = { settle: '50ms', quiet: '20ms', timeout: '300ms' };

t.test(
  'a load balancer is awaited until its host is known to be down, or its agent to be alive',
  async (t) => {
    const table: [port: AgentPort, isMember: boolean, isAwaited: boolean, name: string][] = [
      ['closed', false, true, 'a stopped agent'],
      ['closed', true, true, 'a killed agent that the gossip still lists'],
      ['open', false, true, 'a frozen agent'],
      ['open', true, false, 'an agent without the controller'],
      ['unreachable', false, false, 'a host that is down'],
    ];
    for (const [port, isMember, isAwaited, name] of table) {
      let now = 0;
      const silent = new SilentBalancers({
        clock: { elapsed: () => now },
        facts: () => ({ members: isMember ? [member('edge', '127.41.0.9')] : [] }),
        check: async () => port,
      });
      t.equal(silent.awaited([edge]).length, 1);
      await Promise.resolve();
      now = 20_000;
      t.equal(silent.awaited([edge]).length, Number(isAwaited), name);
    }
  },
);

t.test('a host that was down at an earlier drain is checked again', async (t) => {
  let [now, port]: [number, AgentPort] = [0, 'unreachable'];
  const silent = new SilentBalancers({
    clock: { elapsed: () => now },
    facts: () => ({ members: [] }),
    check: async () => port,
  });
  silent.awaited([edge]);
  await Promise.resolve();
  t.same(silent.awaited([edge]), []);
  [now, port] = [3_600_000, 'closed'];
  t.equal(silent.awaited([edge]).length, 1);
});

t.test(
  'a release leaves an instance running that a load balancer may use',
  { skip: needs('iproute2') },
  async (t) => {
    let answer: () => object = () => ({});
    const s = await scene(t, 18498, [other()], async () => answer());
    const release = (revision: number, keepsAvailable = true) =>
      change(s, revision, [s.service(`${revision}`, {}, brief)], {
        observeMs: 0,
        keepsAvailable,
        pooled: ['toy'],
      });
    await release(1);

    answer = () => ({ pending: ['lb on edge still uses it'] });
    t.match((await release(2)).failure, {
      message: /^it was left running, because lb on edge still uses it/,
    });
    answer = () => {
      throw new Error('the controller is away');
    };
    s.host.lost = [{ ...member('edge', '127.41.0.9'), tags: { hold: '' } }];
    t.match((await release(3)).failure, { message: /a load balancer on edge may still use it/ });
    answer = () => ({ silent: [edge] });
    t.match(await release(4), {
      failure: { message: /lb on edge may still use it.* Start or repair/ },
      draining: { length: 0 },
    });
    t.same(notesOf(s.directory), ['start']);

    t.equal((await release(5, false)).runningRevision, 5, 'a rollback is not refused');
  },
);
