import {
  agentVersionsText,
  type BlueprintUpdate,
  fixedRisks,
  type MaintenanceRunView,
  type SaferDefault,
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

/** What to do about a default that an upgrade has left off. Only one can be. */
export const privateAddressesStep: string =
  "Where a location has several nodes behind NAT, they keep using their public addresses. To change that, allow the services' ports in their private network, and run: shoal settings enable network.privateAddresses";

/** The safety settings, and the step for one that is off. */
export function defaultsText({ defaults }: SaferDefaults): string {
  const stateOf = ({ name, state }: SaferDefault): string =>
    state === 'fixed' ? `in ${name.startsWith('apply.') ? 'controller.yaml' : 'the spec'}` : state;
  const table = formatTable(defaults, [
    { heading: 'DEFAULT', cell: ({ name }) => printable(name) },
    { heading: 'STATE', cell: stateOf },
    { heading: 'VALUE', cell: ({ value }) => printable(value) },
    { heading: 'EFFECT', cell: ({ effect }) => printable(effect) },
  ]);
  return defaults.some(({ state }) => state === 'off') ? `${table}\n${privateAddressesStep}\n` : table;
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
