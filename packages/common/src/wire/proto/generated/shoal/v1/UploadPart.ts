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
  /**
   * Only for a download: the controller is still fetching it. Ask again.
   */
  'pending'?: (boolean);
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
  /**
   * Only for a download: the controller is still fetching it. Ask again.
   */
  'pending': (boolean);
}
