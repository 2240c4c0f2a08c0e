// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';

/**
 * All tasks that the node should do now. One that is no longer among them is withdrawn.
 */
export interface TaskOrder {
  /**
   * Payload: the canonical JSON of `HostTask` in packages/common. Absent: there is no task.
   */
  'task'?: (_shoal_v1_SignedDocument | null);
  /**
   * Tasks for other services, which run beside it. An upgrade runs alone, so an agent of another release only needs `task`.
   */
  'others'?: (_shoal_v1_SignedDocument)[];
}

/**
 * All tasks that the node should do now. One that is no longer among them is withdrawn.
 */
export interface TaskOrder__Output {
  /**
   * Payload: the canonical JSON of `HostTask` in packages/common. Absent: there is no task.
   */
  'task': (_shoal_v1_SignedDocument__Output | null);
  /**
   * Tasks for other services, which run beside it. An upgrade runs alone, so an agent of another release only needs `task`.
   */
  'others': (_shoal_v1_SignedDocument__Output)[];
}
