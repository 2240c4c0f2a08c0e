import { X509Certificate } from 'node:crypto';
import { CertificateAuthority, createKeyAndCsr, identify } from '@shoal/common';
import t from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { createSessions, sessionActor } from '../access/sessions.js';
import { createUsers } from '../access/users.js';
import { CliLogins } from './cli-logins.js';
import { cliLoginsPrefix, maxRequests, requestMs } from './login-requests.js';

const authority = await CertificateAuthority.create({ clusterName: 'harbor', now: Date.now() });
const { csrPem } = await createKeyAndCsr();
const laptop = { csrPem, client: 'li@laptop', address: '127.0.0.7' };
const unknown = { code: 'not_found', reason: 'cli-login-code-unknown' };
const limited = { code: 'resource_exhausted', reason: 'cli-login-rate-limited' };

async function setUp() {
  const clock = { at: Date.now() };
  const now = () => clock.at;
  const store = new MemoryStore();
  const sessions = createSessions(store, now);
  const user = await createUsers(store).create({ name: '李明', role: 'admin', createdAt: now() });
  const actorBy = async (kind: 'browser' | 'cli') =>
    sessionActor(
      { ...(await sessions.create(user, { kind })), user },
      { door: 'http', address: '127.0.0.8' },
    );
  const cluster = { id: 'c1', name: 'harbor', authority };
  const open = () =>
    new CliLogins({ store, sessions, cluster, commandAddresses: { others: {}, all: ['ctl:9898'] }, now });
  return { clock, store, sessions, user, actorBy, open, logins: open(), browser: await actorBy('browser') };
}

t.test('an approved request gets one certificate without a role, also after a restart', async (t) => {
  const { logins, browser, open, clock, sessions } = await setUp();
  const { code, secret } = await logins.start({ ...laptop, client: 'li@\u202elaptop\n' });
  t.equal(await logins.finish(code, secret), undefined);
  t.has(await logins.get(` ${code.toLowerCase().replace('-', ' – ')}`, browser), {
    code,
    client: 'li@ laptop',
    address: laptop.address,
    sameAddress: false,
  });
  await logins.decide(code, 'approved', browser);
  await t.rejects(logins.decide(code, 'approved', browser), unknown);
  await t.rejects(logins.finish(code, 'wrong'), unknown);
  const results = await Promise.allSettled([open().finish(code, secret), open().finish(code, secret)]);
  const grants = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  t.equal(grants.length, 1);
  const certificate = new X509Certificate(grants[0]?.certificatePem ?? '');
  t.notMatch(certificate.subjectAltName, /role|operator|node/, 'older controllers find nobody in it');
  const { name, fingerprint = '' } = identify(certificate.raw, authority.certificatePem, clock.at);
  t.equal(name, '李明');
  t.has((await sessions.find('cli', fingerprint, { touch: false }))?.session, { address: laptop.address });
});

t.test('only a browser approves, and its approval ends with its session', async (t) => {
  const { logins, browser, actorBy, sessions, user } = await setUp();
  const { code, secret } = await logins.start(laptop);
  await t.rejects(logins.decide(code, 'approved', await actorBy('cli')), {
    code: 'permission_denied',
    reason: 'cli-login-needs-browser',
  });
  await logins.decide(code, 'approved', browser);
  await sessions.endAll(user);
  await t.rejects(logins.finish(code, secret), unknown);
});

t.test('denied, damaged and expired requests get nothing', async (t) => {
  const { logins, browser, clock } = await setUp();
  const finish = async (result: 'approved' | 'denied', request = laptop, laterMs = 0) => {
    const { code, secret } = await logins.start(request);
    await logins.decide(code, result, browser);
    clock.at += laterMs;
    return logins.finish(code, secret);
  };
  await t.rejects(finish('denied'), { code: 'permission_denied', reason: 'cli-login-denied' });
  await t.rejects(finish('approved', { ...laptop, csrPem: csrPem.slice(0, 99) }), {
    code: 'invalid_input',
    reason: 'csr-invalid',
  });
  await t.rejects(finish('approved', laptop, requestMs), unknown);
});

t.test('ten wrong codes are allowed, also if they arrive at once', async (t) => {
  const { logins, browser } = await setUp();
  const attempts = Array.from({ length: 15 }, () => logins.get('\0', browser).catch(({ reason }) => reason));
  t.equal((await Promise.all(attempts)).filter((reason) => reason === unknown.reason).length, 10);
  await t.rejects(logins.get((await logins.start(laptop)).code, browser), limited);
});

t.test('requests are limited by address and in total, and expired ones are deleted', async (t) => {
  const { logins, clock, store } = await setUp();
  for (let count = 0; count < 30; count += 1) await logins.start(laptop);
  await t.rejects(logins.start(laptop), limited);
  for (let count = 30; count < maxRequests; count += 1)
    await logins.start({ ...laptop, address: `127.0.1.${count % 200}` });
  await t.rejects(logins.start({ ...laptop, address: '127.0.2.1' }), limited);
  clock.at += requestMs;
  for (let count = 0; count < 6; count += 1) await logins.start(laptop);
  t.equal((await store.list(cliLoginsPrefix)).length, 6);
});
