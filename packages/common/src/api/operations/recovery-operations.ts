import type { RecoveryResult, RecoveryView } from '../views/recovery-views.js';
import type { NoInput } from './inputs.js';

/** What to do when nodes are ahead of the controller, because it was restored from a backup. */
export interface RecoveryOperations {
  'recovery.get': { input: NoInput; output: RecoveryView };
  'recovery.adopt': { input: NoInput; output: RecoveryResult };
  'recovery.apply': {
    input: {
      /** Create the rollout paused, so that no node changes yet. */
      paused?: boolean;
    };
    output: RecoveryResult;
  };
}
