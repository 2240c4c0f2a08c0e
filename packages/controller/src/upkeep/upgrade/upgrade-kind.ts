import { compareVersions, orderOf, orderParams, packagesFor } from '@shoal/common';
import type { MaintenanceKind, MaintenanceRequest } from '../maintenance/kind.js';
import type { StoredUpgrade } from './next-step.js';

/** The agents' part of an upgrade. */
export const upgradeKind: MaintenanceKind = {
  name: 'upgrade',
  // Services under systemd keep running while their agent restarts.
  drains: false,
  command: 'shoal upgrade',
  isCurrent: ({ agentVersion }, { version }) => agentVersion === version,
  skip({ agentVersion, facts }, params) {
    const order = orderOf(params);
    if (order.action === 'roll-back') return undefined;
    if (compareVersions(agentVersion, order.version) > 0) return `runs the newer version ${agentVersion}`;
    if (facts['osFamily'] === 'redhat')
      return 'uses .rpm packages; copy the new ones to the host, and run there: dnf upgrade ./shoal-*.rpm';
    const { missing } = packagesFor('shoal-agent', facts['arch'] ?? '', order);
    return missing.length === 0 ? undefined : `needs more packages: shoal upgrade add ${missing.join(' ')}`;
  },
  verify: ({ agentVersion }, { version }) =>
    agentVersion === version ? undefined : `its agent runs version ${agentVersion}, expected ${version}`,
  undo: ({ agentVersion }, params) =>
    orderParams({ ...orderOf(params), action: 'roll-back', version: agentVersion, packages: [] }),
};

/** Time that the upgrade script may need to install packages, with the wait for apt's lock, ms. */
const installMs = 600_000;

/**
 * The run that upgrades the agents. It outlasts the hosts' own timers, so that it sees their rollbacks.
 * `gateMs` extends those timers.
 */
export function agentsRequest(
  { view, seconds, packages, keys, batch }: StoredUpgrade,
  gateMs: number = 0,
): MaintenanceRequest {
  const trial = seconds + Math.ceil(gateMs / 1000);
  return {
    kind: 'upgrade',
    title: `Upgrade of the agents to ${view.to}`,
    params: orderParams({ id: view.id, action: 'install', version: view.to, seconds: trial, packages, keys }),
    batch: batch.endsWith('%') ? batch : Number(batch),
    timeoutMs: installMs + trial * 1000,
  };
}
