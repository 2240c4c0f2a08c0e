// Original file: shoal/v1/link.proto


export interface RollbackFailure {
  'service'?: (string);
  /**
   * What its health check or its rehearsal found.
   */
  'message'?: (string);
}

export interface RollbackFailure__Output {
  'service': (string);
  /**
   * What its health check or its rehearsal found.
   */
  'message': (string);
}
