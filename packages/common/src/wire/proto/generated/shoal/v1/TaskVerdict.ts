// Original file: shoal/v1/link.proto


export interface TaskVerdict {
  /**
   * `run`, `wait` (claim it again), `done` (it has succeeded for this version) or `refused`.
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
}

export interface TaskVerdict__Output {
  /**
   * `run`, `wait` (claim it again), `done` (it has succeeded for this version) or `refused`.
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
}
