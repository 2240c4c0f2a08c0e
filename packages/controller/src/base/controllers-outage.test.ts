import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { type Test, t } from 'tap';
import { loggedIn } from '../callers.test.support.js';
import { agents, apply, logger, specOf } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';
import type { FakeAgent } from '../serve/link/fake-agent.test.support.js';
import { startEtcd } from './etcd/etcd.test.support.js';

const skip = needs('etcd');
t.setTimeout(300_000);

/** A way to an endpoint that can be cut. */
async function startWire(t: Test, endpoint: string) {
  const { hostname, port } = new URL(endpoint);
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(Number(port), hostname);
    for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined));
    near.pipe(far).pipe(near);
  }).listen(0, hostname);
  await once(server, 'listening');
  const cut = () => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  t.teardown(cut);
  return { url: `http://${hostname}:${(server.address() as AddressInfo).port}`, cut };
}

t.test(
  'without quorum the leader shows the cluster and refuses changes; then it continues',
  { skip },
  async (t) => {
    const etcd = await startEtcd(t, { members: 3 });
    const cluster = await startControllers(t, { etcd, count: 2, options: () => ({ electionLeaseS: 10 }) });
    const leader = await cluster.leader();
    const [agent] = (await agents(t, leader, ['a'])) as [FakeAgent];
    const { cookie } = await loggedIn(leader, 'ann', { role: 'admin' });
    agent.behavior = 'hold';
    await apply(leader, specOf('one'));
    await until('the offer', () => agent.offers.length === 1);
    const lost = etcd.members.slice(0, 2);
    for (const member of lost) await member.kill();
    const read = async (path: string) => {
      const url = `http://${cluster.all[1]?.addresses.http}/api/v1/${path}`;
      return (await fetch(url, { headers: { cookie: `shoal_session=${cookie}` } })).text();
    };
    await until('the notice', async () => (await read('status')).includes('controller-read-only'));
    t.match(JSON.parse(await read('nodes')), { nodes: [{ name: 'a', connected: true }] });
    await t.rejects(apply(leader, specOf('two')), { code: 'unavailable', reason: 'etcd-no-quorum' });
    for (const member of lost) await member.start();
    const again = async () => apply(await cluster.leader(), specOf('one'));
    await until('the end of the notice', async () =>
      /^(?!.*controller-read-only).*clusterId/.test(await read('status')),
    );
    t.match(await until('a request', again, { retryErrors: true }), { revision: 1 });
    t.match(await (await cluster.leader()).parts.rollouts.get(1), { status: 'running' });
  },
);

t.test('a leader that is cut off from etcd learns of the next one from the others', { skip }, async (t) => {
  const cluster = await startControllers(t, { count: 1 });
  const wire = await startWire(t, `${cluster.etcd.endpoints[0]}`);
  const store = { etcd: { ...cluster.settings, endpoints: [wire.url] } };
  const second = await cluster.start(1, { electionLeaseS: 8, config: { store } });
  await until('c2 is known', () => cluster.all[0]?.roster?.members().length === 2);
  await cluster.changeLeader();
  await agents(t, second, ['a']);
  wire.cut();
  await until('it stops leading', () => !second.isLeading);
  const { parts } = await cluster.leader();
  t.equal(second.roster?.leader()?.name, 'c1');
  t.match((await parts.timeline.list({ kinds: ['controller-changed'] }, 1)).events, [
    { severity: 'warning', text: 'Controller c1 leads now. c2 failed or lost contact with etcd' },
  ]);
});

t.test('without etcd, a controller can be stopped, and its start waits and says why', { skip }, async (t) => {
  const cluster = await startControllers(t, { count: 1, options: () => ({ electionLeaseS: 5 }) });
  const [member] = cluster.etcd.members;
  member?.freeze();
  await cluster.all[0]?.stop();
  await member?.kill();
  await t.rejects(cluster.start(0, { signal: AbortSignal.abort() }), { name: 'AbortError' });
  const own = logger.child({});
  const errors = t.capture(own, 'error');
  const starting = cluster.start(0, { logger: own });
  t.match(await until('the message', () => errors.args()[0]), [
    { reason: 'etcd-unreachable' },
    /^waiting for etcd: /,
  ]);
  await member?.start();
  t.equal(await starting, await cluster.leader());
});
