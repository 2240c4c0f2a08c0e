import { needs } from '@shoal/common/testing/needs';
import { until } from '@shoal/common/testing/until';
import t from 'tap';
import { type CertificateFiles, createIssuer } from '../../base/etcd/certificates.test.support.js';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { startAcme } from './acme.test.support.js';
import type { AnswerChallenges } from './challenge-hosts.js';
import { type MockCa, problem, startMockCa } from './mock-ca.test.support.js';
import type { Renewal } from './schedule.js';

const minute = 60_000;
const day = 24 * 60 * minute;

const skip = needs('openssl');
let tls: CertificateFiles;
if (!skip) tls = createIssuer(t.testdir())('mock', 2);

const ordersAt = ({ requests }: MockCa) => requests.filter((path) => path === '/order').length;

t.test('without advice, it renews after two thirds of the lifetime', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { acme, order, clock, certificates } = await startAcme(t, ca);
  await order();
  // The CA's clock moves too.
  ca.answers.set('/dir', (response) => {
    ca.answers.delete('/dir');
    response.writeHead(404, { date: new Date(Date.now() + clock.aheadMs).toUTCString() }).end();
  });
  clock.aheadMs = 60 * day - minute;
  await acme.runIfDue();
  t.equal(ordersAt(ca), 1);
  t.match(acme.viewOf('shop'), { advised: false, clockWarning: undefined });
  clock.aheadMs = 60 * day + minute;
  await acme.runIfDue();
  t.equal(ordersAt(ca), 2);
  t.equal(certificates.get('shop')?.updatedBy, 'the controller');
});

t.test('a clock that jumps far ahead starts no renewal', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { acme, order, clock } = await startAcme(t, ca);
  await order();
  clock.aheadMs = 100 * day;
  await acme.runIfDue();
  t.equal(ordersAt(ca), 1);
  t.equal(acme.viewOf('shop')?.clockWarning, "The controller's clock is 100 d ahead of the CA's clock");
});

t.test('after 429, nothing is ordered before Retry-After, also by the next leader', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const first = await startAcme(t, ca);
  await first.order();
  ca.answers.set('/order', problem(429, 'rateLimited', { 'retry-after': '7200' }));
  const lastFailure = {
    reason: 'acme-ca-limit',
    message: `The CA at ${ca.host} reports a rate limit (HTTP 429): mock rateLimited`,
    hint: 'The CA asks to wait 2 h.',
  };
  await t.rejects(first.renew(), lastFailure);
  await first.acme.stop();
  ca.answers.clear();

  const { acme, renew, clock } = await startAcme(t, ca, { store: first.store });
  t.match(acme.viewOf('shop'), { state: 'failing', failures: 1, lastFailure });
  clock.aheadMs = 119 * minute;
  await acme.runIfDue();
  await t.rejects(renew(), { message: /^The CA has asked not to retry before 2.* UTC$/ });
  t.equal(ordersAt(ca), 2);
  clock.aheadMs = 121 * minute;
  await acme.runIfDue();
  t.match(acme.viewOf('shop'), { state: 'scheduled', failures: 0, lastFailure: null });
});

t.test('Retry-After as a date is read by the clock of the CA', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order, clock } = await startAcme(t, ca);
  clock.aheadMs = day;
  const retryAfter = new Date(Date.now() + 210 * minute).toUTCString();
  ca.answers.set('/order', problem(503, 'serverInternal', { 'retry-after': retryAfter }));
  await t.rejects(order(), { message: /HTTP 503/, hint: 'The CA asks to wait 3 h.' });
});

t.test("a day's Retry-After while the CA validates doesn't fail the order", { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order } = await startAcme(t, ca);
  const at = (path: string) => `https://${ca.host}/${path}`;
  const answer = (path: string, body: () => object) =>
    ca.answers.set(path, (response) =>
      response
        .writeHead(path === '/order' ? 201 : 200, { 'retry-after': '86400' })
        .end(JSON.stringify(body())),
    );
  const states = ['pending', 'pending', 'ready'];
  for (const path of ['/order', '/order/1'])
    answer(path, () => ({ status: states.shift(), authorizations: [at('authz')], finalize: at('finalize') }));
  const challenges = [{ type: 'http-01', status: 'processing', token: 'a' }];
  answer('/authz', () => ({ status: 'pending', identifier: { value: 'shop.example' }, challenges }));
  await t.resolves(order());
});

t.test('a refused nonce is replaced, but not forever', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order } = await startAcme(t, ca);
  ca.answers.set('/order', problem(400, 'badNonce'));
  await t.rejects(order(), { reason: 'acme-refused', message: /mock badNonce/ });
  t.equal(ordersAt(ca), 6);
});

t.test('500 is repeated twice, and then fails the attempt', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order, certificates, acme } = await startAcme(t, ca);
  ca.answers.set('/order', (response) => response.writeHead(500).end('<html>'));
  await t.rejects(order(), {
    reason: 'acme-ca-unavailable',
    message: `The CA at ${ca.host} has a server error (HTTP 500)`,
  });
  t.equal(ordersAt(ca), 3);
  t.strictSame([certificates.list(), acme.viewOf('shop')], [[], undefined]);
  ca.answers.set('/order', (response) => {
    ca.answers.clear();
    problem(500, 'serverInternal')(response);
  });
  await t.resolves(order(), 'a single one is no failure');
});

t.test('a CA that returns nothing, or nothing useful', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const silent = await startAcme(t, ca, { timing: { answerMs: 200, repeatMs: 1 } });
  const timeout = { reason: 'acme-timeout', message: `The CA at ${ca.host} didn't answer within 1 s` };
  ca.answers.set('/dir', () => undefined);
  await t.rejects(silent.order(), timeout);
  ca.answers.set('/dir', (response) => response.write('{'));
  await t.rejects(silent.order(), timeout, 'in the middle of the answer');
  const { order } = await startAcme(t, ca);
  ca.answers.set('/dir', (response) => response.destroy());
  await t.rejects(order(), { message: `The CA at ${ca.host} can't be reached: socket hang up` });
  ca.answers.set('/dir', (response) => response.end());
  await t.rejects(order(), {
    message: `The CA's answer can't be used: ${ca.directory} isn't an ACME directory`,
  });
  ca.answers.set('/dir', (response) => response.end('x'.repeat(600_000)));
  await t.rejects(order(), { message: /it is larger than 512 KiB$/ });
  ca.answers.set('/dir', (response) => response.writeHead(302).end());
  await t.rejects(order(), { message: /refused the request \(HTTP 302\)$/, hint: /--directory/ });
  ca.answers.clear();
  ca.answers.set('/order', (response) => response.writeHead(201).end('{}'));
  await t.rejects(order(), { reason: 'acme-answer-invalid', message: /^The CA's answer can't be used/ });
});

t.test("a wrong certificate from the CA isn't stored", { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order, certificates } = await startAcme(t, ca);
  for (const [flaw, message] of [
    ['key', /the certificate is for another key$/],
    ['name', /the certificate isn't valid for shop\.example$/],
    ['expired', /the certificate is valid from .* to .*, but it is /],
    ['chain', /a certificate in the chain isn't signed by the next one$/],
  ] as const) {
    ca.flaw = flaw;
    await t.rejects(order(), { reason: 'acme-answer-invalid', message });
  }
  t.strictSame(certificates.list(), []);
});

t.test(
  'a renewal in progress refuses a second one, and counts as failed if its controller stops',
  { skip },
  async (t) => {
    const ca = await startMockCa(t, tls);
    const one = await startAcme(t, ca);
    await one.order();
    const two = await startAcme(t, ca, { store: one.store });
    ca.answers.set('/order', () => undefined);
    const stopped = t.rejects(one.renew(), { message: 'The controller stopped during the order' });
    await until('the order', () => ordersAt(ca) === 2);
    t.equal(one.acme.viewOf('shop')?.state, 'ordering');
    const busy = { reason: 'acme-order-in-progress', message: 'Certificate "shop" is already being ordered' };
    for (const second of [one.order, one.renew, two.renew]) await t.rejects(second(), busy);
    await one.acme.stop();
    await stopped;

    const { acme } = await startAcme(t, ca, { store: one.store });
    t.match(acme.viewOf('shop'), {
      state: 'failing',
      failures: 1,
      lastFailure: { reason: 'acme-interrupted' },
    });
    t.equal(ordersAt(ca), 2, 'the restart orders nothing');
  },
);

t.test('a version that is set back is renewed by its own expiry', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { acme, order, renew, certificates, store } = await startAcme(t, ca);
  await order();
  const first = certificates.open('shop') ?? { chain: '', key: '' };
  await renew();
  const stored = await certificates.put({ ...first, name: 'shop', source: 'acme', by: 'ada' });
  await acme.runIfDue();
  const renewal = await getJson<Renewal>(store, keys.acmeRenewal('shop'));
  t.equal(renewal?.value.issued.serial, stored.source === 'acme' && stored.details[0]?.serial);
  t.equal(ordersAt(ca), 2);
});

t.test('undoing an order at another CA also undoes it for the renewals', { skip }, async (t) => {
  const [ca, staging] = [await startMockCa(t, tls), await startMockCa(t, tls)];
  const { acme, order, renew, certificates } = await startAcme(t, ca);
  await order();
  const first = certificates.open('shop') ?? { chain: '', key: '' };
  await order({ directory: staging.directory });
  await certificates.put({ ...first, name: 'shop', source: 'acme', by: 'ada' });
  await renew();
  t.equal(acme.viewOf('shop')?.directory, ca.directory);
  t.strictSame([ordersAt(ca), ordersAt(staging)], [2, 1]);
});

t.test('it renews at a CA that refuses to read accounts', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order, renew } = await startAcme(t, ca);
  ca.answers.set('/account/1', problem(400, 'malformed'));
  await order();
  await renew();
  t.equal(ca.requests.filter((path) => path === '/certificate').length, 2);
});

t.test("404 from a CA's lagging replica is repeated, but not forever", { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order } = await startAcme(t, ca);
  ca.answers.set('/finalize', problem(404, 'malformed'));
  await t.rejects(order(), { message: /HTTP 404/, hint: /Try again later/ });
  t.equal(ca.requests.filter((path) => path === '/finalize').length, 5);
  for (const path of ['/finalize', '/certificate']) {
    ca.answers.set(path, (response) => {
      ca.answers.delete(path);
      problem(404, 'malformed')(response);
    });
  }
  await t.resolves(order());
});

t.test('an account that the CA has lost is created again', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order, renew } = await startAcme(t, ca);
  await order();
  ca.answers.set('/order', problem(400, 'accountDoesNotExist'));
  ca.answers.set('/account', (response) => {
    ca.answers.clear();
    response.writeHead(201).end('{}');
  });
  await renew();
  t.equal(ca.requests.filter((path) => path === '/account').length, 2);
});

t.test(
  'balancers get the hosts again after a restart, and lose them with the certificate',
  { skip },
  async (t) => {
    const ca = await startMockCa(t, tls);
    const sent: Parameters<AnswerChallenges>[0][] = [];
    const answerChallenges: AnswerChallenges = async (challenges) => {
      sent.push(challenges);
      return { answering: ['lb1'], missing: ['lb2'] };
    };
    const first = await startAcme(t, ca, { answerChallenges });
    t.match((await first.order())[2], "Warning: lb2 didn't confirm the change");
    await first.order({ name: 'blog', hosts: ['blog.example'] });
    await first.acme.stop();
    const { acme, certificates, store } = await startAcme(t, ca, { answerChallenges, store: first.store });
    await certificates.remove('shop');
    t.equal(acme.viewOf('shop'), undefined);
    await acme.runIfDue();
    await acme.runIfDue();
    t.strictSame(
      sent.map(({ hosts }) => hosts.join(' ')),
      ['shop.example', 'blog.example shop.example', 'blog.example shop.example', 'blog.example'],
    );
    t.equal(new Set(sent.map(({ thumbprint }) => thumbprint)).size, 1);
    t.equal(await store.get(keys.acmeRenewal('shop')), undefined);
  },
);

t.test('nothing is ordered if no balancer can answer', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const missing: string[] = [];
  const { order } = await startAcme(t, ca, { answerChallenges: async () => ({ answering: [], missing }) });
  const start = 'No balancer can answer the HTTP-01 challenge: ';
  await t.rejects(order(), { message: `${start}no node runs one that supports it` });
  missing.push('lb1');
  await t.rejects(order(), { reason: 'acme-no-balancer', message: `${start}lb1 didn't confirm the change` });
  t.equal(ordersAt(ca), 0);
});

t.test('wrong input is refused before the CA is contacted', { skip }, async (t) => {
  const ca = await startMockCa(t, tls);
  const { order } = await startAcme(t, ca);
  for (const [input, message] of [
    [{ hosts: ['*.shop.example'] }, '*.shop.example is a wildcard, which needs DNS-01'],
    ...['https://shop.example', 'shop.example/a', '127.0.0.1', 'a.*.example', '-a.example', 'a b'].map(
      (host) => [{ hosts: [host] }, `"${host}" isn't a host name`] as const,
    ),
    [{ dnsProvider: 'zone' }, 'There is no DNS provider "zone"; none exist yet'],
    [
      { directory: `http://${ca.host}/dir` },
      'is neither an https:// URL nor a known CA; available: letsencrypt,',
    ],
    [{ directoryCa: 'text' }, "The directory's CA isn't a certificate in PEM format"],
    [{ eabKeyId: 'kid' }, 'External account binding needs a key ID and exactly one key'],
    [{ eabKeyId: 'kid', eabKey: 'a key!' }, "The key for external account binding isn't base64url"],
  ] as const) {
    await t.rejects(order(input), { message });
  }
  t.strictSame(ca.requests, []);
});
