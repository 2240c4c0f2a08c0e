// Original file: shoal/v1/link.proto


/**
 * What a service has of a set of signing keys: one for each URL at which it publishes them, or one without a URL.
 */
export interface KeySetInUse {
  'name'?: (string);
  'service'?: (string);
  /**
   * The supplied version that is in force, and the kid of its current key.
   */
  'version'?: (string);
  'current'?: (string);
  /**
   * Whether `kids` are those that a URL answered. Otherwise they are those of the version in force.
   */
  'fetched'?: (boolean);
  'kids'?: (string)[];
  /**
   * Why `kids` are unknown, for people; empty: they are known.
   */
  'unknown'?: (string);
  /**
   * Why the service refused `problem_version`, for people; empty: it didn't.
   */
  'problem'?: (string);
  'problemVersion'?: (string);
}

/**
 * What a service has of a set of signing keys: one for each URL at which it publishes them, or one without a URL.
 */
export interface KeySetInUse__Output {
  'name': (string);
  'service': (string);
  /**
   * The supplied version that is in force, and the kid of its current key.
   */
  'version': (string);
  'current': (string);
  /**
   * Whether `kids` are those that a URL answered. Otherwise they are those of the version in force.
   */
  'fetched': (boolean);
  'kids': (string)[];
  /**
   * Why `kids` are unknown, for people; empty: they are known.
   */
  'unknown': (string);
  /**
   * Why the service refused `problem_version`, for people; empty: it didn't.
   */
  'problem': (string);
  'problemVersion': (string);
}
