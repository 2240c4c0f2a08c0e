// Original file: shoal/v1/link.proto


export interface ServiceFilesResult {
  'id'?: (string);
  /**
   * A list of objects with `path`, `mode` and `content`.
   */
  'filesJson'?: (string);
  /**
   * Why there is no list; empty if there is one.
   */
  'error'?: (string);
}

export interface ServiceFilesResult__Output {
  'id': (string);
  /**
   * A list of objects with `path`, `mode` and `content`.
   */
  'filesJson': (string);
  /**
   * Why there is no list; empty if there is one.
   */
  'error': (string);
}
