// Original file: shoal/v1/link.proto

import type { StatSample as _shoal_v1_StatSample, StatSample__Output as _shoal_v1_StatSample__Output } from '../../shoal/v1/StatSample.js';
import type { Long } from '@grpc/proto-loader';

export interface StatBatch {
  'spoolId'?: (string);
  'samples'?: (_shoal_v1_StatSample)[];
  /**
   * The node's clock when it sent the batch, milliseconds since the epoch. The controller corrects times by the difference
   * from its own clock. 0: not sent.
   */
  'sentAtMs'?: (number | string | Long);
  /**
   * Samples from this sequence number on are sent for the first time. Another controller may have the earlier ones. 0: not sent.
   */
  'firstNew'?: (number | string | Long);
}

export interface StatBatch__Output {
  'spoolId': (string);
  'samples': (_shoal_v1_StatSample__Output)[];
  /**
   * The node's clock when it sent the batch, milliseconds since the epoch. The controller corrects times by the difference
   * from its own clock. 0: not sent.
   */
  'sentAtMs': (number);
  /**
   * Samples from this sequence number on are sent for the first time. Another controller may have the earlier ones. 0: not sent.
   */
  'firstNew': (number);
}
