// The typed methods, health and reflection of real controllers, on the leader and through a follower.
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Client, credentials, Metadata, type MethodDefinition, type ServiceDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { controllerChannelOptions } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import { service as health } from 'grpc-health-check';
import t, { type Test } from 'tap';
import type { RunningController } from '../../controller.js';
import { admin, specOf } from '../../controller.test.support.js';
import { startControllers } from '../../controllers.test.support.js';
import { readTyped, startTyped } from './client.test.support.js';

t.setTimeout(300_000);
const skip = needs('etcd');
type Method = MethodDefinition<object, Record<string, unknown>>;

async function connect(
  t: Test,
  { addresses, credentialsFile }: RunningController,
  asAdmin = false,
): Promise<Client> {
  const { caPem, keyPem, certificatePem } = JSON.parse(await readFile(credentialsFile, 'utf8'));
  const pems = (asAdmin ? [caPem, keyPem, certificatePem] : [caPem]).map((pem) => Buffer.from(pem));
  const client = new Client(addresses.grpc, credentials.createSsl(...pems), controllerChannelOptions);
  t.teardown(() => client.close());
  return client;
}

function headers(values: Record<string, string>): Metadata {
  const metadata = new Metadata();
  for (const [key, value] of Object.entries(values)) metadata.set(key, value);
  return metadata;
}

/** The answer of reflection, or the number of its status. */
async function listServices(client: Client, version: string, metadata: Metadata): Promise<unknown> {
  const home = join(createRequire(import.meta.url).resolve('@grpc/reflection'), '../../proto');
  const loaded = loadSync(join(home, `grpc/reflection/${version}/reflection.proto`));
  const service = loaded[`grpc.reflection.${version}.ServerReflection`] as ServiceDefinition;
  const { path, requestSerialize, responseDeserialize } = service['ServerReflectionInfo'] as Method;
  const call = client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, metadata);
  call.end({ listServices: '*' });
  return call.toArray().then(
    ([answer]) => answer.listServicesResponse.service.map(({ name }: { name: string }) => name),
    ({ code }) => code,
  );
}

function askHealth(client: Client, method: 'Check' | 'Watch', service: string) {
  const { path, requestSerialize, responseDeserialize } = health[method] as Method;
  return client
    .makeServerStreamRequest(path, requestSerialize, responseDeserialize, { service })
    .on('error', () => undefined);
}

t.test('a follower serves the typed API like the leader', { skip }, async (t) => {
  const controllers = await startControllers(t, { count: 2 });
  const leader = await controllers.leader();
  const { token } = await leader.parts.apiTokens.create({ name: 'ci', role: 'operator' }, admin);
  const authorization = `Bearer ${token}`;
  for (const [index, controller] of [leader, ...controllers.followers()].entries()) {
    await t.test(controller.config.name ?? '', async (t) => {
      const client = await connect(t, controller);
      const ask = (operation: string, input: unknown, more = {}) =>
        readTyped(startTyped(client, operation, input, headers({ authorization, ...more })));
      const change = { spec: specOf(`page ${index}`), basedOn: index };
      const applied = { outputs: [{ revision: index + 1, changed: true }] };
      t.match(await ask('spec.apply', change, { 'idempotency-key': `key-${index}` }), applied);
      t.match(await ask('spec.apply', change, { 'idempotency-key': `key-${index}` }), applied, 'a retry');
      t.match((await ask('rollout.watch', {})).outputs.at(-1), {
        rollout: { revision: index + 1, status: 'STATUS_SUCCEEDED' },
      });
      t.match((await ask('spec.plan', { spec: 'services: {web: {}}' })).error, {
        code: 'invalid_input',
        violations: [{ field: 'spec', description: /^cluster.yaml:1:\d+: / }],
      });
      t.match((await ask('revision.list', { limit: 0 })).error, { violations: [{ field: 'limit' }] });
      t.match((await ask('user.list', {})).error, { code: 'permission_denied', reason: 'role-insufficient' });
      t.match((await ask('rollout.watch', { revision: 99 })).error, {
        code: 'not_found',
        reason: /rollout|revision/,
      });
      const stranger = await readTyped(startTyped(client, 'node.get', Buffer.of(255), new Metadata()));
      t.match(stranger.error, { code: 'unauthenticated' }, "a stranger's request isn't decoded");
      for (const version of ['v1', 'v1alpha']) {
        const names = (await listServices(client, version, headers({ authorization }))) as string[];
        t.ok(names.includes('shoal.api.v1.Specs') && names.includes('grpc.health.v1.Health'), version);
        t.equal(await listServices(client, version, new Metadata()), 16);
        t.equal(await listServices(client, version, headers({ authorization: `${authorization}x` })), 16);
      }
      for (const service of ['', 'shoal.api.v1.Specs'])
        t.match(await askHealth(client, 'Check', service).toArray(), [{ status: /^SERVING/ }]);
      await t.rejects(askHealth(client, 'Check', 'other').toArray(), { code: 5 });
    });
  }
  const { entries } = await leader.parts.audit.search({ limit: 1000 }, new AbortController().signal);
  t.match(
    entries.filter(({ operation }) => operation === 'spec.apply'),
    Object.assign(
      [
        { actor: 'token:ci', door: 'grpc' },
        { actor: 'token:ci', door: 'grpc' },
      ],
      { length: 2 },
    ),
  );

  await t.test(
    'without a leader, health says so, and administrators can still list the controllers',
    async (t) => {
      const client = await connect(t, controllers.followers()[0] as RunningController, true);
      const statuses: unknown[] = [];
      const watch = askHealth(client, 'Watch', '').on('data', ({ status }) => statuses.push(status));
      await once(watch, 'data');
      await controllers.etcd.members[0]?.kill();
      await leader.stop();
      await until('the new status', () => statuses.length > 1, 60_000);
      watch.cancel();
      t.strictSame(statuses, ['SERVING', 'NOT_SERVING']);
      const { outputs } = await readTyped(startTyped(client, 'controller.list', {}, new Metadata()));
      t.match(outputs, [{ store: 'STORE_ETCD', controllers: [{ name: 'c1' }, { name: 'c2' }] }]);
    },
  );
});
