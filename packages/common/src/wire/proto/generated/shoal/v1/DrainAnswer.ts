// Original file: shoal/v1/link.proto


export interface DrainAnswer {
  /**
   * Those that still use the node, and should stop soon: `lb on edge1 still uses it`.
   */
  'pending'?: (string)[];
  /**
   * Those that can't confirm it: `lb on edge2 is offline`.
   */
  'notVerified'?: (string)[];
}

export interface DrainAnswer__Output {
  /**
   * Those that still use the node, and should stop soon: `lb on edge1 still uses it`.
   */
  'pending': (string)[];
  /**
   * Those that can't confirm it: `lb on edge2 is offline`.
   */
  'notVerified': (string)[];
}
