// Original file: shoal/v1/link.proto


export interface LeftoversResult {
  'id'?: (string);
  /**
   * A list of objects with `kind`, `name`, `bytes` and `kept`; empty after a deletion.
   */
  'leftoversJson'?: (string);
  /**
   * Why it failed; empty if it succeeded.
   */
  'error'?: (string);
}

export interface LeftoversResult__Output {
  'id': (string);
  /**
   * A list of objects with `kind`, `name`, `bytes` and `kept`; empty after a deletion.
   */
  'leftoversJson': (string);
  /**
   * Why it failed; empty if it succeeded.
   */
  'error': (string);
}
