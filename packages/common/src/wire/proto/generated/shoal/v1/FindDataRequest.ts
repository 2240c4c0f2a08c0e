// Original file: shoal/v1/link.proto


/**
 * Look whether an application has stored anything, before its previous version is restored.
 */
export interface FindDataRequest {
  'id'?: (string);
  /**
   * Absolute paths.
   */
  'directories'?: (string)[];
}

/**
 * Look whether an application has stored anything, before its previous version is restored.
 */
export interface FindDataRequest__Output {
  'id': (string);
  /**
   * Absolute paths.
   */
  'directories': (string)[];
}
