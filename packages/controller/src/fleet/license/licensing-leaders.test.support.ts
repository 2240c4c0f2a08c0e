import assert from 'node:assert/strict';
import { createLogger, createSigningKey, type Lease, longestLeaseMs, verifyDocument } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import type { EtcdLeaders } from '../../base/etcd/leaders.test.support.js';
import type { Entry, Store } from '../../base/store/store.js';
import { type ClusterLicense, openClusterLicense } from './cluster-license.js';
import { ann, day } from './license-world.test.support.js';

const signingKey = createSigningKey();
const logger = createLogger({ name: 'test', level: 'silent' });

interface Cluster {
  readonly leaders: EtcdLeaders;
  /** The store just after the license was installed. */
  readonly backup: readonly Entry[];
  /** The highest serial that the store must know of. */
  serial: number;
}

/** What a new leader starts with. `ahead`: its clock minus true time, ms. */
interface Change {
  readonly cluster: string;
  readonly termMs: number;
  readonly ahead: number;
  readonly restore: boolean;
}

/**
 * The controller's licensing for the agent's lease simulation, in virtual time. Three hosts take turns to lead,
 * and each knows only what is in the store. Throws if one of them repeats a serial or loses the license.
 */
export class LicensingLeaders {
  readonly #newLeaders: () => Promise<EtcdLeaders>;
  readonly #clusters = new Map<string, Cluster>();
  #now = 0;
  readonly #vendor = TestVendor.create(() => this.#now);
  #leader: ClusterLicense | undefined;
  #wasClockWrong = false;
  #changes = 0;

  /** `newLeaders`: provides an empty store for each cluster. */
  constructor(newLeaders: () => Promise<EtcdLeaders>) {
    this.#newLeaders = newLeaders;
  }

  /** Writes of former leaders that etcd has refused. */
  get refused(): number {
    return [...this.#clusters.values()].reduce((sum, { leaders }) => sum + leaders.refused, 0);
  }

  async change(to: Change, now: number): Promise<void> {
    this.#now = Math.floor(now);
    this.#wasClockWrong ||= to.ahead !== 0;
    const cluster = this.#clusters.get(to.cluster) ?? (await this.#create(to));
    if (to.restore) await cluster.leaders.erase();
    const store = await cluster.leaders.next();
    if (to.restore) {
      await store.transact({ writes: cluster.backup.map(({ key, value }) => ({ type: 'put', key, value })) });
      cluster.serial = 0;
    }
    // Only now, so that the former leader can't save anything as it stops.
    await this.stop();
    this.#leader = await this.#open(store, to);
    // This node never reports its last serial, so only the store can make its serials rise.
    const { serial } = this.#grant('silent');
    assert(serial > cluster.serial, `serial ${serial} follows ${cluster.serial}`);
    cluster.serial = serial;
  }

  hello(serial: number): void {
    this.#leader?.leases.lastSerial('n', serial);
  }

  lease(now: number): Lease {
    this.#now = Math.floor(now);
    return this.#grant('n');
  }

  async stop(): Promise<void> {
    await this.#leader?.license.stop();
  }

  #grant(node: string): Lease {
    const signed = this.#leader?.leases.grant(node) as { payload: Buffer; signature: Buffer };
    const lease = verifyDocument<Lease>(signed, signingKey.publicKeyPem, 'lease');
    // A clock that is wrong by years can end the license.
    if (!this.#wasClockWrong) assert.equal(lease.tier, 'premium');
    return lease;
  }

  async #create(to: Change): Promise<Cluster> {
    const leaders = await this.#newLeaders();
    const store = await leaders.next();
    const { license } = await this.#open(store, { ...to, ahead: 0 });
    const terms = { tier: 'premium', leaseMs: longestLeaseMs, expiresAt: this.#now + 365 * day };
    await license.install(await (await this.#vendor).issue(terms), ann);
    await license.stop();
    const cluster = { leaders, backup: await store.list(''), serial: 0 };
    this.#clusters.set(to.cluster, cluster);
    return cluster;
  }

  async #open(store: Store, { cluster, termMs, ahead }: Change): Promise<ClusterLicense> {
    this.#changes += 1;
    const bootId = `host-${this.#changes % 3}`;
    return openClusterLicense({
      config: { leaseTtlMs: termMs },
      trustedLicenseKeys: (await this.#vendor).trust,
      readClock: () => ({ wall: this.#now + ahead, bootId, bootTime: this.#now }),
      store,
      cluster: { id: cluster, signingKey },
      fleet: () => ({ places: [], contents: [] }),
      nodes: { renewLeases: () => undefined } as never,
      events: { publish: () => undefined },
      logger,
    });
  }
}
