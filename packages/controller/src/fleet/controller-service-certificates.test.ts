import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { OperationInput, OperationName, OperationOutput } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import type { Actor } from '../base/callers/actor.js';
import { MemoryStore } from '../base/store/memory-store.js';
import { admin, blueprint, ended, logger, start } from '../controller.test.support.js';
import { scopedCertificates } from '../edge/certificates/scoped.js';
import { operations } from '../features.js';
import { TestAuthority } from '../records/certificates/openssl.test.support.js';
import { createDispatcher } from '../serve/operations/dispatcher.js';

const parameters = `  hosts: {type: array, items: {type: string}, description: its names, default: []}
  tls: {type: string, certificateFor: hosts, description: its certificate, default: ''}
steps:`;
const directory = t.testdir({
  blueprints: { web: { 'blueprint.yaml': blueprint.replace('steps:', parameters) } },
});
const controller = await start(t, directory);
const { parts } = controller;
const dispatcher = createDispatcher({ operations, parts, store: new MemoryStore(), logger, now: Date.now });
const wim: Actor = { name: 'wim', role: 'operator', scope: { services: ['web'] }, door: 'grpc' };

function call<N extends OperationName>(
  name: N,
  input: OperationInput<N>,
  actor = admin,
): Promise<OperationOutput<N>> {
  return dispatcher.call(name, input, actor, new AbortController().signal) as Promise<OperationOutput<N>>;
}

/** Applies a spec in which each service uses a certificate for `shop.example`. */
async function use(certificates: Readonly<Record<string, string>>, actor = admin): Promise<void> {
  const services = Object.entries(certificates).map(([service, certificate]) => [
    service,
    { blueprint: 'web', nodes: 'all', params: { hosts: ['shop.example'], tls: { certificate } } },
  ]);
  const spec = JSON.stringify({ cluster: 'shoal', services: Object.fromEntries(services) });
  await ended(controller, (await call('spec.apply', { spec, confirmed: true }, actor)).revision);
}

const skip = needs('openssl');
let ca: TestAuthority;
let files: ReturnType<TestAuthority['issue']>;
let first: OperationOutput<'certificate.add'>;
if (!skip) {
  ca = new TestAuthority(directory);
  files = ca.issue('first', { days: 5 });
  first = await call('certificate.add', { name: 'shop', files });
  await use({ lb: 'shop' });
}

t.test('an imported certificate is shown with its chain and users, and warned about', { skip }, async (t) => {
  t.match(await call('certificate.get', { name: 'shop' }), {
    hosts: ['shop.example'],
    issuer: 'CN=intermediate',
    chain: [{ subject: 'CN=first', keyType: 'ECDSA P-256' }, { subject: 'CN=intermediate' }],
    usedBy: [{ service: 'lb' }],
  });
  const texts = async (actor: Actor) => (await call('status.get', {}, actor)).notices.map(({ text }) => text);
  await until('a notice', async () => (await texts(admin)).includes('Certificate shop expires in 4 d'));
  t.notMatch((await texts(wim)).join(), 'shop');
  await t.rejects(call('certificate.get', { name: 'shpo' }), {
    code: 'not_found',
    hint: 'List them: shoal certificate ls',
  });
});

t.test('a certificate for another name is refused', { skip }, async (t) => {
  const other = ca.issue('other', { hosts: ['blog.example'] });
  await t.rejects(call('certificate.add', { name: 'shop', files: other }), {
    message: 'The certificate is for blog.example, not for shop.example, for which service lb uses "shop"',
  });
  await t.rejects(call('certificate.add', { name: 'new', files: other, hosts: ['www.blog.example'] }), {
    message: 'The certificate is for blog.example, not for www.blog.example',
  });
  t.match(await call('certificate.list', {}), { certificates: { length: 1, 0: { version: first.version } } });
});

t.test(
  'new files renew it, the same files change nothing, and a renewal can be undone',
  { skip },
  async (t) => {
    await t.rejects(call('certificate.renew', { name: 'shop' }), {
      code: 'failed_precondition',
      hint: 'shoal certificate add shop FILE...',
    });
    await t.rejects(call('certificate.renew', { name: 'shop', previous: true }), /no previous version/);
    const renewal = { name: 'shop', files: ca.issue('second'), password: 'hunter2' };
    const { version } = await call('certificate.add', renewal);
    t.equal((await call('certificate.add', renewal)).version, version);
    t.strictSame((await call('certificate.renew', { name: 'shop', previous: true })).chain, first.chain);
    const events = await until('the events', async () => {
      const found = JSON.stringify(await parts.timeline.list({ kinds: ['certificate'] }, 10));
      return found.match(/ann stored version/g)?.length === 3 ? found : undefined;
    });
    t.match(events, `version ${version} of certificate shop, valid until`);
    const audit = JSON.stringify(await dispatcher.audit.list(100));
    t.match(audit, '"operation":"certificate.add","input":{"name":"shop"}');
    t.notMatch(audit, /hunter2|LS0tLS1CRUdJTi/);
  },
);

t.test("a caller with a scope can't read, change or use the certificates of others", { skip }, async (t) => {
  const outside = { code: 'permission_denied', message: 'certificate shop' };
  await t.rejects(call('certificate.get', { name: 'shop' }, wim), outside);
  await t.rejects(call('certificate.get', { name: 'shpo' }, wim), {
    code: 'not_found',
    hint: 'List them: shoal certificate ls',
  });
  await t.rejects(use({ lb: 'shop', web: 'shpo' }, wim), {
    message: /unknown certificate "shpo"; add it first/,
  });
  const params = { hosts: ['blog.example'], tls: { certificate: 'shop' } };
  const spec = JSON.stringify({
    cluster: 'shoal',
    services: { web: { blueprint: 'web', nodes: 'all', params } },
  });
  await t.rejects(call('spec.plan', { spec }, wim), { code: 'permission_denied' }, "its hosts aren't quoted");
  await t.rejects(call('certificate.add', { name: 'shop', files }, wim), outside);
  await t.rejects(call('certificate.renew', { name: 'shop', previous: true }, wim), outside);
  await t.rejects(call('certificate.remove', { name: 'shop', force: true }, wim), outside);
  await t.rejects(use({ lb: 'shop', web: 'shop' }, wim), outside);
  await t.rejects(call('certificate.issue', { name: 'own', hosts: [] }, wim), { code: 'permission_denied' });
  await call('certificate.add', { name: 'own', files }, wim);
  await use({ lb: 'shop', web: 'own' }, wim);
  t.match(await call('certificate.list', {}, wim), { certificates: { length: 1, 0: { name: 'own' } } });
});

t.test('one that is in use is removed only by force', { skip }, async (t) => {
  await t.rejects(call('certificate.remove', { name: 'own' }), {
    message: 'Certificate "own" is used by web',
  });
  await call('certificate.remove', { name: 'own', force: true });
  await t.rejects(call('certificate.get', { name: 'own' }), { code: 'not_found' });
});

t.test("a caller with a scope can't reach another key through an earlier state", { skip }, async (t) => {
  await call('certificate.add', { name: 'team', files: ca.issue('wide', { hosts: ['*.shop.example'] }) });
  await call('certificate.add', { name: 'team', files });
  await use({ lb: 'shop', web: 'team' });
  await t.rejects(call('certificate.renew', { name: 'team', previous: true }, wim), {
    code: 'permission_denied',
    message: 'the previous version of certificate team, which is for other hosts',
  });
  await call('certificate.add', { name: 'team', files: ca.issue('same') });
  await t.resolves(call('certificate.renew', { name: 'team', previous: true }, wim));

  const revision = (await call('status.get', {})).revision.latest;
  await use({ lb: 'shop' });
  await call('certificate.add', { name: 'team', files: ca.issue('foreign') });
  await t.rejects(parts.specChanges.restore({ revision }, wim), {
    code: 'permission_denied',
    message: 'the change uses certificate team',
  });
});

t.test("a caller with a scope can't follow the first order of a name", { skip }, async (t) => {
  const { signal } = new AbortController();
  const steps = scopedCertificates(parts, parts.scopes.reach(wim)).acme.follow('ordered', signal);
  await t.rejects(Readable.from(steps).toArray(), /There is no certificate "ordered"/);
});

t.test("a backup that couldn't restore the keys is refused", { skip }, async (t) => {
  await rm(join(directory, 'data/secrets.key'));
  await t.rejects(Readable.from(parts.backups.download(admin)).toArray(), {
    message: 'secrets.key is missing or wrong',
  });
});
