// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface UploadPart {
  /**
   * At most 256 KiB. Empty: the file ends before the offset.
   */
  'data'?: (Buffer | Uint8Array | string);
  /**
   * The size of the whole file.
   */
  'bytes'?: (number | string | Long);
}

export interface UploadPart__Output {
  /**
   * At most 256 KiB. Empty: the file ends before the offset.
   */
  'data': (Buffer);
  /**
   * The size of the whole file.
   */
  'bytes': (number);
}
