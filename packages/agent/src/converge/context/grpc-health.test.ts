import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server as NetServer } from 'node:net';
import { Server, ServerCredentials, type sendUnaryData, status } from '@grpc/grpc-js';
import { gateRules } from '@shoal/common';
import t, { type Test } from 'tap';
import { judgeRehearsal } from '../rehearsal/compare.js';
import { send } from '../rehearsal/send.js';
import { grpcHealthPath } from './grpc-health.js';
import { probeHealth } from './health.js';

type Check = (answer: sendUnaryData<Buffer>) => void;

const says =
  (serving: number): Check =>
  (answer) =>
    answer(null, Buffer.from([8, serving]));
const fails =
  (code: status): Check =>
  (answer) =>
    answer({ code });
const hangs: Check = () => {};
const [serving, notServing] = [says(1), says(2)];

/** A server with a method that changes something. Without `check`, it has no health service. */
async function grpcServer(t: Test, check?: Check): Promise<string> {
  const server = new Server();
  const same = (message: Buffer) => message;
  if (check)
    server.register(
      grpcHealthPath,
      (_: unknown, answer: sendUnaryData<Buffer>) => check(answer),
      same,
      same,
      'unary',
    );
  server.register('/shop.Cart/Empty', () => t.fail('a method was called'), same, same, 'unary');
  t.teardown(() => server.forceShutdown());
  return new Promise((resolve) =>
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (_, port) =>
      resolve(`127.0.0.1:${port}`),
    ),
  );
}

async function listen(t: Test, server: NetServer): Promise<string> {
  t.teardown(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

t.test('a port that greets with HTTP/2 is only unhealthy if it says so, or is silent', async (t) => {
  const cases = [
    [serving, true, 'SERVING'],
    [notServing, false, 'NOT_SERVING'],
    [undefined, true, 'UNIMPLEMENTED'],
    [fails(status.UNAUTHENTICATED), true, 'UNAUTHENTICATED'],
    [fails(status.UNKNOWN), true, 'UNKNOWN'],
    [hangs, false, 'no answer within 500 ms'],
  ] as const;
  for (const [check, healthy, text] of cases) {
    const address = await grpcServer(t, check);
    const timeoutMs = check === hangs ? 500 : 30_000;
    t.strictSame(await probeHealth({ url: `tcp://${address}`, timeoutMs }), {
      healthy,
      detail: `${address}: gRPC health check: ${text}`,
    });
  }
});

t.test('as a health path, the check must answer SERVING', async (t) => {
  for (const check of [serving, notServing, undefined]) {
    const url = `http://${await grpcServer(t, check)}${grpcHealthPath}`;
    t.has(await probeHealth({ url, timeoutMs: 30_000 }), { healthy: check === serving });
  }
});

t.test('other ports are sent nothing', async (t) => {
  for (const greeting of ['', '220 ready\r\n']) {
    const server = createServer((socket) => {
      socket.on('error', () => {}).on('data', () => t.fail('it got data'));
      socket.write(greeting);
    });
    const address = await listen(t, server);
    t.strictSame(await probeHealth({ url: `tcp://${address}`, timeoutMs: 30_000 }), {
      healthy: true,
      detail: `${address}: accepts connections`,
    });
  }
});

async function rehearse(oldAddress: string, newAddress: string): Promise<string | undefined> {
  const question = { origin: `http://${newAddress}`, host: '', path: '/shop.Cart/Empty' };
  const before = await send({ ...question, origin: `http://${oldAddress}` });
  const after = await send(question, before);
  const compared = { question, before: { ...before, ms: 30_000 }, after, isPending: false };
  const { problem, found, gap } = judgeRehearsal([compared], gateRules({ changedAnswers: 'stop' }));
  return problem ? `fail: ${problem.message}` : (found ?? gap);
}

t.test('a gRPC service is rehearsed with its health check', async (t) => {
  const old = await grpcServer(t, serving);
  t.equal(await rehearse(old, old), 'gRPC health check SERVING');
  t.match(
    await rehearse(old, await grpcServer(t, fails(status.INTERNAL))),
    /^fail: .*with INTERNAL, SERVING before/,
  );
  for (const check of [undefined, fails(status.UNAUTHENTICATED)])
    t.match(
      await rehearse(old, await grpcServer(t, check)),
      /^no rehearsed request was served \(gRPC health check UN/,
    );
});

t.test('a release that no longer speaks the protocol of its clients fails', async (t) => {
  const http = await listen(
    t,
    createHttpServer((_, response) => response.end()),
  );
  t.match(await rehearse(http, await grpcServer(t, serving)), /^fail: .*GET .* got no answer/);
});
