import { createLogger, createSigningKey, type Lease, verifyDocument } from '@shoal/common';
import t from 'tap';
import { MemoryStore } from '../../base/store/memory-store.js';
import { PauseReasons } from '../nodes/pause-reasons.js';
import { openClusterLicense } from './cluster-license.js';
import { hour, type World, world } from './license-world.test.support.js';

const signingKey = createSigningKey();
const logger = createLogger({ name: 'test', level: 'silent' });

/** Starts the part of the controller that grants leases. Returns a function that grants one. */
async function granting(w: World, store = w.store, isShared = false): Promise<(node: string) => Lease> {
  const { license, leases } = await openClusterLicense({
    config: { leaseTtlMs: undefined },
    trustedLicenseKeys: w.vendor.trust,
    readClock: w.host.read,
    store,
    isShared,
    cluster: { id: 'c1', signingKey },
    fleet: () => ({ places: [], contents: [] }),
    nodes: {
      holds: new PauseReasons(),
      measured: () => null,
      renewLeases: () => undefined,
    },
    events: { publish: () => undefined },
    logger,
  });
  await license.stop();
  return (node) => {
    const { payload, signature } = leases.grant(node) as { payload: Buffer; signature: Buffer };
    return verifyDocument<Lease>({ payload, signature }, signingKey.publicKeyPem, 'lease');
  };
}

t.test('a backup restored on another host grants leases with higher serials than before', async (t) => {
  const w = await world(t);
  await granting(w);
  const backup = new MemoryStore();
  for (const { key, value } of await w.store.list('', { limit: 1000 }))
    await backup.transact({ writes: [{ type: 'put', key, value }] });
  w.host.pass(6 * hour);
  const last = (await granting(w))('a').serial;
  w.host.pass(hour);
  w.host.bootId = 'another-host';
  w.host.bootTime = 5000;
  const lease = (await granting(w, backup))('a');
  t.ok(lease.issuedAt < w.host.wall - 6 * hour, 'its time is behind, like after a long outage');
  t.ok(lease.serial > last, `${lease.serial} after ${last}`);
});

t.test('the trusted time keeps up through many elections on other hosts', async (t) => {
  const w = await world(t);
  for (let election = 0; election < 20; election += 1) {
    await granting(w, w.store, true);
    w.host.pass(40_000);
    w.host.bootId = `host-${election}`;
  }
  t.equal((await granting(w, w.store, true))('a').issuedAt, w.host.read().wall);
});
