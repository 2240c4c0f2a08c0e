// Original file: shoal/v1/link.proto


/**
 * Which of these hosts the node's load balancers use as backends of a service, as last applied and verified.
 */
export interface PoolRequest {
  'id'?: (string);
  'service'?: (string);
  /**
   * The host parts of gossip addresses.
   */
  'hosts'?: (string)[];
  /**
   * Also count the idle connections of these services to `servers` (host:port).
   */
  'balancers'?: (string)[];
  'servers'?: (string)[];
}

/**
 * Which of these hosts the node's load balancers use as backends of a service, as last applied and verified.
 */
export interface PoolRequest__Output {
  'id': (string);
  'service': (string);
  /**
   * The host parts of gossip addresses.
   */
  'hosts': (string)[];
  /**
   * Also count the idle connections of these services to `servers` (host:port).
   */
  'balancers': (string)[];
  'servers': (string)[];
}
