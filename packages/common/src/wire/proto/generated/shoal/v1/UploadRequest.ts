// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface UploadRequest {
  /**
   * SHA-256 of the file in hex, from the manifest.
   */
  'sha256'?: (string);
  /**
   * Bytes that the agent already has.
   */
  'offset'?: (number | string | Long);
}

export interface UploadRequest__Output {
  /**
   * SHA-256 of the file in hex, from the manifest.
   */
  'sha256': (string);
  /**
   * Bytes that the agent already has.
   */
  'offset': (number);
}
