import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { admin, agents, blueprint, ended, fixture, start } from '../controller.test.support.js';
import type { Call } from '../safety.test.support.js';

const viewer: Actor = { name: 'vera', role: 'viewer', door: 'grpc' };
const operator: Actor = { name: 'otto', role: 'operator', door: 'grpc' };
const old = 'old-Pa55word';
const specOf = (password: string, body = 'one', more = '') =>
  `cluster: shoal\nservices:\n  db: { blueprint: db, nodes: all, params: { password: ${password} } }\n  web: { blueprint: web, nodes: all, params: { body: ${body} } }\n${more}`;
const refused = (place: string) => ({
  name: 'ShoalError',
  reason: 'spec-invalid',
  message: new RegExp(
    `services.${place}: a secret can't be plain text in the spec. Store it with "shoal secret set NAME"`,
  ),
});

/** A cluster whose revision 3 has a plain password. Revision 1 is from before `db` existed. */
async function withPlainPassword(t: Test) {
  const directory = fixture(t);
  const parameter =
    'parameters:\n  password: {type: string, description: a password, secret: true, default: ""}';
  await mkdir(join(directory, 'blueprints/db'));
  await writeFile(
    join(directory, 'blueprints/db/blueprint.yaml'),
    blueprint.replaceAll('web', 'db').replace('parameters:', parameter),
  );
  const controller = await start(t, directory);
  const [agent] = await agents(t, controller, ['a']);
  const call: Call = (actor, name, input) =>
    controller.parts.operations().call(name, input, actor, new AbortController().signal) as never;
  const apply = async (spec: string) =>
    ended(controller, (await call(admin, 'spec.apply', { spec })).revision);
  await apply(specOf('').replace(/ {2}db: .*\n/, ''));
  await apply(specOf('').replace('password: ', ''));
  // Like a release before 0.5.0, this commits the text without today's checks.
  const change = {
    spec: specOf(old),
    file: 'cluster.yaml',
    reason: '',
    basedOn: 2,
    together: { writes: [] },
  };
  const { queue, specChanges } = controller.parts;
  await ended(controller, await queue.run(() => specChanges.amend(change, admin)));
  return { controller, agent, call, apply };
}

t.test('a change that adds a plain password is refused with the remedy, and without the value', async (t) => {
  const { call } = await withPlainPassword(t);
  const added = {
    'db.params.password': specOf('new-Pa55word'),
    'db.perNode.a.password': specOf(old).replace(
      'blueprint: db,',
      'blueprint: db, perNode: { a: { password: new-Pa55word } },',
    ),
    'db2.params.password': specOf(
      old,
      'one',
      `  db2: { blueprint: db, nodes: [], params: { password: ${old} } }\n`,
    ),
    'web.params.body': specOf(old, '"-----BEGIN PRIVATE KEY-----Pa55word"'),
  };
  for (const [place, spec] of Object.entries(added))
    for (const operation of ['spec.apply', 'spec.plan', 'spec.preview'] as const) {
      const error = await call(admin, operation, { spec }).catch((thrown: Error) => thrown);
      t.match(error, refused(place), `${operation}: ${place}`);
      t.notMatch(JSON.stringify(error), 'Pa55word');
    }
  const edits = [
    { op: 'set', path: ['services', 'db', 'params', 'password'], value: 'new-Pa55word' },
  ] as const;
  t.match(await call(admin, 'spec.edit', { edits, check: true }), {
    problems: [{ path: '/services/db/params/password' }],
  });
});

t.test('one that the cluster has stays through other changes, and can be rolled back to', async (t) => {
  const { controller, call, apply } = await withPlainPassword(t);
  await apply(specOf(old, 'two'));
  t.match((await call(admin, 'spec.plan', { spec: specOf(old, 'three') })).warnings, [
    /password is a secret/,
  ]);
  await call(admin, 'secret.set', { name: 'db', value: 'new-Pa55word' });
  await apply(specOf('{ secret: db }', 'two'));
  await t.rejects(apply(specOf(old, 'three')), refused('db.params.password'));
  await t.resolves(call(admin, 'spec.plan', { spec: specOf(old, 'two') }), 'an earlier text is a rollback');
  for (const only of [{ services: ['db'] }, {}]) {
    await ended(controller, (await call(admin, 'spec.restore', { revision: 3, ...only })).revision);
    t.match(await call(admin, 'revision.get', {}), { status: 'active', spec: old });
    await apply(specOf('{ secret: db }', 'two'));
  }
});

t.test('viewers read it in no spec, diff or plan, and operators still do', async (t) => {
  const { call, apply } = await withPlainPassword(t);
  await apply(specOf(old, 'two'));
  const first = (await call(viewer, 'revision.get', { number: 1 })).spec;
  const requests = [
    ['revision.get', {}],
    ['revision.get', { number: 3, forRestore: true }],
    ['revision.diff', {}],
    ['revision.diff', { from: 0, to: 3 }],
    ['revision.diff', { from: 4, to: 1 }],
    ['spec.preview', { spec: first }],
    ['spec.preview', { spec: specOf(old, 'three') }],
    ['spec.preview', { spec: `${first}  more: { blueprint: web, nodes: [] }\n`, editOf: 1 }],
  ] as const;
  for (const [operation, input] of requests) {
    const what = `${operation} ${JSON.stringify(input).slice(0, 60)}`;
    t.match(JSON.stringify(await call(operator, operation, input)), old, what);
    const answer = JSON.stringify(await call(viewer, operation, input));
    t.notMatch(answer, old, what);
    t.match(answer, '[secret in plain text', what);
  }
  t.match((await call(viewer, 'revision.diff', {})).changes, {
    length: 1,
    0: { path: 'services.web.params.body' },
  });
  const { spec } = await call(viewer, 'revision.get', {});
  await t.rejects(call(operator, 'spec.apply', { spec }), /db.params.password: this isn't the real value/);
});

t.test("viewers don't read it in a node's drift either", async (t) => {
  const { agent, call } = await withPlainPassword(t);
  const found = [
    { service: 'db', step: 'conf', difference: `+password ${old}`, policy: 'report', state: 'left' },
  ];
  agent?.sendReport({ drifts: { found } });
  const shownTo = async (actor: Actor) => (await call(actor, 'drift.list', {})).drifts[0]?.difference;
  t.equal(await until('the drift', () => shownTo(operator)), `+password ${old}`);
  t.equal(await shownTo(viewer), '+password [secret in plain text]');
  t.notMatch(JSON.stringify(await call(viewer, 'node.get', { name: 'a' })), old);
  await t.rejects(call(viewer, 'revision.get', { number: 9 }), {
    name: 'ShoalError',
    reason: 'revision-unknown',
  });
});
