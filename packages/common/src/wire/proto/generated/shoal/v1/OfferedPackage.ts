// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface OfferedPackage {
  'name'?: (string);
  'version'?: (string);
  'bytes'?: (number | string | Long);
  /**
   * Of the file, in hex.
   */
  'sha256'?: (string);
  /**
   * The lines of its control file that apt needs to resolve dependencies.
   */
  'control'?: (string);
}

export interface OfferedPackage__Output {
  'name': (string);
  'version': (string);
  'bytes': (number);
  /**
   * Of the file, in hex.
   */
  'sha256': (string);
  /**
   * The lines of its control file that apt needs to resolve dependencies.
   */
  'control': (string);
}
