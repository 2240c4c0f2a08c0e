// Original file: shoal/v1/link.proto


/**
 * A route of a load balancer.
 */
export interface RehearsedRoute {
  'path'?: (string);
  'exact'?: (boolean);
  /**
   * Empty: the path stays.
   */
  'rewrite'?: (string);
  /**
   * It leads to the rehearsed service.
   */
  'own'?: (boolean);
}

/**
 * A route of a load balancer.
 */
export interface RehearsedRoute__Output {
  'path': (string);
  'exact': (boolean);
  /**
   * Empty: the path stays.
   */
  'rewrite': (string);
  /**
   * It leads to the rehearsed service.
   */
  'own': (boolean);
}
