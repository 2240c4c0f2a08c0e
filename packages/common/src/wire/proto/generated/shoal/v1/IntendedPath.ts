// Original file: shoal/v1/link.proto


export interface IntendedPath {
  'path'?: (string);
  /**
   * Not the paths below it.
   */
  'exact'?: (boolean);
  /**
   * It has a new or changed access rule.
   */
  'refuses'?: (boolean);
}

export interface IntendedPath__Output {
  'path': (string);
  /**
   * Not the paths below it.
   */
  'exact': (boolean);
  /**
   * It has a new or changed access rule.
   */
  'refuses': (boolean);
}
