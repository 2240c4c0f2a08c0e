// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface StreamProgress {
  /**
   * Bytes of input that the action has got.
   */
  'inputOffset'?: (number | string | Long);
  /**
   * What follows `StreamPart.output_offset`.
   */
  'output'?: (Buffer | Uint8Array | string);
}

export interface StreamProgress__Output {
  /**
   * Bytes of input that the action has got.
   */
  'inputOffset': (number);
  /**
   * What follows `StreamPart.output_offset`.
   */
  'output': (Buffer);
}
