// Original file: shoal/v1/link.proto

import type { SealedResult as _shoal_v1_SealedResult, SealedResult__Output as _shoal_v1_SealedResult__Output } from '../../shoal/v1/SealedResult.js';

export interface DrillResult {
  'id'?: (string);
  'result'?: (_shoal_v1_SealedResult | null);
}

export interface DrillResult__Output {
  'id': (string);
  'result': (_shoal_v1_SealedResult__Output | null);
}
