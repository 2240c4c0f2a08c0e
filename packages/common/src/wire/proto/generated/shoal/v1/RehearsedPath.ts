// Original file: shoal/v1/link.proto

import type { RehearsedRoute as _shoal_v1_RehearsedRoute, RehearsedRoute__Output as _shoal_v1_RehearsedRoute__Output } from '../../shoal/v1/RehearsedRoute.js';

export interface RehearsedPath {
  /**
   * Empty: any.
   */
  'host'?: (string);
  'path'?: (string);
  /**
   * What is behind it changes later in the rollout, so a bad answer is only a warning.
   */
  'pending'?: (boolean);
  /**
   * The X-Forwarded headers that a load balancer would set, by their names in lower case.
   */
  'headers'?: ({[key: string]: string});
  /**
   * The path before the load balancer has rewritten it. Empty: there is no load balancer.
   */
  'publicPath'?: (string);
  /**
   * The routes of its virtual host. The first that matches decides who serves a script or stylesheet. None: the service itself.
   */
  'routes'?: (_shoal_v1_RehearsedRoute)[];
}

export interface RehearsedPath__Output {
  /**
   * Empty: any.
   */
  'host': (string);
  'path': (string);
  /**
   * What is behind it changes later in the rollout, so a bad answer is only a warning.
   */
  'pending': (boolean);
  /**
   * The X-Forwarded headers that a load balancer would set, by their names in lower case.
   */
  'headers': ({[key: string]: string});
  /**
   * The path before the load balancer has rewritten it. Empty: there is no load balancer.
   */
  'publicPath': (string);
  /**
   * The routes of its virtual host. The first that matches decides who serves a script or stylesheet. None: the service itself.
   */
  'routes': (_shoal_v1_RehearsedRoute__Output)[];
}
