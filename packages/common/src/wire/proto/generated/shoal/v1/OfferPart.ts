// Original file: shoal/v1/link.proto

import type { GatePolicy as _shoal_v1_GatePolicy, GatePolicy__Output as _shoal_v1_GatePolicy__Output } from '../../shoal/v1/GatePolicy.js';
import type { Long } from '@grpc/proto-loader';

/**
 * Services of an offer that are changed, judged and undone together.
 */
export interface OfferPart {
  /**
   * Empty: all that no other part names. If no part is empty, those belong to the last one.
   */
  'services'?: (string)[];
  'revision'?: (number | string | Long);
  /**
   * Like `Offer.attempt`. A part that has failed is only tried again with a higher one.
   */
  'attempt'?: (number);
  'gate'?: (_shoal_v1_GatePolicy | null);
}

/**
 * Services of an offer that are changed, judged and undone together.
 */
export interface OfferPart__Output {
  /**
   * Empty: all that no other part names. If no part is empty, those belong to the last one.
   */
  'services': (string)[];
  'revision': (number);
  /**
   * Like `Offer.attempt`. A part that has failed is only tried again with a higher one.
   */
  'attempt': (number);
  'gate': (_shoal_v1_GatePolicy__Output | null);
}
