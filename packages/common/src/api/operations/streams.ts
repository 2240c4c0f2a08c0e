import type { Base64, Integer } from '../../base/numbers.js';

/** One call to a command that runs with its caller's input and output. */
export interface StreamRequest {
  /** The next part of the input, at most 1 MiB, as base64. @maxLength 1398104 */
  input?: Base64;
  /** Where `input` belongs. Input for another offset than the expected one is ignored. @minimum 0 @default 0 */
  inputOffset?: Integer;
  /** The input ends after this part. @default false */
  inputEnds?: boolean;
  /**
   * How many bytes of output the caller has. Without it, the call only sends input, and gets neither output nor a
   * result. @minimum 0
   */
  outputOffset?: Integer;
  /** Terminate the command. @default false */
  cancel?: boolean;
}

/** The answer to a `StreamRequest`. Both fields are absent once there is a result. */
export interface StreamResponse {
  /** How many bytes of input the command has got. */
  inputOffset?: Integer;
  /** What follows `outputOffset`, as base64. */
  output?: Base64;
}
