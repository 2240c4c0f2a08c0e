import {
  type HostUpgradeState,
  hostUpgradeFailure,
  isOnTrial,
  listed,
  type MaintenanceRunView,
  type StagedPackage,
  type UpgradeView,
  upgradeSettleMs,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';

/** An upgrade as it is stored. The old controller writes it, and the new one continues it. */
export interface StoredUpgrade {
  readonly view: UpgradeView;
  readonly door: Actor['door'];
  readonly batch: string;
  /** Time for each new program to confirm that it works. */
  readonly seconds: number;
  readonly packages: readonly StagedPackage[];
  /** The trusted keys when it started. */
  readonly keys: readonly string[];
  /** Number of agents that were connected at the start. */
  readonly connected: number;
  /** The newest store format that the old controller can read. */
  readonly storeFormat: number;
  /** If it only upgrades agents: the last upgrade that replaced the controller. */
  readonly origin?: ControllerUpgrade;
}

/** What is needed to undo an upgrade of the controller. */
export type ControllerUpgrade = Pick<StoredUpgrade, 'view' | 'storeFormat'>;

/** The last upgrade that replaced the controller, up to this one. */
export function controllerUpgrade(stored: StoredUpgrade | undefined): ControllerUpgrade | undefined {
  if (stored === undefined || stored.view.from === stored.view.to) return stored?.origin;
  return { view: stored.view, storeFormat: stored.storeFormat };
}

/** What the running controller measures. */
export interface UpgradeFacts {
  readonly version: string;
  readonly storeFormat: number;
  /** Time since the upgrade started, ms. */
  readonly ageMs: number;
  /** Time since the status changed or the controller started, whichever was later, ms. */
  readonly waitedMs: number;
  /** Number of connected agents. */
  readonly connected: number;
  /** This upgrade on the controller's host; undefined: it hasn't started there. */
  readonly host: HostUpgradeState | undefined;
  /** Its maintenance run, if that is among the current ones. */
  readonly run: Pick<MaintenanceRunView, 'id' | 'status' | 'cause' | 'nodes'> | undefined;
}

/** Something to do, or a change to store. */
export type UpgradeStep =
  | 'wait'
  | 'confirm'
  | 'start-agents'
  | 'roll-back'
  | Partial<Pick<UpgradeView, 'status' | 'message' | 'run'>>;

/** Time for the upgrade script to react, and for agents to reconnect, ms. */
const longestWaitMs = 60_000;
/** After this time nobody expects the agents' part to start any more, ms. */
const staleMs = 2 * 3_600_000;
const seeLog = 'See its log: journalctl -t shoal-upgrade';

/** Decides how an upgrade that hasn't ended continues. */
export function nextStep(upgrade: StoredUpgrade, facts: UpgradeFacts): UpgradeStep {
  if (upgrade.view.status === 'controller') return controllerStep(upgrade, facts);
  return upgrade.view.status === 'agents' ? agentsStep(upgrade, facts) : rollbackStep(upgrade.view, facts);
}

function controllerStep(
  upgrade: StoredUpgrade,
  { host, version, waitedMs, connected }: UpgradeFacts,
): UpgradeStep {
  if (host === undefined) {
    return waitedMs < longestWaitMs
      ? 'wait'
      : failed(`The upgrade didn't start on the controller's host. ${seeLog}`);
  }
  const failure = hostUpgradeFailure(host);
  if (failure !== undefined) return failed(`On the controller's host, ${failure}`);
  if (host.phase === 'upgraded') return { status: 'agents', message: '' };
  const works = waitedMs >= upgradeSettleMs && (connected > 0 || upgrade.connected === 0);
  return isOnTrial(host, version) && works ? 'confirm' : 'wait';
}

function agentsStep({ view, ...before }: StoredUpgrade, facts: UpgradeFacts): UpgradeStep {
  const { run, connected, waitedMs, storeFormat } = facts;
  if (run === undefined) {
    if (view.run !== null) return { status: 'aborted', message: 'Another maintenance run was started' };
    if (facts.ageMs > staleMs)
      return { status: 'aborted', message: "The agents' part couldn't start for two hours" };
    // Agents that haven't reconnected yet would be skipped.
    return connected >= before.connected || waitedMs >= longestWaitMs ? 'start-agents' : 'wait';
  }
  if (view.run === null) return { run: run.id, message: '' };
  if (run.status === 'succeeded') return { status: run.status, message: skippedText(run) };
  if (run.status === 'aborted') return { status: run.status, message: run.cause };
  if (run.status !== 'failed') return 'wait';
  if (view.from === view.to) return failed(run.cause);
  if (storeFormat === before.storeFormat) return { status: 'rolling-back', message: run.cause };
  return failed(
    `${run.cause}. The controller keeps version ${view.to}, because it has converted its data. Older agents keep serving, but get no changes. Try again with "shoal upgrade", or return the controller to ${view.from} with "shoal upgrade undo"`,
  );
}

function rollbackStep({ message, from, to }: UpgradeView, { host, waitedMs }: UpgradeFacts): UpgradeStep {
  if (host?.phase === 'rolled-back') return failed(`${message}. The controller returned to version ${from}`);
  if (host?.phase === 'rolling-back') return 'wait';
  if (waitedMs < longestWaitMs) return 'roll-back';
  return failed(`${message}. The controller's host didn't roll back, and keeps version ${to}. ${seeLog}`);
}

function skippedText({ nodes }: Pick<MaintenanceRunView, 'nodes'>): string {
  const names = nodes.filter(({ status }) => status === 'skipped').map(({ node }) => node);
  return names.length === 0 ? '' : `Skipped, and not upgraded: ${listed(names, 5)}`;
}

function failed(message: string): UpgradeStep {
  return { status: 'failed', message };
}
