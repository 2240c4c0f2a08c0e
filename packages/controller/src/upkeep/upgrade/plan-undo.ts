import {
  compareVersions,
  type HostUpgradeState,
  listed,
  type NodeView,
  ShoalError,
  type UpgradeUndo,
} from '@shoal/common';
import type { ControllerUpgrade } from './next-step.js';

/** What the running controller measures. */
export interface UndoFacts {
  readonly storeFormat: number;
  /** The last upgrade of the controller's host. */
  readonly host: HostUpgradeState | undefined;
  /** The agents on other hosts. One on the controller's host returns with the controller. */
  readonly agents: readonly Pick<NodeView, 'name' | 'agentVersion'>[];
  readonly now: number;
}

/** How long deploy/debian/shoal/upgrade.sh agrees to return to the previous packages, ms. */
const keptMs = 7 * 24 * 3_600_000;

/** What a return of the controller would do, or why it can't return. */
export function planUndo(
  upgrade: ControllerUpgrade | undefined,
  { storeFormat, host, agents, now }: UndoFacts,
): UpgradeUndo | ShoalError {
  if (upgrade === undefined || host?.id !== upgrade.view.id || host.phase !== 'upgraded')
    return new ShoalError('upgrade-impossible', 'There is no upgrade of this controller to undo', {
      hint: 'If its packages were installed by hand, install the previous ones, and restore the backup from before: shoal restore --help',
    });
  const { from, startedAt } = upgrade.view;
  const refusal = (cause: string): ShoalError =>
    new ShoalError('upgrade-impossible', `The controller can't return to version ${from}, because ${cause}`, {
      hint: 'To upgrade any remaining agents: shoal upgrade',
    });
  const newer = agents.flatMap(({ name, agentVersion }) =>
    compareVersions(agentVersion || from, from) > 0 ? name : [],
  );
  if (newer.length > 0) return refusal(`these agents are newer: ${listed(newer, 5)}`);
  if (now - startedAt >= keptMs) return refusal('its upgrade is older than a week');
  return { version: from, losesChangesSince: storeFormat === upgrade.storeFormat ? null : startedAt };
}
