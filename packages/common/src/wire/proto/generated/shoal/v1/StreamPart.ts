// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Each can be repeated. An action that gets none for a minute is terminated.
 */
export interface StreamPart {
  /**
   * Ignored unless `input_offset` is what the action has got so far.
   */
  'input'?: (Buffer | Uint8Array | string);
  'inputOffset'?: (number | string | Long);
  /**
   * The input ends after this part.
   */
  'inputEnds'?: (boolean);
  /**
   * Bytes of output that the caller has. Absent: the part only sends input, and another call receives the output.
   */
  'outputOffset'?: (number | string | Long);
  /**
   * Terminate the action.
   */
  'cancel'?: (boolean);
  '_outputOffset'?: "outputOffset";
}

/**
 * Each can be repeated. An action that gets none for a minute is terminated.
 */
export interface StreamPart__Output {
  /**
   * Ignored unless `input_offset` is what the action has got so far.
   */
  'input': (Buffer);
  'inputOffset': (number);
  /**
   * The input ends after this part.
   */
  'inputEnds': (boolean);
  /**
   * Bytes of output that the caller has. Absent: the part only sends input, and another call receives the output.
   */
  'outputOffset'?: (number);
  /**
   * Terminate the action.
   */
  'cancel': (boolean);
  '_outputOffset'?: "outputOffset";
}
