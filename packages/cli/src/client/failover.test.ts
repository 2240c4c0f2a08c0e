import { type ErrorReason, ShoalError } from '@shoal/common';
import t from 'tap';
import { type Connection, withFailover } from './failover.js';

/** Controller a has two addresses. The others answer with their address. */
function cluster(failures: Record<string, ErrorReason>, down: string[] = []) {
  const asked: string[] = [];
  const client = withFailover({
    controllers: [['a', 'a2'], ['b'], ['c']],
    choose: async (servers) => servers.find((server) => !down.includes(server)),
    open: (server) => {
      const call = async () => {
        asked.push(server);
        if (failures[server] !== undefined) throw new ShoalError(failures[server], 'failed');
        return server;
      };
      return { call, isBroken: () => down.includes(server), close: () => undefined } as unknown as Connection;
    },
  });
  return {
    asked,
    read: () => client.call('node.list', {}),
    change: () => client.call('spec.apply', { spec: '' }),
  };
}

t.test('a read is repeated once, at the next controller', async (t) => {
  t.equal(await cluster({ a: 'server-unreachable' }).read(), 'b');
  t.equal(await cluster({ a: 'etcd-unreachable' }).read(), 'b');
  await t.rejects(cluster({ a: 'leader-changed', b: 'leader-unavailable' }).read(), {
    name: 'ShoalError',
    reason: 'leader-unavailable',
  });
  await t.rejects(cluster({ a: 'role-insufficient' }).read(), {
    name: 'ShoalError',
    reason: 'role-insufficient',
  });
});

t.test('a change is repeated only if no leader has received it', async (t) => {
  t.equal(await cluster({ a: 'leader-unavailable' }).change(), 'b');
  await t.rejects(cluster({ a: 'etcd-no-quorum' }).change(), {
    name: 'ShoalError',
    reason: 'etcd-no-quorum',
  });
  for (const reason of ['server-unreachable', 'change-outcome-unknown'] as const) {
    const { change, asked } = cluster({ a: reason });
    await t.rejects(change(), { name: 'ShoalError', reason: 'change-outcome-unknown' });
    t.same(asked, ['a']);
  }
});

t.test('nothing is sent to a controller that has gone since the last call', async (t) => {
  const down: string[] = [];
  const { change } = cluster({}, down);
  t.equal(await change(), 'a');
  down.push('a', 'a2', 'b');
  t.equal(await change(), 'c');
  down.push('c');
  await t.rejects(change(), { message: 'No controller of this cluster answers at a, a2, b, c' });
});
