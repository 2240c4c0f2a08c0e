import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import t from 'tap';
import { exchangeClaims, serveClaims } from './exchange.js';

const server = createServer((socket) => {
  socket.once(
    'data',
    (first: Buffer) => serveClaims(socket, first, async (request) => request) || socket.end('other'),
  );
}).listen(0, '127.0.0.1');
await once(server, 'listening');
t.teardown(() => void server.close());
const { port } = server.address() as AddressInfo;
const exchange = (claim: string, address = `127.0.0.1:${port}`) =>
  exchangeClaims(address, { clusterId: 'c', claim }, '127.0.0.1:0');

function send(bytes: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.write(bytes);
  return text(socket);
}

t.test('a request is answered, and other protocols are left alone', async (t) => {
  t.match(await exchange('a.b'), { clusterId: 'c', claim: 'a.b' });
  t.equal(await send('\x0a'), 'other');
});

t.test('bad requests end the connection', async (t) => {
  t.equal(await send('{no json\n'), '');
  t.equal(await send('{"clusterId": "cut sh'), '');
  t.equal(await send('{"clusterId": 1, "claim": {}}\n'), '{"clusterId":""}\n');
  t.equal(await exchange('x'.repeat(40_000)), undefined);
  t.equal(await exchange('a.b', ''), undefined);
});
