import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { needs } from '@shoal/common/testing/needs';
import t from 'tap';
import { putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import { openSealingKey } from '../vault/sealing-key.js';
import { CertificateStore, maxCertificates } from './certificate-store.js';
import { TestAuthority } from './openssl.test.support.js';

const skip = needs('openssl');
let ca: TestAuthority;
let shop: { name: string; source: 'imported'; chain: string; key: string; by: string };
if (!skip) {
  ca = new TestAuthority(t.testdir());
  ca.issue('shop');
  shop = {
    name: 'shop',
    source: 'imported',
    chain: ca.text('shop.pem'),
    key: ca.text('shop.key'),
    by: 'ann',
  };
}
const sealingKey = randomBytes(32);
const now = (): number => 1;

t.test("keys are stored encrypted, and can't be moved to another name", { skip }, async (t) => {
  const store = new MemoryStore();
  const certificates = await CertificateStore.open({ store, sealingKey, now });
  await certificates.put(shop);
  const stored = await certificates.put(shop);
  t.strictSame(stored.hosts, ['shop.example']);
  t.notMatch(
    Buffer.concat((await store.list('')).map(({ value }) => value)).toString(),
    shop.key.slice(70, 90),
  );
  await store.transact({ writes: [putJson(keys.certificate('other'), { ...stored, name: 'other' })] });
  const again = await CertificateStore.open({ store, sealingKey, now });
  t.strictSame(again.open('shop'), { version: stored.version, chain: shop.chain, key: shop.key });
  t.throws(() => again.open('other'), { code: 'permission_denied' });
  await again.remove('shop');
  t.strictSame(
    (await store.list('')).map(({ key }) => key),
    [keys.certificate('other')],
  );
});

t.test('of two controllers that renew at once, one fails with all its writes', { skip }, async (t) => {
  const store = new MemoryStore();
  const first = await CertificateStore.open({ store, sealingKey, now });
  const { version } = await first.put(shop, { expectedVersion: null });
  const second = await CertificateStore.open({ store, sealingKey, now });
  const results = await Promise.allSettled(
    [first, second].map((one, index) =>
      one.put(shop, { expectedVersion: version, writes: [putJson(`marks/${index}`, true)] }),
    ),
  );
  t.strictSame(
    results.flatMap((result) => (result.status === 'rejected' ? result.reason.message : [])),
    ['Certificate "shop" was changed at the same time'],
  );
  t.equal((await store.list('marks/')).length, 1);
  t.equal((await second.previous('shop'))?.version, version);
});

t.test('at the limit, certificates can be renewed but not added', async (t) => {
  const certificates = await CertificateStore.open({ store: new MemoryStore(), sealingKey, now });
  const put = (name: string) => certificates.put({ name, source: 'cluster', hosts: [], days: 1, by: 'ann' });
  for (let count = 0; count < maxCertificates; count += 1) await put(`c${count}`);
  await t.rejects(put('more'), { code: 'resource_exhausted' });
  await t.resolves(put('c0'));
});

t.test('a lost secrets.key is not replaced until the certificates are removed', { skip }, async (t) => {
  const store = new MemoryStore();
  const dataDir = t.testdir();
  const open = async () =>
    CertificateStore.open({ store, sealingKey: await openSealingKey(dataDir, store), now });
  await (await open()).put(shop);
  await rm(join(dataDir, 'secrets.key'));
  const locked = await open();
  t.throws(() => locked.open('shop'), { message: 'secrets.key is missing' });
  await t.rejects(locked.put(shop), { message: 'secrets.key is missing' });
  await locked.remove('shop');
  await t.resolves((await open()).put(shop));
});
