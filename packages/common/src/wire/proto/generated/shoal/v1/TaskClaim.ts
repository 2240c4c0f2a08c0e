// Original file: shoal/v1/link.proto

import type { SealedResult as _shoal_v1_SealedResult, SealedResult__Output as _shoal_v1_SealedResult__Output } from '../../shoal/v1/SealedResult.js';

export interface TaskClaim {
  /**
   * Of the run: 12 hexadecimal digits.
   */
  'id'?: (string);
  'service'?: (string);
  'task'?: (string);
  'version'?: (string);
  /**
   * After the verdict `try`.
   */
  'trial'?: (_shoal_v1_SealedResult | null);
}

export interface TaskClaim__Output {
  /**
   * Of the run: 12 hexadecimal digits.
   */
  'id': (string);
  'service': (string);
  'task': (string);
  'version': (string);
  /**
   * After the verdict `try`.
   */
  'trial': (_shoal_v1_SealedResult__Output | null);
}
