// Original file: shoal/v1/link.proto

import type { IntendedSite as _shoal_v1_IntendedSite, IntendedSite__Output as _shoal_v1_IntendedSite__Output } from '../../shoal/v1/IntendedSite.js';

/**
 * Where a load balancer is meant to answer differently than before.
 */
export interface IntendedAnswers {
  'service'?: (string);
  /**
   * An exact name wins over a wildcard, and a longer wildcard over a shorter one.
   */
  'sites'?: (_shoal_v1_IntendedSite)[];
  /**
   * Backends get requests that the load balancer answered itself, so latency isn't compared.
   */
  'opens'?: (boolean);
}

/**
 * Where a load balancer is meant to answer differently than before.
 */
export interface IntendedAnswers__Output {
  'service': (string);
  /**
   * An exact name wins over a wildcard, and a longer wildcard over a shorter one.
   */
  'sites': (_shoal_v1_IntendedSite__Output)[];
  /**
   * Backends get requests that the load balancer answered itself, so latency isn't compared.
   */
  'opens': (boolean);
}
