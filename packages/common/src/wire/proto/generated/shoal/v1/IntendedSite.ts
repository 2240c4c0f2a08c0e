// Original file: shoal/v1/link.proto

import type { IntendedPath as _shoal_v1_IntendedPath, IntendedPath__Output as _shoal_v1_IntendedPath__Output } from '../../shoal/v1/IntendedPath.js';

export interface IntendedSite {
  'hosts'?: (string)[];
  /**
   * The first that matches decides.
   */
  'paths'?: (_shoal_v1_IntendedPath)[];
}

export interface IntendedSite__Output {
  'hosts': (string)[];
  /**
   * The first that matches decides.
   */
  'paths': (_shoal_v1_IntendedPath__Output)[];
}
