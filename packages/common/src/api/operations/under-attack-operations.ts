import type { Integer } from '../../base/numbers.js';
import type { UnderAttackView } from '../views/under-attack-views.js';
import type { NoInput } from './inputs.js';

type StartInput = {
  /** The mode ends after this time. @minimum 1000 @maximum 604800000 @default 3600000 */
  forMs?: Integer;
};

type StopInput = {
  /** The threshold is ignored for this time. @minimum 0 @maximum 604800000 @default 900000 */
  pauseMs?: Integer;
};

/** Help from protection services in a flood. */
export interface UnderAttackOperations {
  'under-attack.get': { input: NoInput; output: UnderAttackView };
  /** Waits up to ten seconds for the providers. Those that fail have a `problem`, and are retried. */
  'under-attack.start': { input: StartInput; output: UnderAttackView };
  /** Waits like `under-attack.start`. */
  'under-attack.stop': { input: StopInput; output: UnderAttackView };
}
