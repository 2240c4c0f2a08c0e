// Original file: shoal/v1/link.proto

import type { SignedDocument as _shoal_v1_SignedDocument, SignedDocument__Output as _shoal_v1_SignedDocument__Output } from '../../shoal/v1/SignedDocument.js';

export interface TaskOrder {
  /**
   * Payload: the canonical JSON of `HostTask` in packages/common. Absent: the node's task is withdrawn.
   */
  'task'?: (_shoal_v1_SignedDocument | null);
}

export interface TaskOrder__Output {
  /**
   * Payload: the canonical JSON of `HostTask` in packages/common. Absent: the node's task is withdrawn.
   */
  'task': (_shoal_v1_SignedDocument__Output | null);
}
