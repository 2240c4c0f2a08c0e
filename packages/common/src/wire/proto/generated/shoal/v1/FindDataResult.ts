// Original file: shoal/v1/link.proto


export interface FindDataResult {
  'id'?: (string);
  /**
   * The first directory that has a file or a link outside of `.cache` and `.npm`; empty: none.
   */
  'directory'?: (string);
  /**
   * Why that is unknown; empty if it is known.
   */
  'error'?: (string);
}

export interface FindDataResult__Output {
  'id': (string);
  /**
   * The first directory that has a file or a link outside of `.cache` and `.npm`; empty: none.
   */
  'directory': (string);
  /**
   * Why that is unknown; empty if it is known.
   */
  'error': (string);
}
