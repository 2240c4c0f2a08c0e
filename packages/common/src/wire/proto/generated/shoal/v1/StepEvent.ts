// Original file: shoal/v1/link.proto

import type { FailurePart as _shoal_v1_FailurePart, FailurePart__Output as _shoal_v1_FailurePart__Output } from '../../shoal/v1/FailurePart.js';
import type { Long } from '@grpc/proto-loader';

export interface StepEvent {
  'revision'?: (number | string | Long);
  'hash'?: (string);
  'service'?: (string);
  'step'?: (string);
  /**
   * `started`, `output`, `warning`, `unchanged`, `done`, `failed`, `undone`, `retrying`. Besides steps of the manifest, `drain`, `health` and `gate` tell of themselves.
   */
  'kind'?: (string);
  /**
   * A line of output, a diff, or a sentence.
   */
  'text'?: (string);
  /**
   * Milliseconds since the epoch, the node's clock.
   */
  'atMs'?: (number | string | Long);
  /**
   * With `failed`: the text as codes, as in StepFailure.
   */
  'parts'?: (_shoal_v1_FailurePart)[];
  /**
   * `task-run`: it starts the run of a task, whose unit's step has the same id.
   */
  'code'?: (string);
  '_code'?: "code";
}

export interface StepEvent__Output {
  'revision': (number);
  'hash': (string);
  'service': (string);
  'step': (string);
  /**
   * `started`, `output`, `warning`, `unchanged`, `done`, `failed`, `undone`, `retrying`. Besides steps of the manifest, `drain`, `health` and `gate` tell of themselves.
   */
  'kind': (string);
  /**
   * A line of output, a diff, or a sentence.
   */
  'text': (string);
  /**
   * Milliseconds since the epoch, the node's clock.
   */
  'atMs': (number);
  /**
   * With `failed`: the text as codes, as in StepFailure.
   */
  'parts': (_shoal_v1_FailurePart__Output)[];
  /**
   * `task-run`: it starts the run of a task, whose unit's step has the same id.
   */
  'code'?: (string);
  '_code'?: "code";
}
