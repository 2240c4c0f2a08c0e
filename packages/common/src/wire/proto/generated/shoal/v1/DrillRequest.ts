// Original file: shoal/v1/link.proto

import type { DatabaseCopies as _shoal_v1_DatabaseCopies, DatabaseCopies__Output as _shoal_v1_DatabaseCopies__Output } from '../../shoal/v1/DatabaseCopies.js';
import type { Rehearsal as _shoal_v1_Rehearsal, Rehearsal__Output as _shoal_v1_Rehearsal__Output } from '../../shoal/v1/Rehearsal.js';

/**
 * Start an application in a sealed copy, with the files of its newest backup, and send it these requests.
 */
export interface DrillRequest {
  'id'?: (string);
  'service'?: (string);
  'copies'?: (_shoal_v1_DatabaseCopies | null);
  'rehearsal'?: (_shoal_v1_Rehearsal | null);
}

/**
 * Start an application in a sealed copy, with the files of its newest backup, and send it these requests.
 */
export interface DrillRequest__Output {
  'id': (string);
  'service': (string);
  'copies': (_shoal_v1_DatabaseCopies__Output | null);
  'rehearsal': (_shoal_v1_Rehearsal__Output | null);
}
