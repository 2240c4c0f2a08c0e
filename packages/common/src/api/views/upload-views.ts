import type { Integer } from '../../base/numbers.js';

/** A release that was uploaded for a service. */
export interface UploadView {
  /** The value for the service's parameter `upload`: `shop.tar.gz@sha256:HEX`. */
  readonly reference: string;
  /** The name of the file that was uploaded. Absent for a folder, and if the client gave none. */
  readonly fileName?: string;
  readonly service: string;
  readonly sha256: string;
  readonly bytes: Integer;
  /** In ms since the epoch. */
  readonly uploadedAt: Integer;
  readonly uploadedBy: string;
  /** The newest stored revision that uses it; 0: none. */
  readonly revision: Integer;
  /** A node runs it or should, or an undo would return to it. */
  readonly inUse: boolean;
  /** When it will be removed, in ms since the epoch. Absent while a stored revision uses it. */
  readonly expiresAt?: Integer;
  /** The number of reachable controllers that have the file. */
  readonly copies: Integer;
}
