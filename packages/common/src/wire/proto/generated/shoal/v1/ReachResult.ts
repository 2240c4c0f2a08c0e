// Original file: shoal/v1/link.proto


export interface ReachResult {
  'id'?: (string);
  /**
   * Those of them that neither accept nor refuse a connection.
   */
  'unreachable'?: (string)[];
}

export interface ReachResult__Output {
  'id': (string);
  /**
   * Those of them that neither accept nor refuse a connection.
   */
  'unreachable': (string)[];
}
