import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { credentials, Metadata } from '@grpc/grpc-js';
import {
  controllerChannelOptions,
  fromServiceError,
  parseAddress,
  ShoalError,
  type ShoalErrorJson,
  services,
} from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { RunningController } from '../controller.js';
import { admin, apply, fixture, specOf, start } from '../controller.test.support.js';
import { startControllers } from '../controllers.test.support.js';

const paths = { 'spec.restore': '/spec/restore', 'token.create': '/tokens' };
const transports = ['http', 'grpc'] as const;

type Call = (operation: keyof typeof paths, input: object, key?: string) => Promise<Record<string, unknown>>;

/** Connects a pipeline with an API token. */
async function createPipeline(t: Test, { parts }: RunningController) {
  const { token } = await parts.apiTokens.create({ name: 'ci', role: 'admin' }, admin);
  const authority = Buffer.from(parts.cluster.authority.certificatePem);
  const headers = (key?: string) => ({
    authorization: `Bearer ${token}`,
    ...(key === undefined ? {} : { 'Idempotency-Key': key }),
  });
  const http =
    (address: string): Call =>
    async (operation, input, key) => {
      const response = await fetch(`http://${address}/api/v1${paths[operation]}`, {
        method: 'POST',
        headers: { ...headers(key), 'content-type': 'application/json' },
        body: JSON.stringify(input),
      });
      const body = (await response.json()) as { error: ShoalErrorJson };
      if (!response.ok) throw ShoalError.fromJson(body.error);
      return body;
    };
  const grpc = (address: string): Call => {
    const client = new (services().Operations)(
      address,
      credentials.createSsl(authority),
      controllerChannelOptions,
    );
    t.teardown(() => client.close());
    return (operation, input, key) =>
      new Promise((resolve, reject) => {
        const request = { operation, inputJson: Buffer.from(JSON.stringify(input)) };
        client.Call(request, Metadata.fromHttp2Headers(headers(key)), (error, response) =>
          error === null
            ? resolve(JSON.parse(String(response?.outputJson)))
            : reject(fromServiceError(error)),
        );
      });
  };
  return { http, grpc };
}

/** A network path that can lose answers, and then break. */
async function startRelay(t: Test, to: string) {
  const sockets: Socket[] = [];
  let isLosing = false;
  const relay = createServer((near) => {
    const far = connect(parseAddress(to));
    for (const socket of [near, far]) sockets.push(socket.on('error', () => undefined));
    near.pipe(far).on('data', (bytes) => isLosing || near.write(bytes));
  });
  await once(relay.listen(0, '127.20.0.1'), 'listening');
  const cut = (): void => {
    relay.close();
    for (const socket of sockets) socket.destroy();
  };
  t.teardown(cut);
  const loseAnswers = (): void => {
    isLosing = true;
  };
  return { address: `127.20.0.1:${(relay.address() as AddressInfo).port}`, loseAnswers, cut };
}

for (const transport of transports) {
  t.test(`${transport}: a retry after a broken connection commits again only without a key`, async (t) => {
    const controller = await start(t, fixture(t));
    const open = (await createPipeline(t, controller))[transport];
    const latest = () => controller.parts.rollouts.versions.latest;
    await apply(controller, specOf('one'));
    await apply(controller, specOf('two'));
    const restoreTwice = async (key?: string) => {
      const relay = await startRelay(t, controller.addresses[transport]);
      const call = open(relay.address);
      await call('token.create', {});
      relay.loseAnswers();
      const before = latest();
      const broken = t.rejects(call('spec.restore', { revision: 1 }, key));
      await until('the commit', () => latest() > before);
      relay.cut();
      await broken;
      await apply(controller, specOf('colleague'));
      return open(controller.addresses[transport])('spec.restore', { revision: 1 }, key);
    };

    t.match(await restoreTwice('build-17'), { revision: 3, changed: true });
    t.equal(latest(), 4, "the colleague's change stays");
    const entries = await controller.parts.audit.search({});
    t.match(
      entries.entries.filter(({ operation }) => /restore|replay/.test(operation)),
      [
        {
          operation: 'request.replay',
          actor: 'token:ci',
          door: transport,
          input: { operation: 'spec.restore' },
        },
        { operation: 'spec.restore', result: 'ok' },
      ],
    );
    t.equal(entries.entries.filter(({ operation }) => operation === 'spec.restore').length, 1);

    t.match(await restoreTwice(), { revision: 7, changed: true }, "without a key, it undoes the colleague's");
  });
}

t.test('duplicates through both transports, and after a restart, create one token', async (t) => {
  const directory = fixture(t);
  const first = await start(t, directory);
  const pipeline = await createPipeline(t, first);
  const calls = transports.map((transport) => pipeline[transport](first.addresses[transport]));
  const [answer, ...others] = await Promise.all(
    [...calls, ...calls, ...calls].map((call) => call('token.create', { site: 'north' }, 'build-17')),
  );
  t.strictSame(others, Array(5).fill(answer));
  for (const call of calls) {
    await t.rejects(call('token.create', {}, 'build-17'), {
      name: 'ShoalError',
      reason: 'idempotency-key-reused',
    });
    await t.rejects(call('token.create', {}, ''), { name: 'ShoalError', reason: 'idempotency-key-invalid' });
  }
  await first.stop();

  const { addresses, parts } = await start(t, directory);
  t.strictSame(await pipeline.http(addresses.http)('token.create', { site: 'north' }, 'build-17'), answer);
  t.equal((await parts.tokens.list()).length, 1);
  const [stored, ...more] = await parts.store.list('idempotency/');
  t.same(more, []);
  const text = Buffer.from(stored?.value ?? []).toString();
  const decoded = Object.values(JSON.parse(text)).map((value) => Buffer.from(String(value), 'base64'));
  for (const hidden of [answer?.['token'] as string, 'north', 'build-17'])
    t.notOk([stored?.key, text, ...decoded].join().includes(hidden), `the store hides ${hidden.slice(0, 8)}`);
});

t.test('followers pass keys on, and the next leader knows them', { skip: needs('etcd') }, async (t) => {
  const controllers = await startControllers(t, { count: 2 });
  const [former, follower] = [await controllers.leader(), controllers.followers()[0] as RunningController];
  const pipeline = await createPipeline(t, former);
  const createThrough = ({ addresses }: RunningController) =>
    Promise.all(
      transports.map((transport) => pipeline[transport](addresses[transport])('token.create', {}, transport)),
    );
  const answers = await createThrough(follower);
  t.strictSame(await createThrough(former), answers);

  await controllers.changeLeader();
  t.strictSame(await createThrough(follower), answers);
  t.strictSame(await createThrough(former), answers);
  t.equal((await follower.parts.tokens.list()).length, 2);
});
