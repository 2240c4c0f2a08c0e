// Original file: shoal/v1/link.proto

import type { StreamProgress as _shoal_v1_StreamProgress, StreamProgress__Output as _shoal_v1_StreamProgress__Output } from '../../shoal/v1/StreamProgress.js';
import type { Long } from '@grpc/proto-loader';

export interface ActionResult {
  'id'?: (string);
  'output'?: (string);
  'durationMs'?: (number | string | Long);
  /**
   * Why it failed, or didn't start; empty if it succeeded.
   */
  'error'?: (string);
  /**
   * It didn't start, because another action of the service is running.
   */
  'isBusy'?: (boolean);
  /**
   * For `task_output`: where to continue. Absent: the node doesn't have the output.
   */
  'nextOffset'?: (number | string | Long);
  /**
   * For `part`, until the action has ended and the caller has all its output. The other fields are then empty.
   */
  'progress'?: (_shoal_v1_StreamProgress | null);
  /**
   * The command has exited with the action's `previewExitCode`.
   */
  'isPreview'?: (boolean);
  /**
   * Of the command. Absent: it didn't exit by itself.
   */
  'exitCode'?: (number);
  '_nextOffset'?: "nextOffset";
  '_exitCode'?: "exitCode";
}

export interface ActionResult__Output {
  'id': (string);
  'output': (string);
  'durationMs': (number);
  /**
   * Why it failed, or didn't start; empty if it succeeded.
   */
  'error': (string);
  /**
   * It didn't start, because another action of the service is running.
   */
  'isBusy': (boolean);
  /**
   * For `task_output`: where to continue. Absent: the node doesn't have the output.
   */
  'nextOffset'?: (number);
  /**
   * For `part`, until the action has ended and the caller has all its output. The other fields are then empty.
   */
  'progress': (_shoal_v1_StreamProgress__Output | null);
  /**
   * The command has exited with the action's `previewExitCode`.
   */
  'isPreview': (boolean);
  /**
   * Of the command. Absent: it didn't exit by itself.
   */
  'exitCode'?: (number);
  '_nextOffset'?: "nextOffset";
  '_exitCode'?: "exitCode";
}
