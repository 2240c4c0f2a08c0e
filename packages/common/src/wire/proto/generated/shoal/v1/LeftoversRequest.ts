// Original file: shoal/v1/link.proto


/**
 * List or delete what a removed service left on the node.
 */
export interface LeftoversRequest {
  'id'?: (string);
  'service'?: (string);
  /**
   * Names from an earlier list, to delete. Empty: only list.
   */
  'purge'?: (string)[];
}

/**
 * List or delete what a removed service left on the node.
 */
export interface LeftoversRequest__Output {
  'id': (string);
  'service': (string);
  /**
   * Names from an earlier list, to delete. Empty: only list.
   */
  'purge': (string)[];
}
