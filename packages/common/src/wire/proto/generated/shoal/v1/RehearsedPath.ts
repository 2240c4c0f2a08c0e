// Original file: shoal/v1/link.proto


export interface RehearsedPath {
  /**
   * Empty: any.
   */
  'host'?: (string);
  'path'?: (string);
  /**
   * What is behind it changes later in the rollout, so a bad answer is only a warning.
   */
  'pending'?: (boolean);
}

export interface RehearsedPath__Output {
  /**
   * Empty: any.
   */
  'host': (string);
  'path': (string);
  /**
   * What is behind it changes later in the rollout, so a bad answer is only a warning.
   */
  'pending': (boolean);
}
