import { credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import {
  compileSchema,
  createLogger,
  fromServiceError,
  services as protoServices,
  type Role,
  ShoalError,
} from '@shoal/common';
import t, { type Test } from 'tap';
import { operations } from '../../features.js';
import type { AnyOperation } from '../../records/feature/rows.js';
import { createFakeApi, type FakeApi } from '../api/fake-api.test.support.js';
import { operationSchemas, viewSchemas } from './generated/schemas.js';
import { createOperationsHandlers } from './grpc-handlers.js';
import { openApiDocument } from './openapi.js';
import { changes } from './table.js';

const roles: readonly Role[] = ['viewer', 'operator', 'admin'];

/** A valid input for each operation; the others need none. */
const inputs: Readonly<Record<string, Record<string, unknown>>> = {
  'license.preview': { text: 'eyJhbGciOiJFZERTQSJ9.e30.AA' },
  'license.install': { text: 'eyJhbGciOiJFZERTQSJ9.e30.AA' },
  'license.remove': { id: 'lic-1' },
  'token.create': { ttl: '2h', uses: 3 },
  'token.revoke': { id: 't1' },
  'api-token.create': { name: 'ci', role: 'viewer' },
  'api-token.rotate': { name: 'ci', grace: '1d' },
  'api-token.resume': { name: 'ci' },
  'api-token.revoke': { name: 'ci' },
  'git.scan': { url: 'git@git.example:ops/cluster.git' },
  'git.approve': { commit: '1234567' },
  'node.get': { name: 'web1' },
  'node.balancers': { name: 'web1' },
  'node.check-drain': { name: 'web1' },
  'node.drain': { name: 'web1', service: 'web' },
  'node.approve-move': { name: 'web1', site: 'paris' },
  'node.readmit': { names: ['web1'] },
  'node.retry': { name: 'web1' },
  'node.undrain': { name: 'web1' },
  'node.rename': { name: 'web1', newName: 'web2' },
  'node.readdress': { name: 'web1', address: 'auto' },
  'node.check-removal': { name: 'web1' },
  'controller.remove': { name: 'c2' },
  'node.remove': { name: 'web1', keepGossipKey: true },
  'gossip-key.rotate': { ignore: ['web1'] },
  'gossip-key.ignore': { nodes: ['web1'] },
  'gossip-key.use': { fingerprint: 'beef1234' },
  'gossip-key.remove': { fingerprint: 'beef1234', ignore: ['web1', 'web2'] },
  'account.cli-login.get': { code: 'BCDF-GHJK' },
  'account.cli-login.approve': { code: 'BCDF-GHJK' },
  'account.cli-login.deny': { code: 'BCDF-GHJK' },
  'member.list': { node: 'web1' },
  'route.list': { service: 'web' },
  'route.test': { url: 'http://shop.example/' },
  'ban.list': { network: '192.0.2.7' },
  'consumer.list': { search: 'partner' },
  'consumer.create': { names: ['partner'] },
  'consumer.rotate': { name: 'partner' },
  'consumer.revoke': { name: 'partner' },
  'alert.silence': { node: 'n1', reason: 'Work' },
  'alert.unsilence': { id: '3f9a0c51d2' },
  'ban.add': { networks: ['192.0.2.7'] },
  'ban.remove': { networks: ['192.0.2.7'] },
  'drift.list': { node: 'web1' },
  'adoption.plan': { node: 'web1' },
  'adoption.apply': { node: 'web1', specHash: 'ab' },
  'drift.repair': { node: 'web1', service: 'web' },
  'spec.preview': { spec: 'services: {}' },
  'spec.plan': { spec: 'services: {}', onNodes: true },
  'spec.apply': { spec: 'services: {}', reason: 'why', basedOn: 2, strategy: 'canary' },
  'backup.confirm': { sha256: '0'.repeat(64) },
  'account.factor.add': { password: 'hunter2hunter2', kind: 'app' },
  'certificate.order': { name: 'shop', hosts: ['shop.example'], eabKeyId: 'k1', eabKey: 'hunter2hunter2' },
  'certificate.watch-order': { name: 'shop' },
  'addition.read-list': { content: btoa('ops@web-4') },
  'addition.create': { hosts: [{ host: 'web-4' }] },
  'addition.get': { id: 1 },
  'addition.output': { id: 1, name: 'web-4' },
  'addition.check': { id: 1, sudoPassword: 'hunter2hunter2' },
  'addition.install': { id: 1, sudoPassword: 'hunter2hunter2' },
  'addition.cancel': { id: 1 },
  'account.factor.remove': { password: 'hunter2hunter2', id: 'f1' },
  'account.factor.renew-codes': { password: 'hunter2hunter2' },
  'user.reset-second-factor': { name: 'ben' },
  'secret.set': { name: 'backend-key', value: 'hunter2hunter2' },
  'secret.remove': { name: 'backend-key', force: true },
  'setting.get': { name: 'backup' },
  'setting.set': { name: 'backup', settings: { keep: 3 } },
  'key.get': { name: 'login' },
  'key.rotate': { name: 'login', now: true },
  'key.remove': { name: 'login' },
  'certificate.get': { name: 'shop' },
  'certificate.add': { name: 'shop', files: [{ name: 'shop.p12', content: 'MA==' }], password: 'hunter2' },
  'certificate.issue': { name: 'shop', hosts: ['shop.example'], days: 7 },
  'certificate.renew': { name: 'shop', previous: true },
  'certificate.remove': { name: 'shop', force: true },
  'spec.edit': { edits: [{ op: 'set', path: ['services', 'web', 'nodes'], value: ['a'] }], basedOn: 2 },
  'spec.restore': { revision: 1, reason: 'why', basedOn: 2, strategy: 'one-by-one' },
  'upload.write': { service: 'web', sha256: 'a'.repeat(64), bytes: 1 },
  'upload.add': { service: 'web', sha256: 'a'.repeat(64), bytes: 1, name: 'web' },
  'upload.remove': { service: 'web', sha256: 'a'.repeat(64) },
  'setting.enable-defaults': { names: ['apply.unconfirmed'] },
  'release.list': { service: 'web' },
  'release.deploy': { service: 'web', upload: 'web' },
  'release.plan': { service: 'web' },
  'release.restore': { service: 'web' },
  'service.scale': { name: 'web', count: 3 },
  'rollout.abort': { revision: 2, keep: true },
  'host.requirements': { hosts: [{ name: 'web9' }] },
  'host.probe': { probes: [] },
  'blueprint.get': { name: 'web@1.0.0' },
  'blueprint.add': { files: { 'blueprint.yaml': 'name: web' }, file: 'web' },
  'blueprint.remove': { name: 'web@1.0.0' },
  'package.get': { format: 'deb', architecture: 'amd64', system: 'debian-12' },
  'package.download': { sha256: '0'.repeat(64) },
  'upgrade.write': { name: 'shoal.deb', bytes: 1, signature: '{}' },
  'upgrade.add': { packages: [{ name: 'shoal.deb', bytes: 1, signature: '{}' }] },
  'upgrade.start': { version: '1.2.0', batch: '25%', timeoutSeconds: 60 },
  'user.add': { name: 'bo', role: 'viewer' },
  'user.set-role': { name: 'bo', role: 'operator', scope: { sites: ['berlin'] } },
  'user.reset-password': { name: 'bo' },
  'user.disable': { name: 'bo' },
  'user.enable': { name: 'bo' },
  'user.remove': { name: 'bo' },
  'account.change-password': { currentPassword: 'old', newPassword: 'new' },
  'revision.list': { limit: 5 },
  'revision.diff': { from: 1, to: 2 },
  'log.search': { node: 'web1', grep: 'a.*b', since: 1, until: 2, limit: 10 },
  'log.histogram': { search: 'status=5*', points: 10 },
  'log.watch': { backlog: 1 },
  'traffic.query': { by: 'route', service: 'web', since: 1, until: 2, points: 10, limit: 5 },
  'service.get': { name: 'web' },
  'service.report': { name: 'web', report: 'lag' },
  'service.control': { name: 'web', command: 'restart' },
  'service.run': { name: 'web', action: 'backup' },
  'service.stream': { name: 'web', action: 'export', node: 'web1', stream: 'a' },
  'service.files': { name: 'web' },
  'service.leftovers': { name: 'web' },
  'service.purge': { name: 'web', node: 'web1', leftovers: ['/srv/web'] },
  'task.runs': { service: 'web' },
  'task.get': { service: 'web', id: '0123456789ab' },
  'task.run': { service: 'web', task: 'clean' },
  'task.stream': { service: 'web', id: '0123456789ab', stream: 'a' },
  'task.resolve': { service: 'web', id: '0123456789ab', result: 'failed' },
  'stat.query': { metrics: ['cpu.used', 'load.1m'], since: 1, until: 2, points: 10 },
};

/** Operations whose part writes the audit record in the transaction of the change. */
const auditedByPart: readonly string[] = [
  'spec.apply',
  'spec.restore',
  'service.scale',
  'release.deploy',
  'release.restore',
  'release.update',
  'upload.write',
  'upgrade.write',
  'setting.set',
  'license.install',
  'license.remove',
  'rollout.pause',
  'rollout.resume',
  'rollout.promote',
  'rollout.retry',
  'rollout.abort',
];

/** The output (of a stream, the first one), or the code of the error. */
type Answer = { readonly output: unknown } | { readonly code: string };

type Transport = (row: AnyOperation, role: Role | undefined) => Promise<Answer>;

async function httpTransport(api: FakeApi): Promise<Transport> {
  return async (row, role) => {
    const cookie = role === undefined ? undefined : await api.cookieOf(role);
    const input = { ...inputs[row.name] };
    const path = row.http.path.replaceAll(/:(\w+)/g, (_, key: string) => {
      const value = String(input[key]);
      delete input[key];
      return value;
    });
    const query = new URLSearchParams(
      Object.entries(input).flatMap(([key, value]) =>
        [value].flat().map((item): [string, string] => [key, String(item)]),
      ),
    );
    const isGet = row.http.method === 'GET';
    const response = await api.request(`/api/v1${path}${isGet ? `?${query}` : ''}`, {
      method: row.http.method,
      ...(cookie === undefined ? {} : { cookie }),
      ...(isGet ? {} : { body: input }),
    });
    if (!response.ok) return { code: ((await response.json()) as { error: { code: string } }).error.code };
    if (!row.stream) return { output: await response.json() };
    let text = '';
    for await (const chunk of response.body ?? []) {
      text += Buffer.from(chunk).toString();
      const [, data] = /^data: (.*)$/m.exec(text) ?? [];
      if (data !== undefined) return { output: JSON.parse(data) };
    }
    return { code: 'ended' };
  };
}

async function grpcTransport(test: Test, api: FakeApi): Promise<Transport> {
  const server = new Server();
  const identify = async (call: { metadata: { get(key: string): unknown[] } }) => {
    const [role] = call.metadata.get('role');
    if (role === undefined) throw new ShoalError('unauthenticated', 'no client certificate');
    return { name: `${String(role)}-user`, role: role as Role, door: 'grpc' } as const;
  };
  const handlers = createOperationsHandlers({ dispatcher: api.dispatcher, identify });
  server.addService(protoServices().Operations.service, handlers);
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.30.1.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const client = new (protoServices().Operations)(`127.30.1.1:${port}`, credentials.createInsecure());
  test.teardown(() => {
    client.close();
    server.forceShutdown();
  });
  const { Metadata } = await import('@grpc/grpc-js');
  return (row, role) => {
    const metadata = new Metadata();
    if (role !== undefined) metadata.set('role', role);
    const request = { operation: row.name, inputJson: Buffer.from(JSON.stringify(inputs[row.name] ?? {})) };
    return new Promise((resolve) => {
      const failed = (error: unknown) => resolve({ code: fromServiceError(error).code });
      if (!row.stream) {
        client.Call(request, metadata, (error, response) =>
          error === null && response !== undefined
            ? resolve({ output: JSON.parse(response.outputJson.toString()) })
            : failed(error),
        );
        return;
      }
      const call = client.Watch(request, metadata);
      call.on('error', failed);
      call.once('data', (response: { outputJson: Buffer }) => {
        resolve({ output: JSON.parse(response.outputJson.toString()) });
        call.cancel();
      });
    });
  };
}

function outputErrors(row: AnyOperation, output: unknown): readonly unknown[] {
  const schema = operationSchemas[row.name].output;
  const local = JSON.parse(
    JSON.stringify({ ...schema, $defs: viewSchemas }).replaceAll('#/components/schemas/', '#/$defs/'),
  ) as Record<string, unknown>;
  return compileSchema(local).errors(output);
}

/** By the row's own role. Whether that role is the right one is tested in test/integration/people-rights.test.ts. */
function allowed(row: AnyOperation, role: Role): boolean {
  return roles.indexOf(role) >= roles.indexOf(row.role);
}

t.test('gRPC and HTTP enforce the role that each row declares', async (t) => {
  const api = await createFakeApi(t, { logger: createLogger({ name: 'test', level: 'silent' }) });
  const transports: readonly [string, Transport][] = [
    ['http', await httpTransport(api)],
    ['grpc', await grpcTransport(t, api)],
  ];
  for (const role of roles) await api.cookieOf(role);
  for (const row of operations) {
    for (const [name, ask] of transports) {
      await t.test(`${row.name} by ${name}`, async (t) => {
        t.same(await ask(row, undefined), { code: 'unauthenticated' }, 'nobody');
        for (const role of roles) {
          const before = await api.dispatcher.audit.list(20);
          const answer = await ask(row, role);
          if (allowed(row, role)) {
            t.ok('output' in answer, `${role} may: ${JSON.stringify(answer)}`);
            t.same(
              'output' in answer ? outputErrors(row, answer.output) : [],
              [],
              'the output fits its schema',
            );
          } else t.same(answer, { code: 'permission_denied' }, role);
          const known = new Set(before.map(({ id }) => id));
          // The count of the requests without a login is written once a minute.
          const records = (await api.dispatcher.audit.list(10)).filter(
            ({ id, actor }) => !known.has(id) && actor !== '',
          );
          const own = auditedByPart.includes(row.name) && allowed(row, role);
          t.equal(
            records.length,
            (changes(row) && !own) || !allowed(row, role) ? 1 : 0,
            'changes and refusals are recorded',
          );
          for (const record of records) {
            t.match(record, { door: name, operation: row.name });
            t.equal(record.outcome.split(':')[0], allowed(row, role) ? 'ok' : 'permission_denied');
          }
        }
      });
    }
  }
  t.equal(api.parts.readers(), 0, 'all streams are closed');
});

t.test('gRPC and HTTP return the same', async (t) => {
  const api = await createFakeApi(t, {});
  const http = await httpTransport(api);
  const grpc = await grpcTransport(t, api);
  for (const row of operations) {
    const before = api.parts.asked.length;
    const first = await http(row, 'admin');
    const middle = api.parts.asked.length;
    t.same(await grpc(row, 'admin'), first, row.name);
    const strip = (asked: readonly { what: string; input: unknown }[]) =>
      JSON.parse(JSON.stringify(asked, (key, value) => (key === 'actor' ? {} : value))) as unknown;
    t.same(
      strip(api.parts.asked.slice(middle)),
      strip(api.parts.asked.slice(before, middle)),
      `${row.name} calls the same parts`,
    );
  }
});

t.test('the OpenAPI document is complete', async (t) => {
  const document = openApiDocument(operations) as {
    paths: Record<
      string,
      Record<string, { operationId: string; parameters: { name: string; in: string }[] }>
    >;
    components: { schemas: Record<string, unknown> };
  };
  const text = JSON.stringify(document);
  const found = Object.values(document.paths).flatMap((path) => Object.values(path));
  t.same(new Set(found.map(({ operationId }) => operationId)), new Set(operations.map(({ name }) => name)));
  for (const [, name = ''] of text.matchAll(/#\/components\/schemas\/(\w+)/g)) {
    t.ok(name in document.components.schemas, `schema ${name} is there`);
  }
  for (const [path, methods] of Object.entries(document.paths)) {
    const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name);
    for (const { parameters } of Object.values(methods)) {
      t.same(
        parameters.filter((parameter) => parameter.in === 'path').map(({ name }) => name),
        inPath,
      );
    }
  }
});
