// Original file: shoal/v1/link.proto


export interface FailurePart {
  /**
   * See docs/reference/failures.md. Use the failure's message if a code is unknown.
   */
  'code'?: (string);
  'args'?: ({[key: string]: string});
}

export interface FailurePart__Output {
  /**
   * See docs/reference/failures.md. Use the failure's message if a code is unknown.
   */
  'code': (string);
  'args': ({[key: string]: string});
}
