import type { Integer } from '../../base/numbers.js';
import type { MaintenanceRunView } from '../views/maintenance-views.js';

/** Work that is done on one host after another: system updates, upgrades of the agents, and restarts of services. */
export interface MaintenanceOperations {
  /** `run` is null if there has never been one. The last 20 runs are kept. */
  'maintenance.get': {
    input: {
      /** Default: the newest run in progress, or else the newest. @minimum 1 */
      id?: Integer;
    };
    output: {
      run: MaintenanceRunView | null;
      /** Without `id`: the other runs that are in progress, or have ended since the newest one started. Oldest first. */
      others?: MaintenanceRunView[];
    };
  };
  /** The nodes in progress finish, and no others start. Nothing is rolled back. */
  'maintenance.abort': {
    input: {
      /** Don't wait for the nodes in progress; those that are drained stay drained. @default false */
      now?: boolean;
      /** Default: the only run in progress that the caller may stop. @minimum 1 */
      id?: Integer;
    };
    output: MaintenanceRunView;
  };
}
