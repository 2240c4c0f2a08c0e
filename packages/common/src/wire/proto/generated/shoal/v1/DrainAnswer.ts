// Original file: shoal/v1/link.proto

import type { DrainedBalancer as _shoal_v1_DrainedBalancer, DrainedBalancer__Output as _shoal_v1_DrainedBalancer__Output } from '../../shoal/v1/DrainedBalancer.js';
import type { SilentBalancer as _shoal_v1_SilentBalancer, SilentBalancer__Output as _shoal_v1_SilentBalancer__Output } from '../../shoal/v1/SilentBalancer.js';

export interface DrainAnswer {
  /**
   * Those that still use the node, and should stop soon: `lb on edge1 still uses it`.
   */
  'pending'?: (string)[];
  /**
   * Those that can't confirm it: `lb on edge2 is offline`.
   */
  'notVerified'?: (string)[];
  /**
   * All load balancers have removed the node, and the spec has no other clients of the service.
   */
  'confirmed'?: (boolean);
  /**
   * Those that send no more requests, and can count their idle connections.
   */
  'balancers'?: (_shoal_v1_DrainedBalancer)[];
  /**
   * Where they send HTTP requests.
   */
  'ports'?: (number)[];
  /**
   * The longest time that one of them waits for a response. 0: unknown.
   */
  'readTimeoutMs'?: (number);
  /**
   * The shortest time that one of them holds requests. Absent: unknown.
   */
  'holdTimeoutMs'?: (number);
  /**
   * Those of `not_verified` whose agents are offline or didn't answer.
   */
  'silent'?: (_shoal_v1_SilentBalancer)[];
  '_holdTimeoutMs'?: "holdTimeoutMs";
}

export interface DrainAnswer__Output {
  /**
   * Those that still use the node, and should stop soon: `lb on edge1 still uses it`.
   */
  'pending': (string)[];
  /**
   * Those that can't confirm it: `lb on edge2 is offline`.
   */
  'notVerified': (string)[];
  /**
   * All load balancers have removed the node, and the spec has no other clients of the service.
   */
  'confirmed': (boolean);
  /**
   * Those that send no more requests, and can count their idle connections.
   */
  'balancers': (_shoal_v1_DrainedBalancer__Output)[];
  /**
   * Where they send HTTP requests.
   */
  'ports': (number)[];
  /**
   * The longest time that one of them waits for a response. 0: unknown.
   */
  'readTimeoutMs': (number);
  /**
   * The shortest time that one of them holds requests. Absent: unknown.
   */
  'holdTimeoutMs'?: (number);
  /**
   * Those of `not_verified` whose agents are offline or didn't answer.
   */
  'silent': (_shoal_v1_SilentBalancer__Output)[];
  '_holdTimeoutMs'?: "holdTimeoutMs";
}
