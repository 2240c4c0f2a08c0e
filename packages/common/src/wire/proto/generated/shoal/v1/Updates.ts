// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

/**
 * The system updates that the host needs, without those of Shoal and of versions that the spec pins.
 */
export interface Updates {
  /**
   * Milliseconds since the epoch.
   */
  'checkedAtMs'?: (number | string | Long);
  /**
   * Numbers of packages.
   */
  'security'?: (number);
  'other'?: (number);
  /**
   * The first ten of them, security updates first.
   */
  'packages'?: (string)[];
  /**
   * Packages that have a security update, but whose version the spec pins.
   */
  'pinned'?: (string)[];
  /**
   * Why the host needs a reboot; empty: it doesn't.
   */
  'reboot'?: (string);
  /**
   * Why the check failed; empty: it didn't.
   */
  'error'?: (string);
  /**
   * The last `ControllerMessage.check_updates` that was answered.
   */
  'request'?: (number | string | Long);
}

/**
 * The system updates that the host needs, without those of Shoal and of versions that the spec pins.
 */
export interface Updates__Output {
  /**
   * Milliseconds since the epoch.
   */
  'checkedAtMs': (number);
  /**
   * Numbers of packages.
   */
  'security': (number);
  'other': (number);
  /**
   * The first ten of them, security updates first.
   */
  'packages': (string)[];
  /**
   * Packages that have a security update, but whose version the spec pins.
   */
  'pinned': (string)[];
  /**
   * Why the host needs a reboot; empty: it doesn't.
   */
  'reboot': (string);
  /**
   * Why the check failed; empty: it didn't.
   */
  'error': (string);
  /**
   * The last `ControllerMessage.check_updates` that was answered.
   */
  'request': (number);
}
