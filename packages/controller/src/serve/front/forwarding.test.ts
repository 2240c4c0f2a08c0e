import { randomBytes, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { get } from 'node:http';
import type { Writable } from 'node:stream';
import { buffer, json } from 'node:stream/consumers';
import { Metadata } from '@grpc/grpc-js';
import { fromServiceError, type OperationsHandlers, ShoalError, services } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { keepCredentialsFile } from '../../records/cluster/credentials-file.js';
import { readMetricsToken } from '../api/metrics-token.js';
import { unary } from '../link/grpc-server.js';
import type { OperationsCall } from '../operations/grpc-handlers.js';
import { withClient } from './forwarded-client.js';
import {
  authority,
  call,
  clientOf,
  clusterId,
  startFronts,
  startingFront,
  type TestFront,
} from './front.test.support.js';

t.setTimeout(300_000);
const operator = (generation = 0) =>
  authority.issueOperator({ clusterId, name: 'admin', role: 'admin', generation, days: 1 });
const ask = async ({ url }: TestFront, method = 'GET', path = '/api/v1/x') =>
  (await fetch(`${url}${path}`, { method, ...(method === 'POST' && { body: 'body' }) })).json();

function serveGrpc(
  front: TestFront,
  answer: (call: OperationsCall) => unknown,
  Watch: OperationsHandlers['Watch'] = () => undefined,
) {
  const Call: OperationsHandlers['Call'] = unary(async (call) => ({
    outputJson: Buffer.from(JSON.stringify(await answer(call))),
  }));
  return front.grpc.attach([{ definition: services().Operations.service, handlers: { Call, Watch } }]);
}

/** Records the requests to both ports, and answers them with `answer`; without one, never. */
function lead(front: TestFront, answer?: string): string[] {
  const seen: string[] = [];
  serveGrpc(front, ({ request }) => seen.push(request.operation) && (answer ?? new Promise(() => undefined)));
  front.http.attach(async (request, response) => {
    seen.push(`${request.method} ${await buffer(request)}`.trim());
    if (answer !== undefined) response.end(JSON.stringify(answer));
  });
  return seen;
}

t.test("the leader sees the client's address, host and credential", async (t) => {
  const { a, b } = await startFronts(t);
  a.http.attach(({ socket, headers }, response) => {
    response
      .writeHead(418, { 'set-cookie': ['a=1', 'b=2'] })
      .end(JSON.stringify({ from: socket.remoteAddress, ...headers }));
  });
  const headers = { host: 'shoal.example', cookie: 'c=3', 'x-forwarded-for': '192.0.2.1' };
  const [response] = await once(
    get(`${b.url}/api/v1/x`, { headers, localAddress: '127.20.0.77' }),
    'response',
  );
  t.same([response.statusCode, response.headers['set-cookie']], [418, ['a=1', 'b=2']]);
  t.has(await json(response), { from: '127.20.0.77', ...headers });

  serveGrpc(a, (call) => [
    call.getHost(),
    call.metadata.get('authorization'),
    call.getAuthContext().sslPeerCertificate?.raw.toString('hex'),
  ]);
  const identity = await operator();
  const token = new Metadata();
  token.set('authorization', 'Bearer x');
  t.same(await call(clientOf(t, b, identity), 'spec.apply'), [
    b.addresses.grpc,
    [],
    new X509Certificate(identity.certificatePem).raw.toString('hex'),
  ]);
  t.same(await call(clientOf(t, b), 'node.list', token), [b.addresses.grpc, ['Bearer x'], null]);
  const error = new ShoalError('etcd-no-quorum', 'No quorum', { hint: 'Start etcd.' });
  serveGrpc(a, () => Promise.reject(error));
  t.same(await call(clientOf(t, b), 'spec.apply'), error.toJSON(), "and the client gets the leader's error");
});

t.test('only controllers in the roster can speak for a client', async (t) => {
  const { a, b, members } = await startFronts(t, 0);
  const seen = lead(a, 'a');
  const controller = { clusterId, name: 'b', days: 1, now: Date.now() };
  const callers = [
    undefined,
    await operator(),
    await authority.issueServer({ hosts: ['b'], days: 1 }),
    await authority.issueController({ ...controller, name: 'd' }),
    await authority.issueController({ ...controller, clusterId: 'other' }),
  ];
  for (const identity of callers) {
    const claim = withClient(new Metadata(), { peer: '192.0.2.1:1' });
    t.match(await call(clientOf(t, a, identity), 'node.list', claim), { reason: 'controllers-only' });
  }
  t.equal(await ask(b), 'a');
  members.splice(1, 1);
  t.match(await ask(b, 'POST'), { error: { message: "isn't one of this cluster's controllers" } });
  await t.rejects(async () => b.peers?.call('a', 'peers.name', null), {
    name: 'ShoalError',
    reason: 'controllers-only',
  });
  t.same(seen, ['GET'], 'a removed controller is refused on its open connection');
});

t.test('large bodies arrive whole, and so does a refusal that reads none of it', async (t) => {
  const { a, b } = await startFronts(t);
  const post = (body: Buffer) => fetch(`${b.url}/api/v1/x`, { method: 'POST', body });
  const body = randomBytes(17 << 20);
  a.http.attach(async (request, response) => response.end(await buffer(request)));
  t.ok(body.equals(Buffer.from(await (await post(body)).arrayBuffer())));
  a.http.attach((_, response) => response.writeHead(413).end('too large'));
  for (const size of [1, 100_000, 5 << 20])
    t.equal(await (await post(body.subarray(0, size))).text(), 'too large');
});

t.test('a client that reads nothing stops the source, and one that leaves ends it', async (t) => {
  const { a, b } = await startFronts(t);
  const chunk = Buffer.alloc(65_536);
  let [written, before, open] = [0, -1, 0];
  const flood = (stream: Writable, item: unknown): void => {
    open += 1;
    const fill = () => {
      do written += chunk.length;
      while (stream.write(item));
    };
    stream.on('drain', fill).on('close', () => (open -= 1));
    fill();
  };
  a.http.attach((_, response) => flood(response, chunk));
  serveGrpc(
    a,
    () => null,
    (call) => flood(call, { outputJson: chunk }),
  );
  const [response] = await once(get(`${b.url}/api/v1/x`), 'response');
  const watch = clientOf(t, b)
    .Watch({ operation: 'log.watch' })
    .on('error', () => undefined);
  await once(watch, 'readable');
  const hasStopped = () => {
    const isSame = written === before;
    before = written;
    return open === 2 && isSame;
  };
  await until('both sources to stop', hasStopped, { intervalMs: 500 });
  t.ok(written < 50e6, `${written} bytes are buffered`);
  response.destroy();
  watch.cancel();
  await until('both sources to end', () => open === 0);
});

t.test(
  'when a frozen leader is replaced, reads are repeated, and changes only if they were never sent',
  async (t) => {
    const { a, b, c, elect } = await startFronts(t);
    const [atOld, atNew] = [lead(a), lead(c, 'c')];
    const client = clientOf(t, b);
    const sent = [ask(b), call(client, 'spec.plan'), ask(b, 'POST'), call(client, 'spec.apply')];
    await until('the leader to have them', () => atOld.length === 4);
    a.freeze();
    const later = [ask(b, 'POST'), call(client, 'secret.set')];
    t.equal((await fetch(`${b.url}/readyz`)).status, 503);
    elect(() => 'c');
    const unknown = { reason: 'change-outcome-unknown' };
    t.has(await Promise.all([...sent, ...later]), ['c', 'c', { error: unknown }, unknown, 'c', 'c']);
    t.same(atNew.sort(), ['GET', 'POST body', 'secret.set', 'spec.plan']);
  },
);

t.test('a frozen leader without a successor leaves nothing hanging', async (t) => {
  const { a, b } = await startFronts(t, 0);
  a.http.attach((_, response) => response.write('first'));
  serveGrpc(
    a,
    () => null,
    (call) => call.write({}),
  );
  const stream = await fetch(`${b.url}/api/v1/x`);
  const watch = clientOf(t, b).Watch({ operation: 'log.watch' });
  await once(watch, 'data');
  a.freeze();
  const [[error]] = await Promise.all([once(watch, 'error'), t.rejects(stream.text())]);
  t.equal(fromServiceError(error).reason, 'leader-changed');
  t.match(await ask(b, 'POST'), { error: { reason: 'leader-unavailable', message: "a can't be reached" } });
});

t.test('requests wait for an election, and end when the leader detaches', async (t) => {
  const { a, b, elect } = await startFronts(t);
  elect(() => undefined);
  const waiting = [a, b].flatMap((front) => [ask(front, 'POST'), call(clientOf(t, front), 'spec.apply')]);
  t.same(await ask(b, 'GET', '/healthz'), { status: 'ok' });
  elect(() => 'a');
  t.match(await ask(b, 'GET', '/readyz'), { error: { message: "a isn't ready" } });
  const seen = lead(a, 'a');
  t.same(await Promise.all(waiting), ['a', 'a', 'a', 'a']);
  t.same(
    [await ask(a, 'GET', '/readyz'), await ask(b, 'GET', '/readyz')],
    [{ status: 'leader' }, { status: 'follower' }],
  );

  const detach = serveGrpc(
    a,
    () => new Promise(() => seen.push('change')),
    () => seen.push('watch'),
  );
  const change = call(clientOf(t, b), 'spec.apply');
  const ended = once(clientOf(t, a).Watch({ operation: 'log.watch' }).resume(), 'error');
  const detachHttp = a.http.attach(() => seen.push('post'));
  const posts = Promise.all([ask(a, 'POST'), ask(b, 'POST')]);
  await until('all to arrive', () => seen.length === 8);
  await Promise.all([detach(), detachHttp()]);
  for (const answer of await posts) t.match(answer, { error: { reason: 'change-outcome-unknown' } });
  t.match(await change, { reason: 'change-outcome-unknown' });
  t.equal(fromServiceError((await ended)[0]).reason, 'leader-changed');
  t.same(await ask(b, 'GET', '/readyz'), { status: 'waiting' }, 'balancers keep it during an election');
});

t.test('without a leader, errors name the cause, and administrators can list the controllers', async (t) => {
  const { b, elect, dataDir } = await startFronts(t, 200);
  elect((name) => (name === 'a' ? 'b' : 'a'));
  const refused = { reason: 'leader-unavailable', message: "a isn't ready to lead" };
  t.match([await ask(b), await call(clientOf(t, b), 'node.list')], [{ error: refused }, refused], 'no loop');
  elect(() => undefined, new ShoalError('etcd-no-quorum', 'etcd has no quorum', { hint: 'Start it.' }));
  t.match(await ask(b), { error: { message: /have no leader.*etcd has no quorum/, hint: 'Start it.' } });

  Object.assign(b.follower, { list: () => 'own list' });
  await keepCredentialsFile({
    dataDir,
    server: '',
    generation: 2,
    clusterId,
    authority,
    ttlMs: 60_000,
    now: Date.now(),
  });
  t.equal(await call(clientOf(t, b, await operator(2)), 'controller.list'), 'own list');
  for (const identity of [undefined, await operator(1)])
    t.match(await call(clientOf(t, b, identity), 'controller.list'), { reason: 'leader-unavailable' });
});

t.test(
  'a follower reports its own metrics, to its token and to callers that the leader accepts',
  async (t) => {
    const { a, b, dataDir } = await startFronts(t);
    b.follower.metrics = {
      contentType: 'text/plain; version=0.0.4; charset=utf-8',
      metrics: async () => 'of b',
    };
    a.http.attach(({ headers }, response) =>
      response.writeHead(headers.authorization === 'Bearer api' ? 200 : 401).end('of a'),
    );
    const read = (token: string) =>
      fetch(`${b.url}/metrics`, { headers: { authorization: `Bearer ${token}` } });
    for (const token of [await readMetricsToken(dataDir), 'api'])
      t.equal(await (await read(token)).text(), 'of b');
    t.equal((await read('wrong')).status, 401);
  },
);

t.test("a follower forwards requests for the nodes' metrics, with the address that was asked", async (t) => {
  const { a, b } = await startFronts(t);
  a.http.attach(({ headers, url }, response) => response.end(`http://${headers.host}${url}`));
  for (const url of [`${b.url}/metrics/targets`, `${b.url}/metrics/nodes/web1`])
    t.equal(await (await fetch(url)).text(), url);
});

t.test("balancers drop a leader that can't use etcd, but keep the followers that reach it", async (t) => {
  const { a, b, elect } = await startFronts(t);
  lead(a, 'a');
  elect(() => 'a', new ShoalError('etcd-no-quorum', 'etcd has no quorum'));
  t.match(await ask(a, 'GET', '/readyz'), { error: { message: 'etcd has no quorum' } });
  t.same(await ask(b, 'GET', '/readyz'), { status: 'follower' });
});

t.test('a call reaches the named controller, even if one of its addresses leads to another', async (t) => {
  const { a, b, c, members } = await startFronts(t);
  members[0]?.grpc.unshift(c.addresses.grpc);
  const remove = a.peers?.handle('echo', async (input, { from }) => [input, from]);
  t.same(await b.peers?.call('a', 'echo', 'ü'), ['ü', 'b']);
  remove?.();
  await t.rejects(async () => b.peers?.call('a', 'echo', null), {
    name: 'ShoalError',
    reason: 'operation-unknown',
  });
});

t.test('a controller that is starting serves the console, and nothing else', async (t) => {
  const url = await startingFront(t);
  // The console needn't be built.
  t.match(await (await fetch(`${url}/services/web`)).text(), /<!doctype html>|console-not-installed/i);
  for (const path of ['/api/v1/session', '/metrics', '/healthz'])
    t.match(await (await fetch(url + path)).json(), { error: { message: /still starting/ } }, path);
});
