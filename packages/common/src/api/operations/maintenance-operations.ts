import type { Integer } from '../../base/numbers.js';
import type { MaintenanceRunView } from '../views/maintenance-views.js';

/** Work that is done on one host after another: system updates, and upgrades of the agents. */
export interface MaintenanceOperations {
  /** `run` is null if there has never been one. The last 20 runs are kept. */
  'maintenance.get': {
    input: {
      /** Default: the newest run. @minimum 1 */
      id?: Integer;
    };
    output: { run: MaintenanceRunView | null };
  };
  /** The nodes in progress finish, and no others start. Nothing is rolled back. */
  'maintenance.abort': {
    input: {
      /** Don't wait for the nodes in progress; those that are drained stay drained. @default false */
      now?: boolean;
    };
    output: MaintenanceRunView;
  };
}
