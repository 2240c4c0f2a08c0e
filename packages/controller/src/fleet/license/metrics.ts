import { type LicenseView, leaseStates } from '@shoal/common';
import type { Registry } from 'prom-client';
import { addGauge, addSeries, addTotal } from '../../base/metrics/metric-kinds.js';
import type { Nodes } from '../nodes/nodes.js';
import type { ClusterLicense } from './cluster-license.js';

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
export function addLicenseMetrics(
  registry: Registry,
  { license, leases, growth }: ClusterLicense,
  nodes: Nodes,
): void {
  addSeries(
    registry,
    'shoal_license_status',
    '1 for the current status of the license.',
    ['status', 'tier'],
    () => {
      const { status: present, tier } = license.view();
      return statuses.map((status) => [{ status, tier }, status === present]);
    },
  );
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
  const addUse = (name: string, help: string, use: 'limit' | 'used'): void =>
    addSeries(registry, name, help, ['what'], () => {
      const { limits } = license.view();
      return (['sites', 'nodes'] as const).map((what) => [{ what }, limits[what][use] ?? Infinity]);
    });
  addUse(
    'shoal_license_limit',
    'Number of locations and nodes that the license allows; +Inf: no limit.',
    'limit',
  );
  addUse('shoal_license_used', 'Number of locations and nodes that count against the license.', 'used');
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
  addSeries(
    registry,
    'shoal_node_leases',
    'Nodes by the last reported state of their lease.',
    ['state'],
    () => {
      const views = nodes.views();
      return leaseStates.map((state) => [
        { state },
        views.filter(({ lease }) => lease?.state === state).length,
      ]);
    },
  );
  addTotal(registry, 'shoal_leases_granted_total', 'Leases granted since the start.', () => leases.granted);
  addTotal(
    registry,
    'shoal_growth_refused_total',
    'Nodes and moves refused because of license limits since the start.',
    () => growth.refused,
  );
}
