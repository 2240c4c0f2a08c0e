import type { Integer } from '../../base/numbers.js';
import type { MaintenanceRunView } from '../views/maintenance-views.js';
import type { NodeNames } from './inputs.js';

type ChosenNodes = {
  /** Default: all. @minItems 1 */
  nodes?: NodeNames;
};

type SystemUpdateInput = ChosenNodes & {
  /** Install all updates, not only security updates. @default false */
  all?: boolean;
  /** @default "if-needed" */
  reboot?: 'if-needed' | 'always' | 'never';
  /**
   * How many hosts are updated at once after the first one: a number, or a share like `25%`.
   * @pattern ^([1-9][0-9]{0,4}|([1-9][0-9]?|100)%)$
   * @default "1"
   */
  batch?: string;
  /**
   * Time limit for each stage on a host: downloading, installing with the reboot, checking.
   * @minimum 1000 @maximum 86400000 @default 1200000
   */
  timeoutMs?: Integer;
  /** Also update hosts whose requests can't go to another node. @default false */
  allowDowntime?: boolean;
};

/** Updates of the hosts' own packages. */
export interface SystemUpdateOperations {
  /** Waits up to two minutes. The results are in the nodes' `updates`; `silent` nodes didn't answer. */
  'system-update.check': { input: ChosenNodes; output: { silent: readonly string[] } };
  /** The order of the nodes, and which of them would be skipped. */
  'system-update.plan': { input: SystemUpdateInput; output: MaintenanceRunView };
  /** Follow it with `maintenance.get`. Fails with `conflict` if one of the hosts is already being updated. */
  'system-update.start': { input: SystemUpdateInput; output: MaintenanceRunView };
}
