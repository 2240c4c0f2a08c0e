import {
  agentVersionsText,
  type MaintenanceRunView,
  type UpgradePlanView,
  upgradeSummary,
  type VersionsView,
} from '@shoal/common';
import { maintenanceText } from '../../terminal/output/maintenance.js';
import { formatTable } from '../../terminal/output/table.js';
import { type Palette, printable } from '../../terminal/output/text.js';

/** What an upgrade would do on each host. */
export function planText({ from, to, nodes }: UpgradePlanView): string {
  const upgrade = `upgrade to ${to}`;
  const rows = [
    { host: '(controller)', version: from, action: from === to ? 'up to date' : upgrade },
    ...nodes.map(({ node, agentVersion, status, message }) => ({
      host: node,
      version: agentVersion,
      action: status === 'skipped' ? `skip: ${message}` : message || upgrade,
    })),
  ];
  return formatTable(rows, [
    { heading: 'HOST', cell: ({ host }) => host },
    { heading: 'VERSION', cell: ({ version }) => printable(version) },
    { heading: 'PLAN', cell: ({ action }) => printable(action) },
  ]);
}

/** The newest upgrade with its nodes, and the versions that run now. */
export function versionsText(view: VersionsView, run: MaintenanceRunView | null, paint: Palette): string {
  const { controller, available, upgrade } = view;
  return [
    run === null ? '' : `${maintenanceText(run, paint)}\n`,
    `controller  ${controller}\n`,
    `agents      ${printable(agentVersionsText(view))}\n`,
    available === null ? '' : `staged      ${available}\n`,
    upgrade === null ? '' : `\n${printable(upgradeSummary(upgrade))}.\n`,
  ].join('');
}
