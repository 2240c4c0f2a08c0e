// Original file: shoal/v1/link.proto


export interface PoolResult {
  'id'?: (string);
  /**
   * False: nothing on the node has a pool of that service.
   */
  'exists'?: (boolean);
  'hosts'?: (string)[];
  /**
   * Absent: unknown.
   */
  'idleConnections'?: (number);
  '_idleConnections'?: "idleConnections";
}

export interface PoolResult__Output {
  'id': (string);
  /**
   * False: nothing on the node has a pool of that service.
   */
  'exists': (boolean);
  'hosts': (string)[];
  /**
   * Absent: unknown.
   */
  'idleConnections'?: (number);
  '_idleConnections'?: "idleConnections";
}
