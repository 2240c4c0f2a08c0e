// Original file: shoal/v1/link.proto

import type { RehearsedPath as _shoal_v1_RehearsedPath, RehearsedPath__Output as _shoal_v1_RehearsedPath__Output } from '../../shoal/v1/RehearsedPath.js';

/**
 * Requests that a service gets before and after its change.
 */
export interface Rehearsal {
  'service'?: (string);
  'paths'?: (_shoal_v1_RehearsedPath)[];
  /**
   * Where load balancers send requests on this node: `http:8080`, `https:8443`.
   */
  'backendPorts'?: (string)[];
  /**
   * Load balancers are sending it requests, so take it out of their pools for any change.
   */
  'drains'?: (boolean);
  /**
   * Scripts and styles at and below these paths aren't requested.
   */
  'excluded'?: (string)[];
}

/**
 * Requests that a service gets before and after its change.
 */
export interface Rehearsal__Output {
  'service': (string);
  'paths': (_shoal_v1_RehearsedPath__Output)[];
  /**
   * Where load balancers send requests on this node: `http:8080`, `https:8443`.
   */
  'backendPorts': (string)[];
  /**
   * Load balancers are sending it requests, so take it out of their pools for any change.
   */
  'drains': (boolean);
  /**
   * Scripts and styles at and below these paths aren't requested.
   */
  'excluded': (string)[];
}
