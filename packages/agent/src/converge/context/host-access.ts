import type { Clock } from '../../host/clock.js';
import type { RunCommand } from '../../host/command.js';
import type { Supervisor } from '../../supervise/supervisor.js';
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
  readonly paths: ConvergePaths;
}
