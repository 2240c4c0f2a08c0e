import {
  agentVersionsText,
  type BlueprintUpdate,
  fixedRisks,
  type MaintenanceRunView,
  type SaferDefaults,
  stepText,
  type UpgradePlanView,
  type UpgradeStep,
  upgradeSummary,
  type VersionsView,
} from '@shoal/common';
import { maintenanceText } from '../../terminal/output/maintenance.js';
import { formatTable } from '../../terminal/output/table.js';
import { type Palette, printable } from '../../terminal/output/text.js';

/** What an upgrade would do on each host. */
export function planText({ from, to, nodes, steps = [] }: UpgradePlanView): string {
  const upgrade = `upgrade to ${to}`;
  const rows = [
    { host: '(controller)', version: from, action: from === to ? 'up to date' : upgrade },
    ...nodes.map(({ node, agentVersion, status, message }) => ({
      host: node,
      version: agentVersion,
      action: status === 'skipped' ? `skip: ${message}` : message || upgrade,
    })),
  ];
  const hosts = formatTable(rows, [
    { heading: 'HOST', cell: ({ host }) => host },
    { heading: 'VERSION', cell: ({ version }) => printable(version) },
    { heading: 'PLAN', cell: ({ action }) => printable(action) },
  ]);
  return `${hosts}${steps.length === 0 ? '' : `\n${stepsText(steps)}`}`;
}

/** The steps that concern a cluster. */
export function stepsText(steps: readonly UpgradeStep[]): string {
  const lines = steps.map(
    (step) => `- ${step.name}${step.stops ? ' (risks data)' : ''}: ${printable(stepText(step))}\n`,
  );
  return steps.length === 0
    ? 'No step concerns this cluster.\n'
    : `Steps for this cluster:\n${lines.join('')}`;
}

/** The services that are behind. */
export function updatesText(updates: readonly BlueprintUpdate[]): string {
  const faults = ({ fixes }: BlueprintUpdate): string => (fixes.length > 0 ? 'known faults' : '-');
  return formatTable(updates, [
    { heading: 'SERVICE', cell: ({ service }) => printable(service) },
    { heading: 'BLUEPRINT', cell: ({ blueprint, from }) => printable(`${blueprint}@${from}`) },
    {
      heading: 'NEWEST',
      cell: ({ to, isPinned }) => `${printable(to)}${isPinned ? ' (pinned in the spec)' : ''}`,
    },
    { heading: 'FIXES', cell: (update) => fixedRisks(update.fixes) || faults(update) },
  ]);
}

/** The safer defaults, and the command for those that are off. */
export function defaultsText({ defaults }: SaferDefaults): string {
  const table = formatTable(defaults, [
    { heading: 'DEFAULT', cell: ({ name }) => printable(name) },
    { heading: 'STATE', cell: ({ state }) => (state === 'fixed' ? 'in controller.yaml' : state) },
    { heading: 'EFFECT', cell: ({ effect }) => printable(effect) },
  ]);
  const off = defaults.find(({ state }) => state === 'off');
  return off
    ? `${table}\nTo turn one on: shoal settings enable ${printable(off.name)}\nTo turn all on: shoal settings enable --all\n`
    : table;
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
