import { randomBytes, X509Certificate } from 'node:crypto';
import { Resolver } from 'node:dns/promises';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t, { type Test } from 'tap';
import { startEtcd, takeFence } from '../../base/etcd/etcd.test.support.js';
import { EtcdStore } from '../../base/etcd/etcd-store.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { parseChain } from '../../records/certificates/certificate-details.js';
import { disclosing, startAcme, startBalancer } from './acme.test.support.js';
import { type Pebble, randomLoopback, startPebble } from './pebble.test.support.js';
import type { DnsProvider } from './settings.js';

const hour = 3_600_000;
const day = 24 * hour;

const skip = needs('pebble', 'openssl', 'curl');
const host = randomLoopback();
const { port: httpPort, answerChallenges } = await startBalancer(t, host);
let pebble: Pebble;
if (!skip) pebble = await startPebble(t, { host, httpPort });

const issuedCount = () => pebble.output().match(/Issued certificate serial/g)?.length ?? 0;

async function textOf(store: Store): Promise<string> {
  return (await store.list('')).map(({ value }) => Buffer.from(value).toString()).join();
}

/** A provider whose command changes pebble's DNS server, and records its calls. */
async function scriptProvider(t: Test): Promise<{ provider: DnsProvider; calls: () => Promise<string[]> }> {
  const command = join(t.testdir(), 'hook');
  await pebble.writeHook(command);
  const limits = { timeoutMs: 20_000, propagationTimeoutMs: 20_000 };
  return {
    provider: { name: 'zone', hook: { command }, resolvers: [pebble.dnsServer], ...limits },
    calls: async () => (await readFile(`${command}.calls`, 'utf8')).trim().split('\n'),
  };
}

t.test('HTTP-01 gets a certificate for all names, and a forced renewal replaces it', { skip }, async (t) => {
  const { acme, order, renew, certificates, store } = await startAcme(t, pebble, { answerChallenges });
  await t.rejects(order({ agreeTerms: false }), {
    reason: 'acme-terms-not-agreed',
    message: /^The CA at .*:14000 requires that you agree to its terms: data:text/,
  });
  t.match(await order({ hosts: ['Shop.example', 'bücher.example'], email: 'ops@shop.example' }), [
    `Contacting the CA at ${host}:14000`,
    'HTTP-01 challenges are answered by lb1',
    /^Waiting for the CA to validate .*shop\.example/,
    'Waiting for the CA to issue the certificate',
    /^Stored the certificate, which is valid until /,
  ]);
  const first = certificates.open('shop');
  t.match(certificates.get('shop'), {
    source: 'acme',
    updatedBy: 'ada',
    details: [{ keyType: 'ECDSA P-256' }],
  });
  t.strictSame(certificates.get('shop')?.hosts.toSorted(), ['shop.example', 'xn--bcher-kva.example']);
  t.ok(
    parseChain(first?.chain ?? '')
      .at(-1)
      ?.verify(new X509Certificate(pebble.root).publicKey),
  );
  t.match(acme.viewOf('shop'), { state: 'scheduled', challenge: 'http-01', advised: true, failures: 0 });
  t.notMatch(await textOf(store), 'PRIVATE KEY');

  await renew();
  t.not(certificates.open('shop')?.key, first?.key, 'with a new key');
  t.match(pebble.output(), 'is a replacement of');

  await order({
    name: 'old',
    hosts: ['old.example'],
    keyType: 'rsa',
    agreeTerms: false,
    email: 'b@shop.example',
  });
  t.match(
    certificates.get('old'),
    { details: [{ keyType: 'RSA 2048' }] },
    'the terms are agreed to only once',
  );
});

t.test('a refused name and a failed validation leave the existing certificate', { skip }, async (t) => {
  const { acme, order, certificates } = await startAcme(t, pebble, { answerChallenges });
  await order();
  const { version } = certificates.require('shop');
  await t.rejects(order({ hosts: ['blocked.example'] }), {
    reason: 'acme-refused',
    message: /refused the request \(HTTP 400\): .*forbidden by policy: "blocked\.example"/,
    hint: 'Leave that name out, or use another CA.',
  });
  // The name has no address.
  await pebble.dns('set-servfail', { host: 'lost.example.' });
  await t.rejects(order({ hosts: ['shop.example', 'lost.example'] }), {
    reason: 'acme-validation-failed',
    message: /^The CA couldn't validate lost\.example: .*lost\.example/,
    hint: /port 80/,
  });
  t.equal(certificates.require('shop').version, version);
  t.match(acme.viewOf('shop'), { hosts: ['shop.example'], state: 'scheduled' });
});

t.test('a hook that replaces the record gets a wildcard with its apex too', { skip }, async (t) => {
  const { provider } = await scriptProvider(t);
  const command = join(t.testdirName, 'replacing');
  await writeFile(command, '#!/bin/sh\ncd "$(dirname "$0")" && ./hook cleanup "$2" && exec ./hook "$@"\n', {
    mode: 0o755,
  });
  const dnsProviders = [{ ...provider, hook: { command }, propagationTimeoutMs: 1000 }];
  const { order, certificates } = await startAcme(t, pebble, { dnsProviders });
  const hosts = ['*.turns.example', 'turns.example'];
  await order({ hosts, dnsProvider: 'zone' });
  t.strictSame(certificates.get('shop')?.hosts.toSorted(), hosts);
});

t.test(
  'DNS-01 gets a wildcard with its apex, follows a CNAME, and removes the records',
  { skip },
  async (t) => {
    const { provider, calls } = await scriptProvider(t);
    const { acme, order, certificates } = await startAcme(t, pebble, { dnsProviders: [provider] });
    await pebble.dns('set-cname', {
      host: '_acme-challenge.other.example.',
      target: 'other.proofs.example.',
    });
    const hosts = ['*.shop.example', 'other.example', 'shop.example'];
    await order({ hosts, dnsProvider: 'zone' });
    t.strictSame(certificates.get('shop')?.hosts.toSorted(), hosts);
    t.match(acme.viewOf('shop'), { challenge: 'dns-01', dnsProvider: 'zone' });
    const names = ['_acme-challenge.shop.example.', '_acme-challenge.shop.example.', 'other.proofs.example.'];
    t.strictSame(
      (await calls()).sort(),
      ['cleanup', 'present'].flatMap((action) => names.map((name) => `${action} ${name}`)),
    );
    const resolver = new Resolver();
    resolver.setServers([pebble.dnsServer]);
    await t.rejects(resolver.resolveTxt('_acme-challenge.shop.example'), { code: 'ENODATA' });
  },
);

t.test("the CA isn't asked to validate a record that doesn't appear", { skip }, async (t) => {
  const { provider, calls } = await scriptProvider(t);
  const { order } = await startAcme(t, pebble, {
    dnsProviders: [{ ...provider, propagationTimeoutMs: 1000 }],
  });
  await pebble.dns('set-servfail', { host: '_acme-challenge.slow.example.' });
  await t.rejects(order({ hosts: ['slow.example'], dnsProvider: 'zone' }), {
    reason: 'acme-dns-not-visible',
    message: `The TXT record _acme-challenge.slow.example. didn't appear at ${pebble.dnsServer} within 1 s: the query failed with ESERVFAIL`,
  });
  t.strictSame(await calls(), [
    'present _acme-challenge.slow.example.',
    'cleanup _acme-challenge.slow.example.',
  ]);
  t.notMatch(pebble.output(), 'slow.example"');
});

t.test('two controllers that are advised to renew at once make one order', { skip }, async (t) => {
  let isPaused = false;
  const one = await startAcme(t, pebble, { answerChallenges, isPaused: () => isPaused });
  await one.order();
  const two = await startAcme(t, pebble, { answerChallenges, isPaused: () => isPaused, store: one.store });
  const runBoth = () => Promise.all([one, two].map(({ acme }) => acme.runIfDue()));
  const { version, chain = '' } = one.certificates.open('shop') ?? {};
  const suggestedWindow = { start: new Date(Date.now() - 2 * hour), end: new Date(Date.now() - hour) };
  await pebble.advise(String(parseChain(chain)[0]), { suggestedWindow });
  const before = issuedCount();

  await runBoth();
  t.equal(issuedCount(), before, "the CA isn't asked again before its Retry-After");
  isPaused = true;
  one.clock.aheadMs = two.clock.aheadMs = 7 * hour;
  await runBoth();
  t.equal(issuedCount(), before, 'nothing runs during a pause');
  isPaused = false;
  await runBoth();
  await runBoth();
  t.equal(issuedCount(), before + 1);
  t.equal((await one.certificates.previous('shop'))?.version, version, 'one version was stored');
});

t.test(
  'on etcd, the next leader continues the renewals, and the former one stores nothing',
  { skip: skip || needs('etcd') },
  async (t) => {
    const etcd = await startEtcd(t);
    const settings = etcd.settings();
    const lead = async () => {
      const client = await etcd.client(settings);
      await client.txn({ writes: [{ type: 'delete', key: 'leader' }] });
      const store = await EtcdStore.open(client, { fence: await takeFence(client) });
      t.teardown(() => store.close());
      return startAcme(t, pebble, { answerChallenges, store });
    };
    const former = await lead();
    await former.order();
    const first = former.certificates.open('shop');
    const next = await lead();
    t.strictSame(next.certificates.open('shop'), first);
    await t.rejects(former.renew(), { code: 'unavailable' });

    const suggestedWindow = { start: new Date(Date.now() - 2 * hour), end: new Date(Date.now() - hour) };
    await pebble.advise(String(parseChain(first?.chain ?? '')[0]), { suggestedWindow });
    next.clock.aheadMs = 7 * hour;
    await next.acme.runIfDue();
    t.equal((await next.certificates.previous('shop'))?.version, first?.version);
    t.match(next.acme.viewOf('shop'), { state: 'scheduled', failures: 0 });

    await next.certificates.remove('shop');
    await next.acme.runIfDue();
    t.strictSame(await next.store.list(keys.acmeRenewals), []);
  },
);

for (const [aheadMs, words] of [
  [day, 'ahead of'],
  [-day, 'behind'],
] as const) {
  t.test(
    `a clock one day ${words} the CA's is named, and doesn't change the renewal`,
    { skip },
    async (t) => {
      const { acme, order, clock, certificates } = await startAcme(t, pebble, { answerChallenges });
      clock.aheadMs = aheadMs;
      const warning = `The controller's clock is 24 h ${words} the CA's clock`;
      t.equal((await order())[1], `Warning: ${warning}. Renewals follow the CA's clock`);
      const { version, chain = '' } = certificates.open('shop') ?? {};
      // Already over for the clock that is ahead.
      const suggestedWindow = {
        start: new Date(Date.now() + 10 * hour),
        end: new Date(Date.now() + 11 * hour),
      };
      await pebble.advise(String(parseChain(chain)[0]), { suggestedWindow });
      clock.aheadMs += 6 * hour;
      await acme.runIfDue();
      t.equal(certificates.get('shop')?.version, version);
      const inHours = ((acme.viewOf('shop')?.nextAttemptAt ?? 0) - Date.now() - clock.aheadMs) / hour;
      t.ok(inHours > 9.9 && inHours < 11.1, `renewal in ${inHours} h`);
      t.match(acme.viewOf('shop')?.clockWarning, `h ${words} the CA's clock`);
    },
  );
}

t.test('external account binding takes its key from a secret, and stores none', { skip }, async (t) => {
  const key = randomBytes(32).toString('base64url');
  const strict = await startPebble(t, { httpPort, bindings: { 'kid-1': key } });
  await strict.dns('set-default-ipv4', { ip: host });
  const disclose = disclosing(`${key}\n`);
  const { order, certificates, store } = await startAcme(t, strict, { answerChallenges, disclose });
  await t.rejects(order(), { reason: 'acme-binding-missing', message: /requires external account binding$/ });
  await t.rejects(order({ eabKeyId: 'kid-1', eabKey: randomBytes(32).toString('base64url') }), {
    reason: 'acme-refused',
    message: /refused the request \(HTTP 403\): external account binding JWS verification error/,
  });
  await order({ eabKeyId: 'kid-1', eabSecret: 'eab' });
  t.equal(certificates.get('shop')?.source, 'acme');
  t.notMatch(await textOf(store), key);
  await t.rejects(order({ directory: pebble.directory }), {
    reason: 'acme-ca-untrusted',
    message: /^The TLS certificate of the CA at .* isn't trusted: /,
    hint: /--directory-ca/,
  });
});

t.test('a profile sets the lifetime, also of renewals', { skip }, async (t) => {
  const ca = await startPebble(t, { httpPort, profiles: { shortlived: 6, a: 30, b: 30, c: 30 } });
  await ca.dns('set-default-ipv4', { ip: host });
  const { order, renew, certificates } = await startAcme(t, ca, { answerChallenges });
  const daysLeft = () =>
    Math.round(
      (Date.parse(parseChain(certificates.open('shop')?.chain ?? '')[0]?.validTo ?? '') - Date.now()) / day,
    );
  await t.rejects(order({ profile: 'short' }), { message: /has no profile "short"$/, hint: /shortlived/ });
  await order({ profile: 'shortlived', hosts: [`${'a'.repeat(60)}.shop.example`] });
  t.equal(daysLeft(), 6);
  await renew();
  t.equal(daysLeft(), 6);
  t.equal(ca.output().match(/now \d+ accounts/g)?.length, 1, 'with one account');
});
