// Original file: shoal/v1/link.proto

import type { ConvergeState as _shoal_v1_ConvergeState, ConvergeState__Output as _shoal_v1_ConvergeState__Output } from '../../shoal/v1/ConvergeState.js';
import type { StepFailure as _shoal_v1_StepFailure, StepFailure__Output as _shoal_v1_StepFailure__Output } from '../../shoal/v1/StepFailure.js';
import type { Retry as _shoal_v1_Retry, Retry__Output as _shoal_v1_Retry__Output } from '../../shoal/v1/Retry.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The fields of `NodeReport` for one service. Hashes are those of its entry in a manifest, or `none` without one.
 */
export interface ServiceChangeState {
  'service'?: (string);
  'runningHash'?: (string);
  /**
   * Of an offered change, also while that waits. Never FAILED. Pool updates and restarts don't count.
   */
  'state'?: (_shoal_v1_ConvergeState);
  /**
   * As offered. A failure is set on every service that its attempt would have changed.
   */
  'failedHash'?: (string);
  'failedRevision'?: (number | string | Long);
  'failedAttempt'?: (number);
  'failure'?: (_shoal_v1_StepFailure | null);
  'retry'?: (_shoal_v1_Retry | null);
  'extraTimeMs'?: (number);
  '_failure'?: "failure";
  '_retry'?: "retry";
}

/**
 * The fields of `NodeReport` for one service. Hashes are those of its entry in a manifest, or `none` without one.
 */
export interface ServiceChangeState__Output {
  'service': (string);
  'runningHash': (string);
  /**
   * Of an offered change, also while that waits. Never FAILED. Pool updates and restarts don't count.
   */
  'state': (_shoal_v1_ConvergeState__Output);
  /**
   * As offered. A failure is set on every service that its attempt would have changed.
   */
  'failedHash': (string);
  'failedRevision': (number);
  'failedAttempt': (number);
  'failure'?: (_shoal_v1_StepFailure__Output | null);
  'retry'?: (_shoal_v1_Retry__Output | null);
  'extraTimeMs': (number);
  '_failure'?: "failure";
  '_retry'?: "retry";
}
