import type { Base64, Integer } from '../../base/numbers.js';
import type {
  PackageUpload,
  StagedPackageView,
  UpgradePlanView,
  UpgradeView,
  VersionsView,
} from '../views/upgrade-views.js';
import type { Name, NoInput } from './inputs.js';

/** Upgrades of Shoal itself. Uploads need a key that root has trusted on the controller's host. No operation adds one. */
export interface UpgradeOperations {
  'upgrade.get': { input: NoInput; output: VersionsView };
  /** Fails for the same reasons as `upgrade.start`. */
  'upgrade.plan': { input: NoInput; output: UpgradePlanView };
  /** Start without `data`, then send from the returned offset until it equals `bytes`. */
  'upgrade.write': {
    input: PackageUpload & {
      /** Where `data` belongs. Data for another offset than the expected one is ignored. @minimum 0 @default 0 */
      offset?: Integer;
      /** The next part of the file, at most 2 MiB, as base64. @maxLength 2796204 */
      data?: Base64;
    };
    output: {
      /** How many bytes the controller has. */
      offset: Integer;
    };
  };
  /** Root's helper verifies them. If it refuses one, none is staged. */
  'upgrade.add': {
    input: {
      /** Of one version. They replace the staged packages of another one. @minItems 1 @maxItems 12 */
      packages: readonly PackageUpload[];
    };
    output: {
      /** All staged packages. */
      packages: readonly StagedPackageView[];
    };
  };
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
      /** Names of the plan's steps that shouldn't stop it. @maxItems 100 */
      accept?: readonly Name[];
    };
    output: UpgradeView;
  };
  /** Returns at once. The controller restarts. `upgrade.get` shows whether it is possible, and what it loses. */
  'upgrade.undo': {
    input: {
      /** Also if that loses the changes since the upgrade. @default false */
      confirmed?: boolean;
    };
    output: UpgradeView;
  };
}
