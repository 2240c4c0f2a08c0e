import { type ClockReading, createLogger, type LicenseChange } from '@shoal/common';
import { type TestLicense, TestVendor } from '@shoal/common/testing';
import type { Test } from 'tap';
import type { Actor } from '../../base/callers/actor.js';
import { MemoryStore } from '../../base/store/memory-store.js';
import type { NodePlace } from '../../records/manifests/manifests.js';
import { LicenseKeeper } from './license-keeper.js';
import { StoredClock } from './stored-clock.js';

export const day = 86_400_000;
export const hour = 3_600_000;
/** Start time of vendor and cluster. */
export const start: number = Date.parse('2026-03-01T00:00:00Z');
export const ann: Actor = { name: 'ann', role: 'admin', door: 'grpc' };

/** A host whose clocks the test sets. */
class Host {
  wall: number = start;
  bootTime: number = 1000;
  bootId = 'boot-1';
  readonly read = (): ClockReading => ({ wall: this.wall, bootId: this.bootId, bootTime: this.bootTime });
  pass(ms: number): void {
    this.wall += ms;
    this.bootTime += ms;
  }
}

/** What license keepers are tested with. */
export interface World {
  readonly store: MemoryStore;
  readonly host: Host;
  readonly vendor: TestVendor;
  readonly log: string[];
  /** Changes reported by the keepers. */
  readonly changes: LicenseChange[];
  readonly places: NodePlace[];
  /** The text of a license from `TestVendor`, relative to the host's time. */
  issue(license?: TestLicense): Promise<string>;
  /** Starts a controller, optionally with a license file, other trusted keys or another cluster id. */
  open(file?: string, trust?: TestVendor['trust'], clusterId?: string): Promise<LicenseKeeper>;
}

/** A cluster c1 without licenses. */
export async function world(t: Test): Promise<World> {
  const host = new Host();
  const vendor = await TestVendor.create(() => host.wall);
  const store = new MemoryStore();
  const log: string[] = [];
  const changes: LicenseChange[] = [];
  const places: NodePlace[] = [];
  const logger = createLogger({
    name: 'test',
    level: 'info',
    destination: { write: (line) => log.push(line) },
  });
  return {
    store,
    host,
    vendor,
    log,
    changes,
    places,
    issue: (license) => vendor.issue({ id: 'L-1', ...license }),
    async open(file, trust = vendor.trust, clusterId = 'c1') {
      const clock = await StoredClock.open({ store, read: host.read, logger });
      const keeper = await LicenseKeeper.open({
        ...{ store, clusterId, trust, clock, logger },
        ...(file === undefined ? {} : { file }),
        leaseTtlMs: undefined,
        fleet: () => ({ places, contents: [] }),
      });
      keeper.onLicenseChange((change) => changes.push(change));
      t.teardown(() => keeper.stop());
      return keeper;
    },
  };
}
