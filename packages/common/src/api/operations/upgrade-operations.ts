import type { Integer } from '../../base/numbers.js';
import type { UpgradePlanView, UpgradeView, VersionsView } from '../views/upgrade-views.js';
import type { NoInput } from './inputs.js';

/** Upgrades of Shoal itself. No operation accepts packages: root stages them on the controller's host. */
export interface UpgradeOperations {
  'upgrade.get': { input: NoInput; output: VersionsView };
  /** Fails for the same reasons as `upgrade.start`. */
  'upgrade.plan': { input: NoInput; output: UpgradePlanView };
  /** Returns at once. The controller restarts during the upgrade. */
  'upgrade.start': {
    input: {
      /** Must be the version of the staged packages. @maxLength 100 */
      version: string;
      /**
       * How many agents are upgraded at once after the first one: a number, or a share.
       * @pattern ^([1-9][0-9]{0,4}|([1-9][0-9]?|100)%)$
       * @default "25%"
       */
      batch?: string;
      /** Time for a new program to connect and pass its gate. @minimum 20 @maximum 3600 @default 120 */
      timeoutSeconds?: Integer;
    };
    output: UpgradeView;
  };
}
