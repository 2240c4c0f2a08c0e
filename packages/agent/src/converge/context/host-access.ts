import type { Clock } from '../../host/clock.js';
import type { RunCommand } from '../../host/command.js';
import type { Supervisor } from '../../supervise/supervisor.js';
import type { Occupant } from '../model/rendered.js';
import type { StateFile } from '../model/state-file.js';
import type { ControllerPackages } from './controller-packages.js';
import type { Probe } from './health.js';
import type { ConvergePaths } from './paths.js';

/** The host that steps check and change, and what is in force there. */
export interface HostAccess {
  readonly run: RunCommand;
  readonly probe: Probe;
  readonly clock: Clock;
  readonly supervisor: Supervisor;
  readonly state: StateFile;
  /** The controller's repository. Absent without a cluster. */
  readonly packages?: ControllerPackages | undefined;
  /** See `NodeFirewall.cover`. Absent: the host has no firewall of Shoal's. */
  readonly cover?: ((occupant: Occupant, isNew: boolean) => Promise<void>) | undefined;
  readonly paths: ConvergePaths;
}
