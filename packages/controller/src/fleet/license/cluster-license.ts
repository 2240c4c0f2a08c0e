import type { ClockReading, Logger, TrustedLicenseKeys } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import type { Store } from '../../base/store/store.js';
import type { ClusterIdentity } from '../../records/cluster/cluster-identity.js';
import type { EventBus } from '../nodes/event-bus.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Fleet } from './growth.js';
import { GrowthGate } from './growth-gate.js';
import { Leases } from './leases.js';
import { LicenseKeeper } from './license-keeper.js';
import { Serials } from './serials.js';
import { StoredClock } from './stored-clock.js';

/**
 * A new leader believes that this much time has passed since the last one stored its clock, ms. Otherwise a few
 * elections in a day would add up to a jump.
 */
const handoverMs = 60_000;

/** Parts that license management needs. */
export interface ClusterLicenseDeps {
  readonly config: Pick<BaseConfig, 'leaseTtlMs' | 'license'>;
  readonly trustedLicenseKeys: TrustedLicenseKeys;
  readonly readClock: () => ClockReading;
  /** Whether several controllers share the store. */
  readonly isShared?: boolean;
  readonly store: Store;
  readonly cluster: Pick<ClusterIdentity, 'id' | 'signingKey'>;
  readonly nodes: Pick<Nodes, 'renewLeases' | 'holds' | 'measured'>;
  readonly fleet: () => Fleet;
  readonly events: Pick<EventBus, 'publish'>;
  readonly logger: Logger;
}

/** The cluster's license, the leases that it grants, and its limits on growth. */
export interface ClusterLicense {
  readonly license: LicenseKeeper;
  readonly leases: Leases;
  readonly growth: GrowthGate;
}

/**
 * Checks the installed licenses and keeps checking them. When the license in force changes, every connected
 * node gets a new lease immediately.
 */
export async function openClusterLicense(deps: ClusterLicenseDeps): Promise<ClusterLicense> {
  const { config, store, cluster, nodes, fleet, events, logger } = deps;
  const clock = await StoredClock.open({ store, read: deps.readClock, logger });
  if (deps.isShared) clock.bridge(handoverMs);
  const license = await LicenseKeeper.open({
    store,
    clusterId: cluster.id,
    trust: deps.trustedLicenseKeys,
    ...(config.license === undefined ? {} : { file: config.license }),
    installsFile: deps.isShared === true,
    leaseTtlMs: config.leaseTtlMs,
    clock,
    fleet,
    logger,
  });
  // The trusted time lags on another host and after downtime. Leases granted since the last backup have
  // serials below the wall clock's time, so new serials start there.
  const now = (): number => Math.max(license.now(), clock.wall);
  const serials = await Serials.open({ store, now, logger });
  const leases = new Leases({
    clusterId: cluster.id,
    privateKeyPem: cluster.signingKey.privateKeyPem,
    effective: () => license.effective,
    ttlMs: config.leaseTtlMs,
    serial: () => serials.next(),
    now: () => license.now(),
  });
  const growth = new GrowthGate({
    limits: () => ({ name: license.name, ...license.effective.limits }),
    fleet,
  });
  license.onChange(() => renewLeases({ leases, nodes, logger }, 0));
  license.onLicenseChange((change) =>
    events.publish({ type: 'license', ...change, license: license.view() }),
  );
  license.start();
  return { license, leases, growth };
}

/**
 * Renews leases of connected nodes that are older than `olderMs`. Failures are logged, and retried at the
 * next call.
 */
export function renewLeases(
  {
    leases,
    nodes,
    logger,
  }: {
    readonly leases: Leases;
    readonly nodes: Pick<Nodes, 'renewLeases' | 'holds' | 'measured'>;
    readonly logger: Logger;
  },
  olderMs: number,
): void {
  let failed = 0;
  let last: unknown;
  nodes.renewLeases(olderMs, (session) => {
    // A controller on hold may lack the newest license, so it doesn't change a licensed node's tier.
    const tier = nodes.measured(session.node)?.lease?.tier ?? 'free';
    if (nodes.holds.isHeld && tier !== 'free' && tier !== leases.tier) return false;
    try {
      session.outbox.put({ lease: leases.grant(session.node) });
      return true;
    } catch (error) {
      failed += 1;
      last = error;
      return false;
    }
  });
  if (failed > 0) logger.error({ err: last, nodes: failed }, 'leases not renewed');
}
