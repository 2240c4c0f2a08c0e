// Original file: shoal/v1/link.proto


export interface TaskClaim {
  /**
   * Of the run: 12 hexadecimal digits.
   */
  'id'?: (string);
  'service'?: (string);
  'task'?: (string);
  'version'?: (string);
}

export interface TaskClaim__Output {
  /**
   * Of the run: 12 hexadecimal digits.
   */
  'id': (string);
  'service': (string);
  'task': (string);
  'version': (string);
}
