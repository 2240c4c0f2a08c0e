import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import { connect, createServer as createHttp2Server } from 'node:http2';
import { text } from 'node:stream/consumers';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { balancers, loggedRequests, programs } from '../balancers.test.support.js';
import { certificateFile, Edge, listen } from './edge.test.support.js';

const limit = 100 * 1024;

for (const [index, balancer] of balancers.entries()) {
  t.test(balancer, { skip: needs(...programs[balancer]) }, async (t) => {
    const network = `127.47.${22 + index}`;
    /** The paths whose body the backend has read to its end. */
    const completed = new Set<string>();
    const web = createServer((incoming, response) => {
      if (incoming.url?.startsWith('/early')) response.write('early');
      incoming.resume().on('end', () => {
        completed.add(incoming.url ?? '');
        response.end();
      });
    });
    web.on('upgrade', (_, socket) => {
      const accept = 'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=';
      socket.write(`HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: websocket\r\n${accept}\r\n\r\n`);
      socket.pipe(socket);
    });
    const grpc = createHttp2Server((incoming, response) => incoming.resume().on('end', () => response.end()));
    await listen(t, web, `${network}.1`, 18400);
    await listen(t, grpc, `${network}.1`, 18401);
    const edge = await Edge.start(t, balancer, `${network}.9`);
    const routes = [
      { path: '/tiny', backend: 'web', maxBodySize: '10' },
      { path: '/any', backend: 'web', maxBodySize: '0' },
      { path: '/grpc', backend: 'grpc' },
    ];
    const tls = certificateFile(t, 'lb');
    await edge.apply({
      maxBodySize: '100k',
      tlsRedirect: false,
      backends: {
        web: { servers: [{ address: `${network}.1:18400` }] },
        grpc: { servers: [{ address: `${network}.1:18401` }] },
      },
      sites: [
        { hosts: ['routes.example'], backend: 'web', routes, tls },
        { hosts: ['plain.example'], backend: 'web', tls },
      ],
    });
    const session = connect(`https://${edge.address}:8443`, { rejectUnauthorized: false });
    t.teardown(() => session.destroy());

    /** Each sends a body without its length, and returns the status. */
    const senders = {
      async chunked(method: string, host: string, path: string, size: number) {
        const headers = { host, 'transfer-encoding': 'chunked' };
        const outgoing = request(`http://${edge.address}:8080${path}`, { method, headers, agent: false });
        const [incoming] = (await once(outgoing.end(Buffer.alloc(size)), 'response')) as [IncomingMessage];
        outgoing.on('error', () => {});
        return incoming.resume().statusCode;
      },
      async 'HTTP/2'(method: string, host: string, path: string, size: number, more = {}) {
        const headers = { ':method': method, ':authority': host, ':path': path, ...more };
        const stream = session.request(headers, { endStream: false }).on('error', () => {});
        const [answer] = await once(stream.end(Buffer.alloc(size)).resume(), 'response');
        return answer[':status'];
      },
    };
    let count = 0;

    for (const [protocol, send] of Object.entries(senders)) {
      await t.test(`${protocol}: a body over the limit gets a 413, and never arrives whole`, async (t) => {
        const cases = [
          ['POST', 'plain.example', '/', limit, 200],
          ['POST', 'plain.example', '/', limit + 1, 413],
          ['DELETE', 'plain.example', '/', limit + 1, 413],
          ['PUT', 'routes.example', '/', limit + 1, 413],
          ['POST', 'routes.example', '/tiny/', 10, 200],
          ['POST', 'routes.example', '/tiny/', 11, 413],
          ['DELETE', 'routes.example', '/tiny/', 11, 413],
          ['POST', 'routes.example', '/any/', 20 * limit, 200],
        ] as const;
        for (const [method, host, prefix, size, status] of cases) {
          const path = `${prefix}${count++}`;
          const got = await send(method, host, path, size);
          const logged = await until(`the log line of ${path}`, () =>
            loggedRequests(balancer, edge.host).find((line) => line.path?.endsWith(path)),
          );
          t.same(
            { got, logged: logged.status, isWhole: completed.has(path) },
            { got: status, logged: status, isWhole: status === 200 },
            `${method} ${host}${prefix} with ${size} bytes`,
          );
        }
      });
    }

    await t.test('gRPC streams and WebSockets have no limit', async (t) => {
      const asGrpc = { 'content-type': 'application/grpc', te: 'trailers' };
      t.equal(await senders['HTTP/2']('POST', 'routes.example', '/grpc/call', 5 * limit, asGrpc), 200);

      const headers = { host: 'plain.example', connection: 'upgrade', upgrade: 'websocket' };
      const key = { 'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==' };
      const outgoing = request(`http://${edge.address}:8080/`, { headers: { ...headers, ...key } });
      const tunnels = [(await once(outgoing.end(), 'upgrade'))[1]];
      if (session.remoteSettings.enableConnectProtocol) {
        const pseudo = { ':method': 'CONNECT', ':protocol': 'websocket', ':scheme': 'https', ':path': '/' };
        const stream = session.request({ ...pseudo, ':authority': 'plain.example', ...key });
        await once(stream, 'response');
        tunnels.push(stream);
      }
      for (const tunnel of tunnels) {
        let echoed = 0;
        tunnel.on('data', (chunk: Buffer) => (echoed += chunk.length)).write(Buffer.alloc(5 * limit));
        await until('the echo', () => echoed === 5 * limit);
        tunnel.destroy();
      }
      t.equal(tunnels.length, balancer === 'haproxy' ? 2 : 1);
    });

    // nginx reads the whole body before the backend can answer.
    if (balancer === 'haproxy')
      await t.test('an answer that has begun is broken off', async (t) => {
        const options = { method: 'POST', headers: { host: 'plain.example' }, agent: false };
        const outgoing = request(`http://${edge.address}:8080/early`, options).on('error', () => {});
        outgoing.write('a');
        const [incoming] = (await once(outgoing, 'response')) as [IncomingMessage];
        outgoing.end(Buffer.alloc(limit));
        await t.rejects(text(incoming), /aborted/);
        t.notOk(completed.has('/early'));
      });
  });
}
