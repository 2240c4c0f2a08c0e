import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { Traffic } from '../../observe/traffic/traffic.js';
import { Caller, instance, named, port } from './calls.test.support.js';
import { callsLog } from './calls-steps.js';

t.setTimeout(600_000);
const skip = needs('haproxy');

/** Grouping, name, requests, errors, and how many of them have a latency. */
async function counted(caller: Caller, lines: number): Promise<string[]> {
  const source = callsLog(caller.name);
  // All lines are in one slot if they seem to be from the future.
  const traffic = new Traffic(() => 0);
  traffic.follow([{ service: caller.name, logs: [source], metrics: [] }]);
  for (const line of await caller.lines(lines)) traffic.line(caller.name, source, JSON.stringify(line));
  return traffic.unsent
    .take()
    .flatMap(({ c }) => c)
    .map(([by, name, requests, errors, , , timed]) =>
      [by, name, requests, errors, timed.reduce((sum, count) => sum + count, 0)].join(' '),
    );
}

for (const options of [{}, { protocol: 'http' }] as const) {
  t.test(`HAProxy's lines of calls are counted, with ${JSON.stringify(options)}`, { skip }, async (t) => {
    const api = await instance(
      t,
      named('a', ({ url }, response) => url === '/bad' && response.writeHead(500).end()),
    );
    const caller = await Caller.start(t, [], options);
    t.match(await caller.call(), /^503/);
    await caller.follow(api.member());
    t.same([await caller.shares(3), await caller.call('/bad')], [{ '200 a': 3 }, '500']);
    const [backend, link] = await counted(caller, 5);
    t.equal(backend, `backend ${api.host}:${port} 4 1 4`);
    t.match(link, /^call api 5 2 [45]$/);
  });
}

for (const options of [{}, { protocol: 'tcp' }] as const) {
  t.test(`and its lines of connections, with ${JSON.stringify(options)}`, { skip }, async (t) => {
    const api = await instance(
      t,
      createServer((socket) => socket.once('data', () => socket.end('PONG\n'))),
    );
    const caller = await Caller.start(t, [], options);
    const ping = async (text = 'PING\r\n'): Promise<string> => {
      let answer = '';
      const socket = connect(caller.address).on('data', (data) => (answer += data));
      socket.write(text);
      await once(socket, 'close').catch(() => undefined);
      return answer;
    };
    t.equal(await ping(), '');
    t.equal(await ping(''), '', 'a client that waits for a greeting is refused too');
    await caller.follow(api.member());
    t.same([await ping(), await ping()], ['PONG\n', 'PONG\n']);
    t.same(await counted(caller, 4), ['connection api 4 2 0']);
  });
}
