// Original file: shoal/v1/link.proto

import type { TrafficCounts as _shoal_v1_TrafficCounts, TrafficCounts__Output as _shoal_v1_TrafficCounts__Output } from '../../shoal/v1/TrafficCounts.js';
import type { Long } from '@grpc/proto-loader';

/**
 * Requests of a service in ten seconds.
 */
export interface TrafficSlot {
  'service'?: (string);
  /**
   * Start of the ten seconds by the requests' own times, milliseconds since the epoch, a multiple of 10,000.
   */
  'atMs'?: (number | string | Long);
  'counts'?: (_shoal_v1_TrafficCounts)[];
}

/**
 * Requests of a service in ten seconds.
 */
export interface TrafficSlot__Output {
  'service': (string);
  /**
   * Start of the ten seconds by the requests' own times, milliseconds since the epoch, a multiple of 10,000.
   */
  'atMs': (number);
  'counts': (_shoal_v1_TrafficCounts__Output)[];
}
