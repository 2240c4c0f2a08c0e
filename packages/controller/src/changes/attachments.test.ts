import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { OperationInput, OperationName, OperationOutput, SpecAttachments } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { admin, agents, blueprint, ended, fixture, logger, start } from '../controller.test.support.js';
import { operations } from '../features.js';
import { keyFile, writeKey } from '../records/vault/sealing-key.js';
import {
  allowedValues,
  encrypt,
  firstValues,
  recipient,
  sealingKey,
  secondValue,
} from '../records/vault/sops.test.support.js';
import { createDispatcher } from '../serve/operations/dispatcher.js';

const spec = `cluster: shoal
services:
  web: { blueprint: web, nodes: [a], params: { body: { secret: page } } }
  db: { blueprint: web, nodes: [b], params: { body: { secret: other } } }
`;
const files = (...texts: string[]): SpecAttachments => ({
  secretFiles: texts.map((text, index) => ({ file: `${index}.sops.yaml`, text })),
});
const shopSpec = (service = 'shop', name = 'shop'): string =>
  `cluster: shoal\nservices:\n  ${service}: { blueprint: ${name}, nodes: all }\n`;
const folderOf = (version: string, name = 'shop') => ({
  file: `blueprints/${name}`,
  files: { 'blueprint.yaml': blueprint.replaceAll('web', name).replace('1.0.0', version) },
});
const outside = { reason: 'outside-scope', code: 'permission_denied' };
const operator = (more: Partial<Actor>): Actor => ({ name: 'wim', role: 'operator', door: 'grpc', ...more });

async function scene(t: Test) {
  const directory = fixture(t);
  await mkdir(join(directory, 'data'), { mode: 0o700 });
  await writeKey(join(directory, 'data', keyFile), sealingKey);
  const controller = await start(t, directory);
  const [a] = await agents(t, controller, ['a', 'b']);
  const { parts } = controller;
  const dispatcher = createDispatcher({ operations, parts, store: parts.store, logger, now: Date.now });
  const call = <N extends OperationName>(name: N, input: OperationInput<N>, actor = admin) =>
    dispatcher.call(name, input, actor, new AbortController().signal) as Promise<OperationOutput<N>>;
  return {
    parts,
    call,
    failOnA(isFailing: boolean): void {
      if (a !== undefined) a.behavior = isFailing ? 'fail' : 'converge';
    },
    async apply(input: OperationInput<'spec.apply'>, actor = admin) {
      const applied = await call('spec.apply', input, actor);
      await ended(controller, applied.revision);
      return applied;
    },
    async touched(input: OperationInput<'spec.plan'>): Promise<string[]> {
      return (await call('spec.plan', input)).nodes.flatMap(({ services }) => services);
    },
    async shops(): Promise<string[]> {
      const { blueprints } = await parts.library.list();
      return blueprints
        .filter(({ name }) => name === 'shop')
        .map(({ version, usedBy }) => `${version} ${usedBy}`.trim());
    },
  };
}

t.test('setting a secret to the value that it has changes nothing', async (t) => {
  const { call, apply } = await scene(t);
  const set = (value: string) => call('secret.set', { name: 'page', value });
  await call('secret.set', { name: 'other', value: 'other value' });
  const { version, isUnchanged } = await set('first value');
  t.equal(isUnchanged, undefined);
  await apply({ spec });
  t.match(await set('first value'), { version, isUnchanged: true, isPending: false });
  t.same(await apply({ spec }), { revision: 1, changed: false });
  t.match(await set('a mistake'), { isPending: true });
  t.match(await set('first value'), { version, isUnchanged: undefined, isPending: false }, 'setting it back');
  t.same(
    await apply({ spec, ...files(firstValues) }),
    { revision: 1, changed: false },
    'or moving it to a file',
  );
  const guess = call(
    'secret.set',
    { name: 'other', value: 'other value' },
    operator({ scope: { services: ['web'] } }),
  );
  await t.rejects(guess, outside, 'a right guess is refused like a wrong one');
});

t.test('secrets from files are stored with the revision, and change only their services', async (t) => {
  const { parts, call, apply, touched } = await scene(t);
  t.same(await call('secret.recipient', {}), { recipient });
  t.same((await call('spec.plan', { spec, ...files(firstValues) })).secrets, [
    { name: 'other', services: ['db'], isNew: true },
    { name: 'page', services: ['web'], isNew: true },
  ]);
  await t.rejects(apply({ spec, ...files(firstValues), basedOn: 5 }), {
    reason: 'base-revision-unknown',
    message: /revision 5/,
  });
  t.same(parts.vault.names(), [], 'neither a plan nor a refused apply stores them');
  await apply({ spec: `${spec}create: { secrets: [page] }\n`, ...files(firstValues) });
  t.equal(parts.vault.reveal('page'), 'first value');

  const next = { spec, ...files(firstValues, secondValue) };
  t.same((await call('spec.plan', next)).secrets, [{ name: 'page', services: ['web'] }]);
  t.same(await touched(next), ['web']);
  await apply(next);
  t.equal(parts.vault.reveal('page'), 'second value');
  t.same(await apply(next), { revision: 2, changed: false });
  const audit = JSON.stringify(await call('audit.list', {}));
  t.match(audit, /secret\.set/);
  t.notMatch(audit, /ENC\[|second value/);
});

t.test('a file with a replaced value needs consent, also with a confirmation', async (t) => {
  const { parts, call, apply } = await scene(t);
  const [first, second] = [
    { spec, ...files(firstValues) },
    { spec, ...files(firstValues, secondValue) },
  ];
  await apply(first);
  await apply(second);
  t.match((await call('spec.plan', first)).losses, [{ kind: 'old-secret', text: /secret page/ }]);
  await t.rejects(apply({ ...first, confirmed: true }), {
    reason: 'secret-replaced',
    message: /secret page/,
  });
  t.equal(parts.vault.reveal('page'), 'second value');
  await apply({ ...first, oldSecrets: true });
  t.equal(parts.vault.reveal('page'), 'first value');
  t.match(await apply(first), { changed: false });
});

t.test('a value that was undone stays undone, and its revert touches no service', async (t) => {
  const { parts, apply, touched, failOnA } = await scene(t);
  const [good, bad] = [
    { spec, ...files(firstValues) },
    { spec, ...files(firstValues, secondValue) },
  ];
  await apply(good);
  failOnA(true);
  await apply(bad);
  t.equal((await parts.rollouts.get(2)).status, 'failed');
  failOnA(false);
  t.same(await touched({ spec }), [], 'a change by hand keeps the running value');
  t.same(await touched(bad), ['web'], 'it can be tried again');
  t.same(await touched(good), []);
  await apply(good);
  t.same((await parts.revisions.diff(1, 3)).secrets, []);
  t.equal(parts.vault.reveal('page'), 'first value');

  await apply(bad);
  await parts.specChanges.restore({ revision: 3, oldSecrets: true }, admin);
  t.match(await apply({ spec }), { revision: 5, changed: false }, 'the same after a restore');
  t.match(await parts.secrets.list(), [{ isPending: false }, { isPending: false }]);
});

t.test("a caller with a scope uses only files that name it, and doesn't set others' secrets", async (t) => {
  const { parts, call, apply } = await scene(t);
  const wim = operator({ scope: { services: ['web'] } });
  const own = spec.replace(/ {2}db.*\n/, '');
  const copied = {
    reason: 'outside-scope',
    message: /secret page from 0\.sops\.yaml$/,
    hint: /shoal_allow: wim/,
  };
  await t.rejects(call('spec.plan', { spec: own, onNodes: true, ...files(firstValues) }, wim), copied);
  await t.rejects(apply({ spec: own, ...files(allowedValues) }, { ...wim, name: 'eve' }), outside);
  await apply({ spec, ...files(firstValues) });
  t.match(await apply({ spec, ...files(allowedValues) }, wim), {
    changed: true,
    warnings: [/outside your scope: other$/],
  });
  t.same([parts.vault.reveal('page'), parts.vault.reveal('other')], ['second value', 'other value']);
});

t.test('a spec runs the blueprint that it brings, also an earlier version', async (t) => {
  const { call, apply, shops } = await scene(t);
  const version = (number: string) => ({ spec: shopSpec(), blueprints: [folderOf(number)] });
  await call('spec.plan', version('1.0.0'));
  await t.rejects(apply({ ...version('1.0.0'), basedOn: 5 }));
  t.same(await shops(), []);
  await apply(version('1.0.0'));
  await apply(version('1.1.0'));
  t.same(await shops(), ['1.0.0', '1.1.0 shop']);
  await apply(version('1.0.0'), operator({}));
  t.same(await shops(), ['1.0.0 shop', '1.1.0'], 'a known one needs no right');
  const edited = { file: 'shop', files: { 'blueprint.yaml': blueprint.replace('name: web', 'name: shop') } };
  await t.rejects(apply({ spec: shopSpec(), blueprints: [edited] }), {
    reason: 'blueprint-version-taken',
    code: 'already_exists',
  });
});

t.test('a token adds only blueprints with its names, unless they are built in or used outside', async (t) => {
  const { parts, call, apply, shops } = await scene(t);
  const rights = { role: 'operator', scope: { services: ['shop'] } } as const;
  const create = (more: object) => call('api-token.create', { name: 'ci', ...rights, ...more });
  for (const more of [
    { blueprints: ['nginx'] },
    { blueprints: ['shop@1.0.0'] },
    { blueprints: ['shop'], role: 'viewer' },
  ])
    await t.rejects(create(more), { reason: 'scope-invalid', code: 'invalid_input' });
  const ci = await parts.apiTokens.verify((await create({ blueprints: ['shop'] })).token, { door: 'http' });
  const refused = { reason: 'blueprint-not-granted', code: 'permission_denied' };
  const first = { spec: shopSpec(), blueprints: [folderOf('1.0.0')] };
  await t.rejects(call('spec.plan', { ...first, onNodes: true }, operator({})), refused);
  await t.rejects(call('blueprint.add', folderOf('1.0.0'), operator({})), {
    reason: 'role-insufficient',
    code: 'permission_denied',
  });
  await t.rejects(call('blueprint.add', folderOf('1.0.0', 'cart'), ci), refused);
  await t.rejects(
    call('blueprint.add', folderOf('9.0.0', 'app'), operator({ blueprints: ['app'] })),
    refused,
  );
  await t.rejects(apply({ ...first, spec: shopSpec('theirs') }, ci), outside);
  await apply(first, ci);
  await call('blueprint.add', folderOf('1.1.0'), ci);

  await apply({ spec: `${shopSpec()}  theirs: { blueprint: shop@1.0.0, nodes: [] }\n` });
  await t.rejects(call('blueprint.add', folderOf('1.2.0'), ci), {
    message: /blueprint shop by service theirs$/,
  });
  t.same(await shops(), ['1.0.0 theirs', '1.1.0 shop']);
});

t.test('values that SOPS converts are reported', { skip: needs('sops') }, async (t) => {
  const { call } = await scene(t);
  const plan = (t: Test, page: string) => {
    const text = encrypt(t, 'a.yaml', `page: ${page}\nother: "01234567"\n`, { age: recipient });
    return call('spec.plan', { spec, file: 'cluster.yaml', ...files(text) });
  };
  for (const page of ['012345670', '123456.10', '2027-01-01'])
    await t.test(page, async (t) =>
      t.match((await plan(t, page)).warnings?.join('\n'), /again in quotes: page$/m),
    );
  await t.test('binary', (t) =>
    t.rejects(plan(t, '!!binary //79/Pv6+fj3'), { message: /0.sops.yaml:1:\d+: page: expected UTF-8 text/ }),
  );
});
