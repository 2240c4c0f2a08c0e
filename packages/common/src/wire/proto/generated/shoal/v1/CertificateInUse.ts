// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

export interface CertificateInUse {
  'name'?: (string);
  /**
   * The supplied version that is in force. If services differ, one that isn't the newest.
   */
  'version'?: (string);
  /**
   * When it expires, milliseconds since the epoch.
   */
  'notAfterMs'?: (number | string | Long);
  /**
   * The node has received or requested a newer one, which isn't in force yet.
   */
  'pending'?: (boolean);
  /**
   * Why the newer one was refused or couldn't be issued, for people; empty: it wasn't.
   */
  'problem'?: (string);
  /**
   * The supplied version that `problem` is about.
   */
  'problemVersion'?: (string);
}

export interface CertificateInUse__Output {
  'name': (string);
  /**
   * The supplied version that is in force. If services differ, one that isn't the newest.
   */
  'version': (string);
  /**
   * When it expires, milliseconds since the epoch.
   */
  'notAfterMs': (number);
  /**
   * The node has received or requested a newer one, which isn't in force yet.
   */
  'pending': (boolean);
  /**
   * Why the newer one was refused or couldn't be issued, for people; empty: it wasn't.
   */
  'problem': (string);
  /**
   * The supplied version that `problem` is about.
   */
  'problemVersion': (string);
}
