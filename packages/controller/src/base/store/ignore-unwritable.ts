import { ignoreDiskFull, ShoalError } from '@shoal/common';

/** For `catch` on a write that reading must not depend on: the store may be full, or etcd may have no quorum. */
export function ignoreUnwritable(thrown: unknown): void {
  if (ShoalError.from(thrown).code !== 'unavailable') ignoreDiskFull(thrown);
}
