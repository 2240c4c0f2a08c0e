// Original file: shoal/v1/link.proto

import type { DatabaseCopies as _shoal_v1_DatabaseCopies, DatabaseCopies__Output as _shoal_v1_DatabaseCopies__Output } from '../../shoal/v1/DatabaseCopies.js';

export interface TaskVerdict {
  /**
   * `run`, `wait` (claim it again), `try` (on `copies`, and claim it again), `done` (it has succeeded for this version)
   * or `refused`.
   */
  'verdict'?: (string);
  /**
   * The reason, for people.
   */
  'text'?: (string);
  /**
   * With `done`: it has run for another version since.
   */
  'isOutdated'?: (boolean);
  /**
   * With `refused` after a failure: the end of that run's output.
   */
  'output'?: (string);
  'copies'?: (_shoal_v1_DatabaseCopies | null);
  /**
   * The outcome of the trial. Empty: there was none.
   */
  'trial'?: (string);
}

export interface TaskVerdict__Output {
  /**
   * `run`, `wait` (claim it again), `try` (on `copies`, and claim it again), `done` (it has succeeded for this version)
   * or `refused`.
   */
  'verdict': (string);
  /**
   * The reason, for people.
   */
  'text': (string);
  /**
   * With `done`: it has run for another version since.
   */
  'isOutdated': (boolean);
  /**
   * With `refused` after a failure: the end of that run's output.
   */
  'output': (string);
  'copies': (_shoal_v1_DatabaseCopies__Output | null);
  /**
   * The outcome of the trial. Empty: there was none.
   */
  'trial': (string);
}
