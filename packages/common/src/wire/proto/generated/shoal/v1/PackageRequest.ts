// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface PackageRequest {
  /**
   * SHA-256 of the file in hex, from the signed order to upgrade or from FindPackages.
   */
  'sha256'?: (string);
  /**
   * Bytes that the agent already has.
   */
  'offset'?: (number | string | Long);
  /**
   * The checksum is from FindPackages.
   */
  'forStep'?: (boolean);
}

export interface PackageRequest__Output {
  /**
   * SHA-256 of the file in hex, from the signed order to upgrade or from FindPackages.
   */
  'sha256': (string);
  /**
   * Bytes that the agent already has.
   */
  'offset': (number);
  /**
   * The checksum is from FindPackages.
   */
  'forStep': (boolean);
}
