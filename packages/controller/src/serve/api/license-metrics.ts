import { type LicenseView, leaseStates } from '@shoal/common';
import { Gauge, type Registry } from 'prom-client';
import type { GrowthGate } from '../../fleet/license/growth-gate.js';
import type { Leases } from '../../fleet/license/leases.js';
import type { LicenseKeeper } from '../../fleet/license/license-keeper.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import { addGauge, addTotal } from './metric-kinds.js';

export interface LicenseMetricsComponents {
  readonly license: Pick<LicenseKeeper, 'view'>;
  readonly nodes: Pick<Nodes, 'views'>;
  readonly leases: Pick<Leases, 'granted'>;
  readonly growth: Pick<GrowthGate, 'refused'>;
}

const statuses = Object.keys({
  none: 0,
  refused: 0,
  'not-yet-valid': 0,
  active: 0,
  expiring: 0,
  grace: 0,
  expired: 0,
} satisfies Record<LicenseView['status'], 0>);

/** Problems that need no attention: a newer license is in force, or the status already shows the expiry. */
const settled: readonly string[] = ['superseded', 'expired'];

/** Adds metrics of the license, its use, and the nodes' leases. */
export function addLicenseMetrics(registry: Registry, components: LicenseMetricsComponents): void {
  const { license, leases, growth } = components;
  const registers = [registry];
  new Gauge({
    name: 'shoal_license_status',
    help: '1 for the current status of the license.',
    labelNames: ['status', 'tier'],
    registers,
    collect() {
      // Removes the series of an earlier tier.
      this.reset();
      const { status: present, tier } = license.view();
      for (const status of statuses) this.set({ status, tier }, status === present ? 1 : 0);
    },
  });
  addGauge(
    registry,
    'shoal_license_expires_seconds',
    'When the license expires, seconds since the epoch; 0: no license.',
    () => (license.view().expiresAt ?? 0) / 1000,
  );
  addGauge(
    registry,
    'shoal_license_grace_ends_seconds',
    "When the license's grace period ends, seconds since the epoch; 0: no license.",
    () => (license.view().graceEndsAt ?? 0) / 1000,
  );
  addGauge(
    registry,
    'shoal_license_covered_until_seconds',
    'End of the time that is licensed without a gap, seconds since the epoch; 0: no license is in force.',
    () => (license.view().coveredUntil ?? 0) / 1000,
  );
  const addUse = (name: string, help: string, what: 'limit' | 'used'): void => {
    new Gauge({
      name,
      help,
      labelNames: ['what'],
      registers,
      collect() {
        const { sites, nodes } = license.view().limits;
        for (const [label, use] of [['sites', sites] as const, ['nodes', nodes] as const])
          this.set({ what: label }, use[what] ?? Number.POSITIVE_INFINITY);
      },
    });
  };
  addUse(
    'shoal_license_limit',
    'Number of sites and nodes that the license allows; +Inf: no limit.',
    'limit',
  );
  addUse('shoal_license_used', 'Number of sites and nodes in the cluster.', 'used');
  addGauge(
    registry,
    'shoal_license_problems',
    'Licenses that are not in use because of a problem, except expired and superseded ones.',
    () => license.view().problems.filter(({ reason }) => !settled.includes(reason)).length,
  );
  addGauge(
    registry,
    'shoal_license_warnings',
    'License warnings that need attention. See: shoal license show.',
    () => license.view().warnings.length,
  );
  addLeaseMetrics(registry, components);
  addTotal(registry, 'shoal_leases_granted_total', 'Leases granted since the start.', () => leases.granted);
  addTotal(
    registry,
    'shoal_growth_refused_total',
    'Nodes and moves refused because of license limits since the start.',
    () => growth.refused,
  );
}

function addLeaseMetrics(registry: Registry, { nodes }: Pick<LicenseMetricsComponents, 'nodes'>): void {
  new Gauge({
    name: 'shoal_node_leases',
    help: 'Nodes by the last reported state of their lease.',
    labelNames: ['state'],
    registers: [registry],
    collect() {
      const views = nodes.views();
      for (const state of leaseStates)
        this.set({ state }, views.filter(({ lease }) => lease?.state === state).length);
    },
  });
}
