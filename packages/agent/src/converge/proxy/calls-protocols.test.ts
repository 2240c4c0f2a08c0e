import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { createRequire } from 'node:module';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import * as grpc from '@grpc/grpc-js';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { requestOfLine } from '../../observe/traffic/request-of-line.js';
import { endingServer, testEndings } from '../testing/grpc.test.support.js';
import { Caller, instance, named, port } from './calls.test.support.js';

t.setTimeout(600_000);
const skip = needs('haproxy');

async function exchange(socket: Socket, text = ''): Promise<string> {
  if (text !== '') socket.write(text);
  return String((await once(socket, 'data'))[0]);
}

function open(t: Test, caller: Caller): Socket {
  const socket = connect(caller.address);
  t.teardown(() => socket.destroy());
  return socket;
}

function certificate(t: Test, name: string) {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-calls-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'both.pem');
  const args = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -addext subjectAltName=DNS:${name}`;
  execFileSync('openssl', [...args.split(' '), '-keyout', file, '-out', file], { stdio: 'ignore' });
  return { file, key: readFileSync(file), cert: readFileSync(file) };
}

const codec = [(text: string) => Buffer.from(text), String] as const;
const method = (path: string, isStream: boolean) => ({
  ...{ path, requestStream: isStream, responseStream: isStream },
  ...{ requestSerialize: codec[0], responseSerialize: codec[0] },
  ...{ requestDeserialize: codec[1], responseDeserialize: codec[1] },
});

async function grpcInstance(t: Test, name: string, credentials = grpc.ServerCredentials.createInsecure()) {
  const node = await instance(t);
  const server = new grpc.Server();
  server.addService(
    { ask: method('/t/ask', false), chat: method('/t/chat', true) },
    {
      ask: (_: unknown, answer: grpc.sendUnaryData<string>) => answer(null, name),
      chat: (call: grpc.ServerDuplexStream<string, string>) =>
        call.on('data', (text) => call.write(`${name} ${text}`)).on('end', () => call.end()),
    },
  );
  await new Promise((resolve) => server.bindAsync(`${node.host}:${port}`, credentials, resolve));
  t.teardown(() => server.forceShutdown());
  return node;
}

function grpcClient(t: Test, { address }: Caller) {
  const options = { 'grpc.enable_http_proxy': 0 };
  const client = new grpc.Client(
    `${address.host}:${address.port}`,
    grpc.credentials.createInsecure(),
    options,
  );
  t.teardown(() => client.close());
  const ask = () =>
    new Promise<string>((resolve) =>
      client.makeUnaryRequest('/t/ask', ...codec, '?', (error, text) => resolve(text ?? `${error?.details}`)),
    );
  return { ask, chat: () => client.makeBidiStreamRequest('/t/chat', ...codec) };
}

t.test('gRPC is balanced by call, and a stream outlasts a drain', { skip }, async (t) => {
  const [a, b] = [await grpcInstance(t, 'a'), await grpcInstance(t, 'b')];
  for (const options of [{}, { protocol: 'http' } as const]) {
    const caller = await Caller.start(t, [a.member(), b.member()], options);
    const { ask, chat } = grpcClient(t, caller);
    t.same([await ask(), await ask(), await ask(), await ask()].sort(), ['a', 'a', 'b', 'b']);
    t.match(await caller.lines(4), Array(4).fill({ status: '200', contentType: 'application/grpc' }));
    await caller.follow(a.member());
    const stream = chat();
    stream.write('1');
    t.same(await once(stream, 'data'), ['a 1']);
    await caller.follow(a.member({ drain: 'api' }), b.member());
    t.equal(await ask(), 'b');
    stream.write('2');
    t.same(await once(stream, 'data'), ['a 2']);
    stream.end();
    t.match(await once(stream, 'status'), [{ code: grpc.status.OK }]);
  }
});

t.test('a gRPC call whose instance closes runs once, and is logged', { skip }, async (t) => {
  let [calls, sockets] = [0, [] as Socket[]];
  const server = createHttp2Server().on('connection', (socket: Socket) => sockets.push(socket));
  server.on('stream', (stream) => {
    calls += 1;
    stream.on('error', () => {});
    for (const socket of sockets.splice(0)) socket.destroy();
  });
  const caller = await Caller.start(t, [(await instance(t, server)).member()]);
  t.match(await grpcClient(t, caller).ask(), '502');
  t.equal(calls, 1);
  t.match(await caller.lines(1), [{ status: '502', path: /\/t\/ask$/ }]);
});

t.test('the log shows how a gRPC call ends', { skip }, async (t) => {
  const caller = await Caller.start(t, [(await instance(t, endingServer())).member()]);
  const logged = async () =>
    (await caller.lines(1)).flatMap(
      (line) => requestOfLine('json', JSON.stringify(line), { status: 'status' }, 0) ?? [],
    );
  await testEndings(t, `http://${caller.address.host}:${caller.address.port}`, logged);
});

t.test('WebSockets work, and outlast a drain', { skip }, async (t) => {
  const { WebSocket, WebSocketServer } = createRequire(import.meta.url)('ws');
  const server = createHttpServer();
  new WebSocketServer({ server }).on('connection', (socket: typeof WebSocket) =>
    socket.on('message', (text: Buffer) => socket.send(`echo ${text}`)),
  );
  const [a, b] = [await instance(t, server), await instance(t, named('b'))];
  const caller = await Caller.start(t, [a.member()]);
  const socket = new WebSocket(`ws://${caller.address.host}:${caller.address.port}/chat`);
  await once(socket, 'open');
  await caller.follow(b.member());
  socket.send('hello');
  t.equal(String((await once(socket, 'message'))[0]), 'echo hello');
  socket.close();
  t.match(await caller.lines(1), [{ status: '101', path: '/chat' }]);
});

t.test('Redis is passed through', { skip: needs('haproxy', 'redis-server') }, async (t) => {
  const node = await instance(t);
  const redis = spawn('redis-server', [
    '--bind',
    node.host,
    '--port',
    `${port}`,
    '--save',
    '',
    '--protected-mode',
    'no',
  ]);
  t.teardown(() => redis.kill());
  let output = '';
  redis.stdout.on('data', (text) => (output += text));
  await until('Redis', () => output.includes('Ready to accept'));
  for (const options of [{}, { protocol: 'tcp' } as const]) {
    const caller = await Caller.start(t, [node.member()], options);
    const [binary, inline] = [open(t, caller), open(t, caller)];
    t.equal(await exchange(binary, '*1\r\n$4\r\nPING\r\n'), '+PONG\r\n');
    t.equal(await exchange(inline, 'GET /key\r\n'), '$-1\r\n', 'also a command that looks like HTTP/0.9');
    const usage = await caller.proxies.usage('api', [caller.name], [`${node.host}:${port}`]);
    t.equal(usage?.idleConnections, undefined, "a drain can't know whether they are idle");
    binary.end();
    const [line = {}] = await caller.lines(1);
    t.match(line, { service: 'api', upstream: `${node.host}:${port}`, bytes: '7', duration: /^\d{1,5}e-3$/ });
    t.notOk('status' in line);
  }
});

t.test('a silent client hears a server that speaks first, unless that speaks HTTP', { skip }, async (t) => {
  const smtp = createServer((socket) => socket.on('data', () => socket.end('221 bye')).write('220 ready'));
  const socket = open(t, await Caller.start(t, [(await instance(t, smtp)).member()]));
  t.same([await exchange(socket), await exchange(socket, 'QUIT\r\n')], ['220 ready', '221 bye']);

  const members = [(await instance(t, named('a'))).member(), (await instance(t, named('b'))).member()];
  const early = open(t, await Caller.start(t, members, { speaksHttp: true }));
  await pause(1000);
  const get = async () => (await exchange(early, 'GET / HTTP/1.1\r\nHost: x\r\n\r\n')).at(-1);
  t.same([await get(), await get()].sort(), ['a', 'b']);
});

t.test('TLS is verified, or passed through', { skip: needs('haproxy', 'openssl') }, async (t) => {
  const [own, other] = [certificate(t, 'api.example'), certificate(t, 'api.example')];
  const server = createHttpsServer(own, ({ headers }, response) => response.end(headers.host));
  const members = [(await instance(t, server)).member()];
  const tls = { serverName: 'api.example', ca: own.file };
  t.equal(await (await Caller.start(t, members, { tls })).call(), '200 api.example');

  const pair = [{ private_key: own.key, cert_chain: own.cert }];
  const secure = await grpcInstance(t, 'a', grpc.ServerCredentials.createSsl(null, pair));
  t.equal(await grpcClient(t, await Caller.start(t, [secure.member()], { tls })).ask(), 'a');

  for (const wrong of [{ ca: other.file }, { serverName: 'db.example' }]) {
    const caller = await Caller.start(t, members, { tls: { ...tls, ...wrong } });
    t.match(await caller.call(), /^503 no instance of api accepts a connection with a valid certificate for/);
    t.match(await until('a warning', () => caller.proxies.problemOf(caller.name)), 'TLS handshake');
  }
  const plain = await Caller.start(t, members, { speaksHttp: true });
  const socket = connectTls({ ...plain.address, servername: 'api.example', ca: own.cert });
  t.match(await exchange(socket, 'GET / HTTP/1.1\r\nHost: end-to-end\r\n\r\n'), /end-to-end$/);
  socket.destroy();
  const missing = plain.link({ tls: { ...tls, ca: '/no/such/ca.pem' } });
  await t.rejects(plain.proxies.add(plain.name, [missing], []), { message: /\/no\/such\/ca.pem/ });
});
