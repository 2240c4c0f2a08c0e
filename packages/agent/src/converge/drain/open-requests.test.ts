import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { runCommand } from '../../host/command.js';
import { manifestOf, notesOf } from '../testing/harness.test.support.js';
import { ConnectionTracker } from './connection-tracker.js';
import { type Connection, connectionLister } from './connections.js';
import { change, other, type Scene, scene } from './scene.test.support.js';

const skip = needs('iproute2');

/** A look at a connection: the bytes received and sent, and how many milliseconds ago. */
type Look = readonly [received: number, ago: number, sent: number, ago: number, unsent?: number];

function connection(
  [receivedBytes, receivedMsAgo, sentBytes, sentMsAgo, unsentBytes = 0]: Look,
  id = 0,
): Connection {
  return {
    id: `${id}`,
    host: 'own',
    peer: 'lb',
    receivedBytes,
    receivedMsAgo,
    sentBytes,
    sentMsAgo,
    unsentBytes,
  };
}
const tracker = () => new ConnectionTracker({ readTimeoutMs: 30_000, graceMs: 10_000 });

t.test('what a connection carries follows from who sent data last', async (t) => {
  // biome-ignore format: a table
  const table: readonly (readonly [string, ofBalancer: string, ofClient: string, ...(Look | null)[]])[] = [
    ['unanswered', 'request', 'request', [200, 50_000, 0, 50_000]],
    ['unanswered, reused', 'request', 'request', [400, 5000, 100, 5100]],
    ['only a TLS ticket or headers so far', 'request', '', [900, 5000, 3000, 4996]],
    ['slow upload', 'request', 'request', [400, 10, 25, 5000], [410, 10, 25, 6000]],
    ['upload over HTTP/2', 'request', '', [1e6, 0, 500, 0], [2e6, 0, 600, 0]],
    ['download to a slow client', 'request', 'request', [200, 40_000, 1e6, 3000, 5e5]],
    ['large download', 'request', 'request', [200, 5000, 1e6, 0], [200, 6000, 2e6, 0]],
    ['events', 'stream', 'stream', [200, 5000, 300, 100], [200, 6000, 320, 100]],
    ['paused response', 'stream', '', [200, 9000, 300, 5000]],
    ['silent WebSocket', 'stream', '', [200, 31_000, 300, 32_000]],
    ['WebSocket after a pong', 'stream', '', [200, 9000, 300, 9000], [206, 3000, 302, 3004]],
    ['busy WebSocket', 'stream', '', [200, 50, 300, 50], [900, 50, 900, 50]],
    ['from an old worker', 'request', '', null, [200, 100, 0, 100]],
    ['from an old worker, reused', 'request', '', [200, 10, 0, 10], [400, 3000, 100, 3100]],
  ];
  for (const [name, ofBalancer, ofClient, ...looks] of table) {
    const kinds = [new Map([['lb', 0]]), new Map()].map((idle) => {
      const one = tracker();
      const last = looks
        .map((look, at) => one.update(look ? [connection(look)] : [], idle, at * 1000))
        .at(-1);
      return last?.requests ? 'request' : last?.streams ? 'stream' : '';
    });
    t.same(kinds, [ofBalancer, ofClient], name);
  }
});

t.test("idle connections don't count, and a late response gets its whole grace period", async (t) => {
  const one = tracker();
  const at = (now: number, look: Look) =>
    one.update([connection(look), connection([200, now, 100, now], 1)], new Map([['lb', 1]]), now);
  t.same(at(0, [400, 10, 100, 90]), { requests: 1, streams: 0, streamsInGrace: 0 });
  t.same(at(15_000, [400, 15_010, 200, 0]), { requests: 0, streams: 1, streamsInGrace: 1 });
  t.match(at(24_999, [400, 25_009, 300, 0]), { streamsInGrace: 1 });
  t.same(at(25_000, [400, 25_010, 300, 1]), { requests: 0, streams: 1, streamsInGrace: 0 });
});

t.test("connections are listed with the kernel's counters", { skip }, async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const list = await connectionLister(runCommand, [port]);
  t.same(await list(), []);
  const client = connect({ port, host: '127.0.0.1', localAddress: '127.41.0.9' });
  client.write('hello');
  const [socket] = (await once(server, 'connection')) as [Socket];
  await once(socket, 'data');
  t.match(await list(), [{ peer: /^127.41.0.9$/, receivedBytes: 5, sentBytes: 0, unsentBytes: 0 }]);
  socket.write(Buffer.alloc(2e7));
  await until('unsent data', async () =>
    (await list()).some((one) => one.unsentBytes > 0 && one.sentBytes > 0),
  );
  for (const one of [socket, client]) one.destroy();
  await once(server.close(), 'close');
  await t.rejects(list(), { message: `nothing listens on port ${port}` });
});

const said = ({ host }: Scene): string => host.events.map(({ text }) => text).join('\n');

/** A request that stays open until its last line is written. */
async function beginRequest(port: number, host = '127.41.0.1'): Promise<Socket> {
  const socket = connect({ port, host, localAddress: '127.41.0.9' }).on('error', () => {});
  await new Promise((resolve) => socket.write('GET / HTTP/1.0\r\n', resolve));
  return socket;
}

t.test('without the controller, a restart still waits for an open request', { skip }, async (t) => {
  const s = await scene(t, 18381);
  await change(s, 1, [s.service('one')]);
  const request = await beginRequest(18381);
  const changing = change(s, 2, [s.service('two', {}, { settle: '50ms' })]);
  await until('the wait', () => /waiting for [12] open requests? \(up to 1m\)/.test(said(s)));
  t.same(notesOf(s.directory), ['start']);
  t.equal(s.host.converger.report().extraTimeMs, 120_000);
  request.write('\r\n');
  t.match((await request.toArray()).join(''), /200 OK.*one$/s);
  t.equal((await changing).runningRevision, 2);
  t.notMatch(said(s), 'cut');

  await beginRequest(18381);
  await change(s, 3, [s.service('three', {}, { settle: '50ms', timeout: '300ms' })]);
  // The other one would be the agent's health check.
  t.match(said(s), /time limit reached; a stop may cut [12] open request/, "a blueprint's timeout is kept");
});

t.test("a drain doesn't wait for another service or node with the same port", { skip }, async (t) => {
  const s = await scene(t, 18383);
  const neighbor = s.service('neighbor', { name: 'neighbor', address: '127.41.0.3' });
  const otherNode = createServer((socket) => socket.resume()).listen(18383, '127.41.0.2');
  t.teardown(() => void otherNode.close());
  await change(s, 1, [s.service('one'), neighbor]);
  const requests = [await beginRequest(18383, '127.41.0.2'), await beginRequest(18383, '127.41.0.3')];
  await change(s, 2, [s.service('two', {}, { settle: '50ms', timeout: '3s' }), neighbor]);
  for (const request of requests) request.destroy();
  t.match(said(s), 'drained after');
  t.notMatch(said(s), 'cut');
});

t.test('only a confirmed drain without other clients ends before "settle"', { skip }, async (t) => {
  let [confirmed, asked] = [false, 0];
  const s = await scene(t, 18382, [other()], async () => {
    asked += 1;
    return { confirmed, balancers: [{ host: '127.0.0.1', idleConnections: 0 }] };
  });
  const keepsWaiting = async (why: string): Promise<void> => {
    asked = 0;
    await until('more questions', () => asked > 9);
    t.same(s.told(), ['drain:started'], why);
  };
  await change(s, 1, [s.service('one')]);
  const changing = change(s, 2, [s.service('two', {}, { settle: '1h', minimum: '0s' })]);
  await keepsWaiting('not confirmed');
  const direct = connect({ port: 18382, host: '127.41.0.1', localAddress: '127.41.0.9' });
  await once(direct, 'connect');
  confirmed = true;
  await keepsWaiting('another client is connected');
  direct.destroy();
  t.equal((await changing).runningRevision, 2);

  s.host.events.length = 0;
  s.host.offer(manifestOf(3, s.service('three', {}, { settle: '1h' })));
  await keepsWaiting('"settle" without "minimum" is kept');
});
