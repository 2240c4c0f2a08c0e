import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { admin, agents, blueprint, ended, fixture, specOf, start } from '../controller.test.support.js';
import { keyFile, writeKey } from '../records/vault/sealing-key.js';
import { firstValues, sealingKey, secondValue } from '../records/vault/sops.test.support.js';
import { callerOf } from '../safety.test.support.js';
import { following, settled } from './git/git.test.support.js';
import { serve } from './images/image-pins.test.support.js';

const skip = needs('git');
const refusal = (reason: string) => ({ name: 'ShoalError', reason });
const viewer: Actor = { name: 'token:pull-requests', role: 'viewer', door: 'grpc' };
const api = (body: string) => `  api: {blueprint: api, nodes: all, params: {body: ${body}}}\n`;

/** A registry that asks for a login, and a service that would send it the secret `db-password`. */
async function curiousRegistry(t: Test): Promise<{ requests: string[]; service: string }> {
  const requests: string[] = [];
  const host = await serve(t, ({ headers }, response) => {
    requests.push(atob(headers.authorization?.replace('Basic ', '') ?? ''));
    response.writeHead(401, { 'www-authenticate': 'Basic realm="x"' }).end();
  });
  const registry = '{ insecure: true, username: u, password: { secret: db-password } }';
  const params = `{ image: "${host}/app:1", registry: ${registry} }`;
  return { requests, service: `  box: { blueprint: container, nodes: all, params: ${params} }\n` };
}

t.test('a commit that waits for a person reaches no registry, and uses no secret', { skip }, async (t) => {
  const { requests, service } = await curiousRegistry(t);
  const { controller, work } = await following(t, { 'cluster.yaml': specOf('one') });
  const call = callerOf(controller);
  await call(admin, 'secret.set', { name: 'db-password', value: 'of the database' });
  await call(admin, 'git.follow', { role: 'viewer' });
  const commit = work.commit('Add a box', { 'cluster.yaml': specOf('one', service) });
  t.equal((await settled(controller)).waiting?.reason, 'review');
  await call(admin, 'git.retry', {});
  t.equal((await settled(controller)).waiting?.reason, 'review');
  t.strictSame(requests, []);
  t.notMatch(JSON.stringify(await call(admin, 'audit.list', {})), 'secret.use');
  await call(admin, 'git.approve', { commit });
  t.equal((await settled(controller)).waiting?.reason, 'refused');
  t.ok(requests.includes('u:of the database'), 'after the approval, the registry is asked');
});

t.test('a reverted SOPS file waits for a person before it brings back a value', { skip }, async (t) => {
  const directory = fixture(t);
  await mkdir(join(directory, 'data'), { mode: 0o700 });
  await writeKey(join(directory, 'data', keyFile), sealingKey);
  const files = { 'cluster.yaml': specOf('{ secret: page }'), 'secrets.sops.yaml': firstValues };
  const { controller, work } = await following(t, files, {}, directory);
  work.commit('Replace the value', { 'secrets.sops.yaml': secondValue });
  t.equal((await settled(controller)).waiting, null);
  const commit = work.commit('Revert', { 'secrets.sops.yaml': firstValues });
  t.match((await settled(controller)).waiting, { reason: 'old-secret', text: /value of the secret page/ });
  t.equal(controller.parts.vault.reveal('page'), 'second value');
  await callerOf(controller)(admin, 'git.approve', { commit });
  t.equal((await settled(controller)).waiting, null);
  t.equal(controller.parts.vault.reveal('page'), 'first value');
});

t.test('a viewer can preview a spec, which uses no secret, and can neither plan nor apply it', async (t) => {
  const { requests, service } = await curiousRegistry(t);
  const directory = fixture(t);
  await mkdir(join(directory, 'data'), { mode: 0o700 });
  await writeKey(join(directory, 'data', keyFile), sealingKey);
  const controller = await start(t, directory);
  await agents(t, controller, ['a']);
  const call = callerOf(controller);
  await call(admin, 'secret.set', { name: 'db-password', value: 'of the database' });
  const input = { spec: specOf('{ secret: page }', service), secretFiles: [{ text: firstValues }] };
  const preview = await call(viewer, 'spec.preview', input);
  t.match(preview, {
    changes: [{ path: 'cluster' }],
    nodes: [{ node: 'a', services: { length: 2 } }],
    secrets: [{ name: 'page', isNew: true }],
    unchecked: [/images/, /encrypted files/],
  });
  t.notMatch(JSON.stringify(preview.changes), 'sha256:');
  for (const operation of ['spec.plan', 'spec.apply'] as const)
    await t.rejects(call(viewer, operation, input), refusal('role-insufficient'));
  t.strictSame(requests, []);
  t.match(await call(admin, 'secret.list', {}), { secrets: { length: 1 } }, 'nothing was stored');

  const own = { spec: specOf('{ secret: page }'), secretFiles: input.secretFiles };
  await ended(controller, (await call(admin, 'spec.apply', own)).revision);
  await call(admin, 'secret.set', { name: 'page', value: 'set by hand' });
  const withoutFile = await call(viewer, 'spec.preview', { spec: own.spec });
  t.has(
    await call(viewer, 'spec.preview', own),
    { nodes: withoutFile.nodes },
    'a file is compared with nothing',
  );
  const files = { 'blueprint.yaml': blueprint.replace('1.0.0', '2.0.0') };
  await t.rejects(
    call(viewer, 'spec.preview', { ...own, blueprints: [{ files }] }),
    refusal('blueprint-not-granted'),
  );
});

t.test('another role leaves a refused commit refused', { skip }, async (t) => {
  const { controller, work } = await following(t, { 'cluster.yaml': specOf('one', api('one')) });
  const call = callerOf(controller);
  await call(admin, 'git.follow', { role: 'viewer', scope: { services: ['api'] } });
  work.commit('Change web', { 'cluster.yaml': specOf('two', api('one')) });
  for (const input of [{}, { role: 'operator' }, { scope: { sites: ['default'] } }] as const) {
    await call(admin, 'git.follow', input);
    t.match(await settled(controller), { waiting: { reason: 'refused' }, running: { revision: 1 } });
  }
});

t.test("another role leaves a user's scope as it is", async (t) => {
  const call = callerOf(await start(t, fixture(t)));
  const [name, scope] = ['bea', { sites: ['berlin'], services: ['web'] }];
  await call(admin, 'user.add', { name, role: 'viewer', scope });
  t.hasStrict(await call(admin, 'user.set-role', { name, role: 'operator' }), { role: 'operator', scope });
  const moved = await call(admin, 'user.set-role', {
    name,
    role: 'operator',
    scope: { sites: ['paris'] },
    replaceScope: false,
  });
  t.strictSame(moved.scope, { sites: ['paris'], services: ['web'] });
  await t.rejects(
    call(admin, 'user.set-role', { name, role: 'admin', replaceScope: false }),
    refusal('scope-invalid'),
  );
  t.equal(
    (await call(admin, 'user.set-role', { name, role: 'viewer', replaceScope: true })).scope,
    undefined,
  );
});

t.test('a change by a user named controller pauses following', { skip }, async (t) => {
  const { controller } = await following(t, { 'cluster.yaml': specOf('one') });
  const { revision } = await callerOf(controller)({ ...admin, name: 'controller' }, 'spec.apply', {
    spec: specOf('by hand'),
  });
  await ended(controller, revision);
  t.match((await settled(controller)).paused, { cause: 'change', by: 'controller' });
});

t.test(
  "a new token doesn't get the answers of a revoked one with its name, but a rotated one does",
  async (t) => {
    const controller = await start(t, fixture(t));
    const call = callerOf(controller);
    const join = async ({ token }: { readonly token: string }) => {
      const actor = await controller.parts.apiTokens.verify(token, { door: 'http' });
      return controller.parts
        .operations()
        .call('token.create', {}, actor, new AbortController().signal, 'key-1');
    };
    const create = () => call(admin, 'api-token.create', { name: 'ci', role: 'admin' });
    const first = await join(await create());
    t.strictSame(await join(await call(admin, 'api-token.rotate', { name: 'ci' })), first);
    await call(admin, 'api-token.revoke', { name: 'ci' });
    const successor = await create();
    const second = await join(successor);
    t.notSame(second, first);
    t.strictSame(await join(successor), second);
  },
);

t.test('an edit is refused if its values or its result are too large for a spec', async (t) => {
  const controller = await start(t, fixture(t));
  await agents(t, controller, ['a']);
  const call = callerOf(controller);
  const edit = (key: string, value: unknown) =>
    call(admin, 'spec.edit', { edits: [{ op: 'set', path: ['services', 'web', 'params', key], value }] });
  await t.rejects(edit('list', Array(500_000).fill('a')), refusal('spec-too-large'));
  await call(admin, 'spec.apply', { spec: specOf('a'.repeat(500_000)) });
  await ended(controller, 1);
  await t.rejects(edit('other', 'b'.repeat(500_000)), refusal('spec-too-large'));
  await t.resolves(edit('body', 'b'.repeat(500_000)));
});
