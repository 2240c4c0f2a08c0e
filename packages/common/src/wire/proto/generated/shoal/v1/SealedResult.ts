// Original file: shoal/v1/link.proto


/**
 * What an application did in a sealed copy.
 */
export interface SealedResult {
  /**
   * `passed`, `failed` or `not-tried`. Of a migration also `old-broken`, or `canceled`.
   */
  'outcome'?: (string);
  /**
   * What was seen, for people.
   */
  'text'?: (string);
  /**
   * With `failed`: the end of the program's output, without secrets.
   */
  'output'?: (string);
}

/**
 * What an application did in a sealed copy.
 */
export interface SealedResult__Output {
  /**
   * `passed`, `failed` or `not-tried`. Of a migration also `old-broken`, or `canceled`.
   */
  'outcome': (string);
  /**
   * What was seen, for people.
   */
  'text': (string);
  /**
   * With `failed`: the end of the program's output, without secrets.
   */
  'output': (string);
}
