import { X509Certificate } from 'node:crypto';
import { createKeyAndCsr, createLogger } from '@shoal/common';
import t from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { startController } from '../controller.js';
import { admin, agents, blueprint, ended, options } from '../controller.test.support.js';
import type { CoreModules } from '../leader-core.js';
import { createAuditLog } from '../records/audit/audit.js';

const withKeys = blueprint.replace(
  'steps:',
  `  key: { type: string, description: Secret, default: none }
  tls: { type: string, description: Certificate, default: "" }
steps:`,
);
const directory = t.testdir({ blueprints: { web: { 'blueprint.yaml': withKeys } } });
let log = '';
const logger = createLogger({
  name: 'controller',
  level: 'debug',
  destination: {
    write: (line: string) => {
      log += line;
    },
  },
});
const controller = await startController({ ...options(directory), logger });
t.teardown(() => controller.stop());
const [agent] = await agents(t, controller, ['a']);
const { specChanges, planner, certificates, certificateDelivery, secrets } = controller.parts;
const { vault, store } = controller.parts as unknown as CoreModules;

/** `create` is on line 2. */
function specOf(create: string, services: Readonly<Record<string, string>>): { spec: string; file: string } {
  const lines = Object.entries(services).map(
    ([name, params]) => `  ${name}: { blueprint: web, nodes: all, params: { ${params} } }`,
  );
  return {
    spec: ['cluster: shoal', `create: { ${create} }`, 'services:', ...lines].join('\n'),
    file: 'cluster.yaml',
  };
}

async function apply(spec: { spec: string; file: string }, actor: Actor = admin) {
  const applied = await specChanges.apply({ ...spec, reason: '', confirmed: true }, actor);
  await ended(controller, applied.revision);
  return applied;
}

async function versions(): Promise<string[]> {
  const all = [...(await secrets.list()), ...(await certificates.list())];
  return all.map(({ name, version }) => `${name} ${version}`);
}

const inner = 'certificates: { inner: { hosts: [DB.internal] } }';
const web = 'key: { secret: password }, tls: { certificate: inner }';
const first = specOf(`secrets: [password, own], ${inner}`, { web });
const missing = { secrets: ['password'], certificates: [{ name: 'inner', hosts: ['db.internal'] }] };
await secrets.set('own', 'my own value', admin);
const before = await versions();

t.test('a plan lists what is missing, gives nodes throwaway values, and stores nothing', async (t) => {
  t.same((await planner.plan({ ...first, onNodes: true }, admin)).create, missing);
  const check = agent?.received.findLast((message) => message.check !== null)?.check;
  t.match(check, {
    secrets: [{ name: 'password' }],
    supply: { certificates: [{ name: 'inner', hosts: ['db.internal', 'a'] }], caPem: /CERTIFICATE/ },
  });
  t.same(await versions(), before);
  await t.rejects(certificateDelivery.authorityPem(), { message: 'no CA for services' });
});

t.test('a refused spec creates nothing', async (t) => {
  await t.rejects(apply(specOf(`secrets: [password], ${inner}`, { web: `${web}, bdy: 1` })), {
    message: /bdy/,
  });
  await t.rejects(specChanges.apply({ ...first, reason: '', basedOn: 7 }, admin), { code: 'conflict' });
  const many = Array.from({ length: 1000 }, (_, index) => `s${index}`);
  await t.rejects(apply(specOf(`secrets: [${many}], ${inner}`, { web: '' })), {
    message: 'at most 1000 secrets',
  });
  t.same(await versions(), before);
});

t.test('mistakes have a position', async (t) => {
  const refused = (create: string, message: RegExp) =>
    t.rejects(apply(specOf(create, { web: '' })), { message });
  await refused('secrets: [Big]', /^cluster.yaml:2:21: .*a secret's name/);
  await refused('secrets: [a, a]', /^cluster.yaml:2:\d+: /);
  await refused('certificates: { a: { hosts: [a/b] } }', /^cluster.yaml:2:40: .*a host name/);
  await refused('secret: [a]', /^cluster.yaml:2:11: .*did you mean "secrets"/);
});

t.test('an apply creates what is missing, audits it, and shows no value', async (t) => {
  const applied = await apply(first);
  const value = vault.reveal('password');
  t.match(value, /^[A-Za-z0-9]{32}$/);
  t.equal(vault.reveal('own'), 'my own value');
  t.match(await certificates.get('inner'), {
    source: 'cluster',
    hosts: ['db.internal'],
    days: 400,
    updatedBy: 'ann',
  });
  const offer = agent?.received.findLast((message) => message.offer !== null)?.offer;
  t.match(offer?.secrets, [{ name: 'password', version: vault.newest('password') }]);
  const { csrPem } = await createKeyAndCsr();
  t.ok(new X509Certificate((await agent?.sign('inner', csrPem)) ?? '').checkHost('db.internal'));
  t.match(await createAuditLog(store).list(3), [
    { operation: 'spec.apply' },
    { operation: 'certificate.issue', actor: 'ann', input: { name: 'inner', revision: 1 } },
    { operation: 'secret.set', actor: 'ann', input: { name: 'password', revision: 1 } },
  ]);
  let stored = '';
  for await (const entry of store.snapshot()) stored += Buffer.from(entry.value).toString();
  t.match(log, 'secret created');
  t.notOk([stored, log, JSON.stringify(applied)].join().includes(value));
});

t.test('what exists is never changed or deleted', async (t) => {
  const created = await versions();
  t.equal((await planner.plan({ ...first, onNodes: false }, admin)).create, undefined);
  t.match(await apply(first), { changed: false });
  await apply(specOf('', { web: '' }));
  await ended(controller, (await specChanges.restore({ revision: 1 }, admin)).revision);
  t.same(await versions(), created);
});

t.test(
  'an existing certificate for other hosts is an error, unless the running spec asks for them',
  async (t) => {
    const wider = specOf('certificates: { inner: { hosts: [db.internal, new.internal] } }', { web });
    const problem =
      /^cluster.yaml:2:43: certificate "inner" already exists and isn't valid for new.internal; /;
    await t.rejects(apply(wider), { message: problem });
    await certificates.issue({ name: 'inner', hosts: ['*.internal'] }, admin);
    await apply(wider);
    await certificates.issue({ name: 'inner', hosts: ['db.internal'] }, admin);
    t.match(await apply(wider), { warnings: [problem] });
  },
);

t.test(
  'what was removed is created again, but a restore never replaces the value of its secret',
  async (t) => {
    const { revision } = await apply(first);
    await certificates.remove({ name: 'inner', force: true }, admin);
    t.match(await apply(first), { changed: true });
    await certificates.remove({ name: 'inner', force: true }, admin);
    await ended(controller, (await specChanges.restore({ revision }, admin)).revision);
    t.match(await certificates.list(), [{ name: 'inner' }]);
    await secrets.remove('password', true, admin);
    await t.rejects(specChanges.restore({ revision }, admin), {
      message: 'its value of secret "password" was removed',
    });
    t.same(vault.names(), ['own']);
  },
);

t.test('a caller with a scope creates secrets of its own, and no certificates', async (t) => {
  const bea = { ...admin, name: 'bea', scope: { services: ['blog'] } };
  const refused = (create: string, blog: string, message: RegExp) =>
    t.rejects(apply(specOf(create, { web, blog }), bea), { reason: 'outside-scope', message });
  await refused(`secrets: [password], ${inner}`, '', /secret password by service web/);
  await apply(first);
  const present = await versions();
  await refused(`secrets: [own], ${inner}`, 'key: { secret: own }', /uses secret own/);
  await refused(inner.replace('inner:', 'b: { hosts: [] }, inner:'), '', /creates certificate b/);
  await refused('', '', /create.certificates/);
  t.same(await versions(), present);
  await apply(specOf(`secrets: [password, blog], ${inner}`, { web, blog: 'key: { secret: blog }' }), bea);
  t.match((await secrets.list())[0], { name: 'blog', createdBy: 'bea' });
});

t.test('a typed secret is only stored with its revision, and never replaces another', async (t) => {
  const value = 'typed into a form';
  const typed = {
    ...specOf('', { web: 'key: { secret: typed }' }),
    newSecrets: { typed: value, unused: value },
  };
  const had = await versions();
  t.match(await planner.plan({ ...typed, onNodes: true }, admin), {
    secrets: [{ name: 'typed', isNew: true }],
  });
  await t.rejects(specChanges.apply({ ...typed, reason: '', basedOn: 0 }, admin), {
    code: 'conflict',
  });
  const short = { ...typed, newSecrets: { typed: 'abc' } };
  await t.rejects(apply(short), { message: /is shorter than/ });
  t.same(await versions(), had);
  await apply(typed);
  t.equal(vault.newest('unused'), undefined);
  const again = { ...typed, newSecrets: { typed: 'another value' } };
  await t.rejects(apply(again), { message: /"typed" exists already/ });
  t.ok(vault.versionWith('typed', value, [vault.newest('typed')]));
  t.notMatch(log, value);
});
