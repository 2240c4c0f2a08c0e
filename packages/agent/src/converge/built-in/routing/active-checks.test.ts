import { createServer as createHttpServer } from 'node:http';
import { createServer } from 'node:net';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { t } from 'tap';
import { parseHaproxyServers } from '../../../observe/host/haproxy-servers.js';
import { serving, setMembers } from '../balancers.test.support.js';
import { certificateFile, Edge, exchange, listen } from './edge.test.support.js';

t.test('haproxy uses the servers that pass checkPath', { skip: needs('haproxy') }, async (t) => {
  const addresses = { one: '127.52.7.1', two: '127.52.7.2' };
  let primary = 'one';
  const checkedHosts = new Set<unknown>();
  for (const [name, address] of Object.entries(addresses)) {
    const server = createServer((socket) => {
      socket.on('error', () => {}).write(`${name}: `);
      socket.pipe(socket);
    });
    const checks = createHttpServer((request, response) => {
      checkedHosts.add(request.headers.host);
      response.writeHead(name === primary ? 200 : 503).end();
    });
    await listen(t, server, address, 18400);
    await listen(t, checks, address, 18401);
  }
  const members = Object.entries(addresses).map(([name, address]) => serving(name, address, 'db:h'));
  const edge = await Edge.start(t, 'haproxy', '127.52.7.9', members);
  const check = { checkPort: 18401, checkPath: '/primary' };
  const servers = Object.values(addresses).map((address) => ({ address: `${address}:18400` }));
  await edge.apply({
    backends: {
      db: { service: 'db', port: 18400, ...check, primaryOnly: true },
      outside: { servers, ...check },
    },
    tcp: [
      { listenPort: 5000, backend: 'db' },
      { listenPort: 5001, backend: 'outside' },
    ],
  });
  const answers = async (port: number): Promise<string> => {
    const all = new Set<string>();
    for (let i = 0; i < 4; i++) all.add((await exchange(edge.connect(port), 'hi\n')).split(':')[0] ?? '');
    return [...all].sort().join(' ');
  };
  const reach = (port: number, names: string) =>
    t.resolves(until(`${port} to lead to "${names}"`, async () => (await answers(port)) === names));

  await reach(5000, 'one');
  await reach(5001, 'one');
  t.same([...checkedHosts].sort(), ['db', 'outside']);

  const open = edge.connect(5000).on('error', () => {});
  await until('the connection', () => open.read());
  primary = 'two';
  await reach(5000, 'two');
  await t.resolves(until('connections to the former primary to be closed', () => open.resume().destroyed));

  primary = 'none';
  await reach(5000, '');
  await reach(5001, 'one two');
});

t.test('checks ask as clients do, and a refusal is reported', { skip: needs('haproxy') }, async (t) => {
  const asked: Record<string, string> = {};
  const server = createHttpServer(({ url = '', headers }, response) => {
    asked[url] = `${headers['x-forwarded-proto']}://${headers.host}`;
    response.writeHead(url === '/own' ? 400 : 200).end();
  });
  await listen(t, server, '127.52.7.21', 18400);
  const edge = await Edge.start(t, 'haproxy', '127.52.7.29', [serving('a', '127.52.7.21', 'shop:h')]);
  const backend = (checkPath: string) => ({ service: 'shop', port: 18400, checkPath });
  await edge.apply({
    ...backend('/service'),
    checkHost: 'main.example',
    adminPort: 8404,
    backends: {
      shop: backend('/site'),
      wild: backend('/wild'),
      inner: { ...backend('/inner'), hostHeader: 'inner.example' },
      own: { ...backend('/own'), checkHost: 'own.example' },
    },
    sites: [
      { hosts: ['*.shop.example', 'shop.example'], tls: certificateFile(t, 'shop'), backend: 'shop' },
      { hosts: ['*.wild.example'], split: { shop: 25, wild: 25, inner: 25, own: 25 } },
    ],
  });
  await until('all checks', () => Object.keys(asked).length === 5);
  t.same(asked, {
    '/service': 'http://main.example',
    '/site': 'https://shop.example',
    '/wild': 'http://www.wild.example',
    '/inner': 'http://inner.example',
    '/own': 'http://own.example',
  });
  await until('the status', async () => {
    const page = await (await fetch(`http://${edge.address}:8404/servers;csv;no-maint`)).text();
    return parseHaproxyServers(page)?.['server.127.52.7.21:18400.check_status'] === 400;
  });
});

t.test('a standby gets no connection before its first check', { skip: needs('haproxy') }, async (t) => {
  const addresses = { primary: '127.52.7.11', first: '127.52.7.12', second: '127.52.7.13' };
  const checked: string[] = [];
  for (const [name, address] of Object.entries(addresses)) {
    const server = createServer((socket) => socket.end(`${name}\n`));
    const checks = createHttpServer((_, response) => {
      // A slow answer leaves time for connections.
      setTimeout(() => response.writeHead(name === 'primary' ? 200 : 503).end(() => checked.push(name)), 300);
    });
    await listen(t, server, address, 18400);
    await listen(t, checks, address, 18401);
  }
  const members = Object.entries(addresses).map(([name, address]) => serving(name, address, 'db:h'));
  const edge = await Edge.start(t, 'haproxy', '127.52.7.19', members);
  const apply = (checkInterval: string): Promise<void> =>
    edge.apply({
      checkInterval,
      backends: { db: { service: 'db', port: 18400, checkPort: 18401, checkPath: '/', primaryOnly: true } },
      tcp: [{ listenPort: 5000, backend: 'db' }],
    });
  const connect = async (): Promise<string> => (await exchange(edge.connect(5000), '')).trim();
  /** Who answers, from the start of a change until the standby "second" has been checked twice after it. */
  const answersDuring = async (change: () => Promise<unknown>): Promise<string[]> => {
    const answers = new Set<string>();
    let changedAt = Number.POSITIVE_INFINITY;
    await Promise.all([
      change().then(() => {
        changedAt = checked.length;
      }),
      until('two checks', async () => {
        for (const answer of await Promise.all([connect(), connect(), connect()])) answers.add(answer);
        return checked.slice(changedAt).filter((name) => name === 'second').length >= 2;
      }),
    ]);
    return [...answers].sort();
  };

  const atStart = await answersDuring(() => apply('1s'));
  t.same(atStart, ['', 'primary'], 'at the start, when nothing listens at first');
  t.same(await answersDuring(() => apply('2s')), ['primary'], 'after a reload');
  await setMembers(edge.host, members.slice(0, 2), edge.address);
  t.same(
    await answersDuring(() => setMembers(edge.host, members, edge.address)),
    ['primary'],
    'when it joins',
  );
});
