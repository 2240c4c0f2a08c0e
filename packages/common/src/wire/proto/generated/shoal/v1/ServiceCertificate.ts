// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface ServiceCertificate {
  'service'?: (string);
  /**
   * The file on the host.
   */
  'path'?: (string);
  /**
   * When it ends, milliseconds since the epoch.
   */
  'expiresAtMs'?: (number | string | Long);
}

export interface ServiceCertificate__Output {
  'service': (string);
  /**
   * The file on the host.
   */
  'path': (string);
  /**
   * When it ends, milliseconds since the epoch.
   */
  'expiresAtMs': (number);
}
