// Original file: shoal/v1/link.proto

import type { RollbackFailure as _shoal_v1_RollbackFailure, RollbackFailure__Output as _shoal_v1_RollbackFailure__Output } from '../../shoal/v1/RollbackFailure.js';
import type { FailurePart as _shoal_v1_FailurePart, FailurePart__Output as _shoal_v1_FailurePart__Output } from '../../shoal/v1/FailurePart.js';

export interface StepFailure {
  'service'?: (string);
  /**
   * Id of the step in the manifest; "health" when all steps held but the service didn't become healthy, "gate" when it did and its traffic was
   * worse than before.
   */
  'step'?: (string);
  /**
   * One sentence for people.
   */
  'message'?: (string);
  /**
   * The last lines of the failing command's own output.
   */
  'output'?: (string);
  /**
   * True when everything this attempt changed was undone.
   */
  'undone'?: (boolean);
  /**
   * True when it failed before anything of the host was changed: there was nothing to undo.
   */
  'untouched'?: (boolean);
  /**
   * Steps that ran and have no way to be undone, as `service/step`. They don't make `undone` false.
   */
  'lastingSteps'?: (string)[];
  /**
   * A service that didn't work after the rollback. It doesn't make `undone` false.
   */
  'rollbackFailure'?: (_shoal_v1_RollbackFailure | null);
  /**
   * The message as codes: the root cause first, then what followed from it, and advice.
   */
  'parts'?: (_shoal_v1_FailurePart)[];
  '_rollbackFailure'?: "rollbackFailure";
}

export interface StepFailure__Output {
  'service': (string);
  /**
   * Id of the step in the manifest; "health" when all steps held but the service didn't become healthy, "gate" when it did and its traffic was
   * worse than before.
   */
  'step': (string);
  /**
   * One sentence for people.
   */
  'message': (string);
  /**
   * The last lines of the failing command's own output.
   */
  'output': (string);
  /**
   * True when everything this attempt changed was undone.
   */
  'undone': (boolean);
  /**
   * True when it failed before anything of the host was changed: there was nothing to undo.
   */
  'untouched': (boolean);
  /**
   * Steps that ran and have no way to be undone, as `service/step`. They don't make `undone` false.
   */
  'lastingSteps': (string)[];
  /**
   * A service that didn't work after the rollback. It doesn't make `undone` false.
   */
  'rollbackFailure'?: (_shoal_v1_RollbackFailure__Output | null);
  /**
   * The message as codes: the root cause first, then what followed from it, and advice.
   */
  'parts': (_shoal_v1_FailurePart__Output)[];
  '_rollbackFailure'?: "rollbackFailure";
}
