import { X509Certificate } from 'node:crypto';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import { createServer } from 'node:net';
import { needs } from '@shoal/common/testing/needs';
import { TestAuthority } from '@shoal/controller/testing/openssl';
import t, { type Test } from 'tap';
import { readAnswer } from './answer.js';
import { Generator } from './generator.js';
import { describeLoad, type LoadOptions, type LoadReport } from './report.js';
import { startLoad } from './start-load.js';

/**
 * A server that handles each request with `answer`. Requests must fit into one packet, like the generator's.
 */
async function serve(
  t: Test,
  answer: (socket: Socket, request: string, number: number) => void,
): Promise<string> {
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    let requests = 0;
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', () => {});
    socket.on('data', (data) => answer(socket, data.toString(), requests++));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    return new Promise((resolve) => server.close(resolve));
  });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Sends requests until this many were started, the condition is true, and all have ended. */
async function send(
  requests: number,
  options: LoadOptions,
  condition: () => boolean = () => true,
): Promise<LoadReport> {
  const generator = new Generator(options);
  do await new Promise((resolve) => setTimeout(resolve, (requests / options.requestsPerSecond) * 1000));
  while (!condition());
  return await generator.stop();
}

const ok = (body: string): string => `HTTP/1.1 200 OK\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

t.test('responses are read by length, by chunks, or until the connection ends', async (t) => {
  const read = (text: string, method = 'GET', ended = false) => readAnswer(Buffer.from(text), method, ended);
  t.has(read(ok('abc')), { status: 200, body: 'abc', keep: true });
  t.equal(read(ok('abc').slice(0, -1)), 'partial');
  t.equal(read('HTTP/1.1 200 OK\r\nCont'), 'partial');
  const chunked =
    'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\nConnection: close\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n';
  t.has(read(chunked), { status: 200, body: 'abc', keep: false });
  for (let cut = 1; cut < chunked.length; cut += 9) t.equal(read(chunked.slice(0, cut)), 'partial');
  t.has(read('HTTP/1.1 502 Bad\r\n\r\nrest', 'GET', true), { status: 502, body: 'rest', keep: false });
  t.has(read('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n', 'HEAD'), { status: 200, body: '', keep: true });
  t.throws(() => read('SSH-2.0-OpenSSH\r\n\r\n'), /not an answer/);
});

t.test(
  'a constant load uses kept and new connections and several methods, and counts each response',
  async (t) => {
    let fresh = 0;
    const seen = new Set<string>();
    const server = createHttpServer((request, response) => {
      if (request.headers.connection === 'close') fresh++;
      seen.add(`${request.method} ${request.url} ${request.headers.connection ?? ''}`);
      request.resume().on('end', () => response.end('one'));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    t.teardown(() => new Promise((resolve) => server.close(resolve)));
    const target = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const mix = [
      { path: '/a?x', expect: '^one$', weight: 2 },
      { path: '/b', method: 'POST', body: 'text' },
    ] as const;
    const load = startLoad({ targets: [target], requestsPerSecond: 400, mix, fresh: 0.25, connections: 10 });
    while (seen.size < 4) await new Promise((resolve) => setTimeout(resolve, 20));
    await new Promise((resolve) => setTimeout(resolve, 500));
    const report = await load.stop();
    t.same([...seen].sort(), ['GET /a?x ', 'GET /a?x close', 'POST /b ', 'POST /b close']);
    t.match(report, { strictFailures: 0, standardFailures: 0, failures: [] });
    t.equal(report.bodies['one']?.answers, report.requests);
    const rate = report.requests / report.seconds;
    t.ok(rate > 350 && rate < 450, `${rate} requests a second`);
    const share = fresh / report.requests;
    t.ok(share > 0.2 && share < 0.3, `${fresh} of ${report.requests} requests on connections of their own`);
    t.ok(report.latencyMs.p50 > 0 && report.latencyMs.p50 <= report.latencyMs.p99);
  },
);

t.test(
  'a reused connection that closes without a response only counts as a failure for the strict client',
  async (t) => {
    // Each connection accepts one request and closes on the next one, like an idle timeout at the wrong
    // moment.
    let closed = 0;
    const target = await serve(t, (socket, _request, number) => {
      if (number === 0) return void socket.write(ok('x'));
      closed += 1;
      socket.destroy();
    });
    // On a busy machine, many requests start on new connections before one is free again.
    const options = { targets: [target], requestsPerSecond: 400, fresh: 0, connections: 2 };
    const report = await send(40, options, () => closed > 0);
    t.ok(report.strictFailures > 0, describeLoad(report));
    t.equal(report.standardFailures, 0);
    t.match(report.failures[0], {
      connection: 'reused',
      reason: /closed before the answer/,
      retried: 'answered',
    });

    const posts = [{ path: '/', method: 'POST', body: 'x' }] as const;
    closed = 0;
    const careful = await send(40, { ...options, mix: posts }, () => closed > 0);
    t.ok(careful.strictFailures > 0);
    t.equal(careful.standardFailures, careful.strictFailures, 'a POST request is never repeated');
  },
);

t.test("a connection that closes while idle isn't a failure", async (t) => {
  const target = await serve(t, (socket) => {
    socket.write(ok('x'), () => socket.end());
  });
  const report = await send(60, { targets: [target], requestsPerSecond: 300, fresh: 0, connections: 5 });
  t.match(report, { standardFailures: 0 });
});

t.test(
  'failures for both: a wrong status, a wrong body, an incomplete response, no response, a refused connection',
  async (t) => {
    const target = await serve(t, (socket, request) => {
      if (request.startsWith('GET /500')) socket.write('HTTP/1.1 500 No\r\nContent-Length: 0\r\n\r\n');
      else if (request.startsWith('GET /half')) socket.end(ok('0123456789').slice(0, -5));
      else if (!request.startsWith('GET /silent')) socket.write(ok('other'));
    });
    const mix = [
      { path: '/500' },
      { path: '/body', expect: '^right$' },
      { path: '/half' },
      { path: '/silent' },
    ];
    const report = await send(40, { targets: [target], requestsPerSecond: 400, mix, timeoutMs: 300 });
    t.equal(report.strictFailures, report.requests);
    t.equal(report.standardFailures, report.requests);
    const reasons = new Set(report.failures.map(({ path, reason }) => `${path} ${reason}`));
    t.same([...reasons].sort(), [
      '/500 status 500',
      '/body wrong body: "other"',
      '/half closed in the middle of the answer',
      '/silent no answer within 0.3 s',
    ]);
    const refused = await send(5, { targets: ['http://127.0.0.1:1'], requestsPerSecond: 100 });
    t.match(refused.failures[0]?.reason, /ECONNREFUSED/);
    t.equal(refused.standardFailures, refused.requests);
    t.match(
      describeLoad(refused),
      /strict client \d+, standard client \d+\nlatency .*\n {2}\d+ x ECONNREFUSED/s,
    );
  },
);

t.test(
  'requests have their host and headers, browsers keep cookies, and redirects count by location',
  async (t) => {
    const seen = new Set<string>();
    let sessions = 0;
    const target = await serve(t, (socket, request) => {
      seen.add(request.trim().replaceAll('\r\n', '|'));
      const cookies = request.includes('Cookie')
        ? ''
        : `Set-Cookie: id=${++sessions}; Path=/\r\nSet-Cookie: a=b\r\n`;
      socket.write(`HTTP/1.1 302 Found\r\nLocation: /there\r\n${cookies}Content-Length: 0\r\n\r\n`);
    });
    const mix = [
      { host: 'a.example', path: '/', headers: { X: 'y' }, browsers: 2, status: 302, expect: '^/there$' },
    ];
    const report = await send(
      10,
      { targets: [target], requestsPerSecond: 100, mix, fresh: 0 },
      () => seen.size > 2,
    );
    const start = 'GET / HTTP/1.1|Host: a.example|X: y';
    t.match([...seen].sort().slice(0, 3), [start, ...Array(2).fill(/X: y\|Cookie: id=\d+; a=b$/)]);
    t.match(report, {
      strictFailures: 0,
      closedConnections: 0,
      bodies: { '/there': { answers: report.requests } },
    });
  },
);

t.test(
  'with TLS, certificates are verified and recorded, and closed connections are counted',
  { skip: needs('openssl') },
  async (t) => {
    const ca = new TestAuthority(t.testdir());
    ca.issue('shop');
    let answered = 0;
    const files = { cert: ca.text('shop.pem') + ca.text('intermediate.pem'), key: ca.text('shop.key') };
    const server = createHttpsServer(files, (_request, response) => {
      response.setHeader('Connection', ++answered === 1 ? 'close' : 'keep-alive').end();
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    t.teardown(() => new Promise((resolve) => server.close(resolve)));
    const options = (serverName: string): LoadOptions => ({
      targets: [`https://127.0.0.1:${(server.address() as AddressInfo).port}`],
      tls: { serverName, ca: ca.text('root.pem') },
      requestsPerSecond: 20,
      fresh: 0,
      connections: 2,
      opening: 1,
    });
    const report = await send(2, options('shop.example'), () => answered > 1);
    t.match(report, { strictFailures: 0, closedConnections: 1 });
    const { fingerprint256 } = new X509Certificate(files.cert);
    t.same(Object.keys(report.certificates), [fingerprint256.replaceAll(':', '').toLowerCase()]);
    const refused = await send(2, options('other.example'));
    t.match(refused.failures[0]?.reason, 'ERR_TLS_CERT_ALTNAME_INVALID');
  },
);

t.test('with a limit for opening connections, requests wait for a free one', async (t) => {
  const sockets = new Set<Socket>();
  let unanswered = 0;
  let most = 0;
  const target = await serve(t, (socket, _request, number) => {
    sockets.add(socket);
    if (number === 0) most = Math.max(most, ++unanswered);
    setTimeout(() => {
      if (number === 0) unanswered -= 1;
      socket.write(ok('x'));
    }, 20);
  });
  const options = { targets: [target], requestsPerSecond: 400, fresh: 0, connections: 4, opening: 1 };
  t.match(await send(40, options, () => sockets.size >= 4), { strictFailures: 0 });
  t.same({ most, connections: sockets.size }, { most: 1, connections: 4 });
});
