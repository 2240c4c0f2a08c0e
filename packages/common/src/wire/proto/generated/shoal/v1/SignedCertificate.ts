// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface SignedCertificate {
  'certificatePem'?: (string);
  /**
   * How long it is valid from now on, milliseconds. The node schedules the renewal by it, so clocks may differ.
   */
  'lifetimeMs'?: (number | string | Long);
}

export interface SignedCertificate__Output {
  'certificatePem': (string);
  /**
   * How long it is valid from now on, milliseconds. The node schedules the renewal by it, so clocks may differ.
   */
  'lifetimeMs': (number);
}
