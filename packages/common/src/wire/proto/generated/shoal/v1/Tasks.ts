// Original file: shoal/v1/link.proto


/**
 * What maintenance the agent can do, and how far it is with its task.
 */
export interface Tasks {
  /**
   * `system-update`, `upgrade`.
   */
  'kinds'?: (string)[];
  /**
   * Of the last task that this process received; empty: none, or it was withdrawn.
   */
  'id'?: (string);
  /**
   * `prepare`, `work`, `check`.
   */
  'stage'?: (string);
  /**
   * Of that stage: `running`, `done`, `failed`; `unchanged`: there is nothing to do; `skipped`: requests didn't stop.
   */
  'state'?: (string);
  /**
   * What it is doing, or the result, for people.
   */
  'message'?: (string);
  /**
   * The last lines of its commands.
   */
  'output'?: (string);
}

/**
 * What maintenance the agent can do, and how far it is with its task.
 */
export interface Tasks__Output {
  /**
   * `system-update`, `upgrade`.
   */
  'kinds': (string)[];
  /**
   * Of the last task that this process received; empty: none, or it was withdrawn.
   */
  'id': (string);
  /**
   * `prepare`, `work`, `check`.
   */
  'stage': (string);
  /**
   * Of that stage: `running`, `done`, `failed`; `unchanged`: there is nothing to do; `skipped`: requests didn't stop.
   */
  'state': (string);
  /**
   * What it is doing, or the result, for people.
   */
  'message': (string);
  /**
   * The last lines of its commands.
   */
  'output': (string);
}
