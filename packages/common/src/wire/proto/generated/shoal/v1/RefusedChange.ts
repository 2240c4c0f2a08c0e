// Original file: shoal/v1/link.proto


/**
 * A failure that a node may not have found itself.
 */
export interface RefusedChange {
  /**
   * The revision that failed.
   */
  'revision'?: (number);
  /**
   * The other fields are as in `StepFailure`.
   */
  'service'?: (string);
  'step'?: (string);
  'message'?: (string);
}

/**
 * A failure that a node may not have found itself.
 */
export interface RefusedChange__Output {
  /**
   * The revision that failed.
   */
  'revision': (number);
  /**
   * The other fields are as in `StepFailure`.
   */
  'service': (string);
  'step': (string);
  'message': (string);
}
